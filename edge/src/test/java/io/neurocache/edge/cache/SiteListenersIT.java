package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.SignedUrls;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the sites' public listeners, which are separate from the node's own port. */
@Tag("long")
class SiteListenersIT {
    private static final String HOST = "shop.example";
    private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);

    @TempDir Path folder;
    private FakeOrigin origin;
    private EdgeRig rig;
    private int httpPort;
    private int httpsPort;
    private List<Listener> listeners = List.of();

    @BeforeEach
    void start() throws IOException {
        origin =
                FakeOrigin.start(
                        FakeOrigin.always(
                                "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\n"
                                        + "Content-Length: 4\r\n\r\nshop"));
        rig = EdgeRig.start(folder.resolve("edge"), routes(false, List.of()));
        List<String> bound = listen(0);
        httpsPort = URI.create(bound.getFirst()).getPort();
        httpPort = URI.create(bound.getLast()).getPort();
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    private Routes routes(boolean servesHttp, List<AddressRange> trustedProxies) {
        Rule route = Rules.of(Glob.of("**"), List.of(origin.address()));
        Site site = new Site(List.of(HOST), servesHttp, false, List.of(route), listeners);
        return new Routes(new HostMap<>(Map.of(HOST, site)), List.of(), trustedProxies);
    }

    private List<String> listen(int publicPort) throws IOException {
        ServerCertificate certificate = TestCertificates.in(folder).ofHost(HOST);
        listeners =
                List.of(
                        new Listener(ANY_PORT, Scheme.HTTP, 0, List.of(), true),
                        new Listener(ANY_PORT, Scheme.HTTPS, publicPort, List.of(), true));
        rig.edge()
                .serveSites(
                        routes(false, List.of()),
                        new ServerCertificates(
                                certificate,
                                new HostMap<>(Map.of(HOST, certificate)),
                                new HostMap<>(Map.of())),
                        host -> host.equals(HOST) ? "token.key" : "");
        return rig.edge().siteAddresses();
    }

    private static String send(
            Socket socket, String method, String host, String target, String... fields)
            throws IOException {
        String head =
                method
                        + " "
                        + target
                        + " HTTP/1.1\r\nHost: "
                        + host
                        + "\r\nConnection: close\r\n"
                        + String.join("", List.of(fields).stream().map(f -> f + "\r\n").toList())
                        + "\r\n";
        socket.setSoTimeout(TestTimeouts.MILLIS);
        socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    private String http(String method, String host, String target, String... fields)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort)) {
            return send(socket, method, host, target, fields);
        }
    }

    private String https(String method, String target, String... fields) throws Exception {
        try (SSLSocket socket =
                (SSLSocket)
                        TestCertificates.trustAll()
                                .getSocketFactory()
                                .createSocket(InetAddress.getLoopbackAddress(), httpsPort)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(HOST)));
            socket.setSSLParameters(parameters);
            return send(socket, method, HOST, target, fields);
        }
    }

    private static int status(String response) {
        return Integer.parseInt(response.substring(9, 12));
    }

    @ParameterizedTest
    @CsvSource({"*, 200", "localhost, 421", "example.com, 421"})
    void onlyTheDefaultSiteServesRequestsWithoutAHost(String host, int expected) throws Exception {
        Rule route = Rules.of(Glob.of("**"), List.of(origin.address()));
        Site site = new Site(List.of(host), true, false, List.of(route), listeners);
        rig.edge()
                .replaceRoutes(new Routes(new HostMap<>(Map.of(host, site)), List.of(), List.of()));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort)) {
            socket.setSoTimeout(TestTimeouts.MILLIS);
            socket.getOutputStream()
                    .write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 " + expected);
        }
    }

    @Test
    void theHomePageUsesThePortOfItsScheme() {
        assertThat(rig.edge().homePage(HOST, true))
                .isEqualTo("http://" + HOST + ":" + httpPort + "/");
        assertThat(rig.edge().homePage(HOST, false))
                .isEqualTo("https://" + HOST + ":" + httpsPort + "/");
    }

    @Test
    void theHomePageOmitsADefaultPort() throws IOException {
        rig.close();
        rig = EdgeRig.start(folder.resolve("public"), routes(false, List.of()));
        listen(443);

        assertThat(rig.edge().homePage(HOST, false)).isEqualTo("https://" + HOST + "/");
    }

    @Test
    void explainCompletesAUrlWithTheSchemeAndPortOfAListener() {
        String plain = HOST + ":" + httpPort;
        String secure = HOST + ":" + httpsPort;
        assertThat(explained("/a", plain)).isEqualTo("http://" + plain + "/a");
        assertThat(explained(plain + "/a", "")).isEqualTo("http://" + plain + "/a");
        assertThat(explained(HOST + "/a", "")).isEqualTo("https://" + secure + "/a");
        assertThat(explained("https://" + plain + "/a", "")).isEqualTo("https://" + plain + "/a");
    }

    @Test
    void explainPrefersTheAddressThatVisitorsUse() throws IOException {
        rig.edge().replaceRoutes(routes(true, List.of()));
        assertThat(status(http("GET", HOST, "/a"))).isEqualTo(200);
        assertThat(explained("/b", "")).isEqualTo("http://" + HOST + "/b");
    }

    private String explained(String url, String likelyHost) {
        RequestHead question = new RequestHead("GET", "http", likelyHost, "/", Fields.EMPTY);
        return rig.edge().explain(url, question).key();
    }

    private static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"other.test", ""})
    void defaultSiteServesUnknownAndMissingNames(String name) throws Exception {
        ServerCertificate fallback = TestCertificates.in(folder).ofHost("default.test");
        Rule route = Rules.of(Glob.of("**"), List.of(origin.address()));
        Site site = new Site(List.of(HostMap.ANY), false, false, List.of(route), listeners);
        rig.edge()
                .replace(
                        new Routes(new HostMap<>(Map.of(HostMap.ANY, site)), List.of(), List.of()),
                        new ServerCertificates(
                                rig.edge().certificates().own(),
                                new HostMap<>(Map.of(HostMap.ANY, fallback)),
                                new HostMap<>(Map.of())));
        for (String host : List.of("other.test", "192.0.2.1", "other.test")) {
            try (SSLSocket socket =
                    (SSLSocket)
                            TestCertificates.trustAll()
                                    .getSocketFactory()
                                    .createSocket(InetAddress.getLoopbackAddress(), httpsPort)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setServerNames(
                        name.isEmpty() ? List.of() : List.of(new SNIHostName(name)));
                socket.setSSLParameters(parameters);
                assertEquals(fallback.leaf(), socket.getSession().getPeerCertificates()[0]);
                assertEquals("shop", body(send(socket, "GET", host, "/admin/")));
            }
        }
        assertEquals(2, origin.requests().size());
    }

    @Test
    void httpIsRedirectedToHttps() throws Exception {
        String response = http("GET", "Shop.Example:8080", "/a?b=c");
        assertEquals(308, status(response));
        String location = "Location: https://shop.example:" + httpsPort + "/a?b=c\r\n";
        assertThat(response).contains(location);
        assertEquals(308, status(http("POST", HOST, "/")));
        assertEquals("", body(http("HEAD", HOST, "/")));
        assertEquals(0, origin.requests().size());
    }

    @Test
    void folderTokenSurvivesTheRedirectToHttps() throws Exception {
        String key = "0123456789abcdef";
        Rule signed =
                Rules.of(Glob.of("**"), List.of(origin.address()))
                        .with(RouteKey.SIGNED_URLS, new SignedUrls(List.of(key)));
        Site site = new Site(List.of(HOST), false, false, List.of(signed), listeners);
        rig.edge()
                .replaceRoutes(new Routes(new HostMap<>(Map.of(HOST, site)), List.of(), List.of()));
        String start = "/film/expires=99999999999";
        byte[] hmac =
                Sha256.hmac(
                        key.getBytes(StandardCharsets.UTF_8),
                        (HOST + start).getBytes(StandardCharsets.UTF_8));
        String link = start + "&signature=" + HexFormat.of().formatHex(hmac) + "/0.ts";

        assertThat(http("GET", HOST, link)).contains(httpsPort + link + "\r\n");
        assertEquals(200, status(https("GET", link)));
        assertEquals("/film/0.ts", origin.requests().getFirst().target());
    }

    @Test
    void acmeChallengesAreNotRedirected() throws Exception {
        String path = "/.well-known/acme-challenge/";
        assertEquals("token.key", body(http("GET", HOST, path + "token")).strip());
        assertEquals("shop", body(http("GET", HOST, path + "tok")));
        assertEquals("shop", body(http("GET", HOST, path)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"other.example", "localhost", "127.0.0.1", "example", "evil.shop.example"})
    void unknownHostsAreMisdirected(String host) throws Exception {
        String response = http("GET", host, "/");
        assertEquals(421, status(response));
        assertThat(response).doesNotContain("Location");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/admin/",
                "/cache/a",
                "/health",
                "/metrics",
                "/purge",
                "/ui/",
                "/wire",
                "/"
            })
    void allPathsBelongToTheSite(String path) throws Exception {
        assertEquals("shop", body(https("GET", path)));
        assertEquals("shop", body(https("POST", path)));
        assertEquals(path, origin.requests().getFirst().target());
    }

    @Test
    void anotherEdgeGetsPagesFromTheNodesOwnListener() throws Exception {
        String peer = rig.expectPeer(routes(false, List.of()).all().getFirst().route().identity());
        String page = rig.ask("GET", HOST, "/admin/", peer);
        assertEquals("shop", body(page));
        assertThat(page).contains("\r\nNeuroCache-Peer: ");
        assertThat(https("GET", "/admin/", peer))
                .as("not for peers")
                .doesNotContain("NeuroCache-Peer");
        assertEquals(404, status(rig.ask("GET", HOST, "/admin/")));
    }

    @Test
    void localTcpProxyGrantsNoOperatorAccess() throws Exception {
        assertEquals(421, status(http("PUT", "localhost", "/cache/a", "Content-Length: 0")));
        assertEquals(421, status(http("POST", "localhost", "/purge", "Content-Length: 0")));
        assertEquals(405, status(http("PURGE", HOST, "/")));
        assertEquals(405, status(https("PURGE", "/")));
        assertEquals(0, origin.requests().size());
    }

    @Test
    void advertisesThePublicPort() throws Exception {
        String own = https("GET", "/");
        assertThat(own).contains("Alt-Svc: h3=\":" + httpsPort + "\"; ma=86400");
        EdgeRig first = rig;
        rig = EdgeRig.start(folder.resolve("second"), routes(false, List.of()));
        first.close();
        List<String> bound = listen(443);
        httpsPort = URI.create(bound.getFirst()).getPort();
        httpPort = URI.create(bound.getLast()).getPort();
        String mapped = https("GET", "/");
        assertThat(mapped).contains("Alt-Svc: h3=\":443\"; ma=86400");
        String redirect = http("GET", HOST, "/");
        assertThat(redirect).contains("Location: https://shop.example/\r\n");
    }

    @Test
    void aSiteMayBeServedOverHttp() throws Exception {
        rig.edge().replaceRoutes(routes(true, List.of()));
        assertEquals("shop", body(http("GET", HOST, "/")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "203.0.113.7|203.0.113.7, 127.0.0.1",
                "198.51.100.1, 203.0.113.7|203.0.113.7, 127.0.0.1",
                "198.51.100.1, 203.0.113.7:4711, 10.0.0.3|203.0.113.7, 10.0.0.3, 127.0.0.1",
                "nonsense, 10.0.0.3|10.0.0.3, 127.0.0.1",
                "[2001:db8::1]:80|2001:db8::1, 127.0.0.1",
                "''|127.0.0.1",
            })
    void honorsTlsTerminationByATrustedProxy(String before, String seen) throws Exception {
        List<AddressRange> proxies =
                List.of(AddressRange.parse("127.0.0.1"), AddressRange.parse("10.0.0.0/8"));
        rig.edge().replaceRoutes(routes(false, proxies));
        String[] fields = {"X-Forwarded-Proto: https", "X-Forwarded-For: " + before};
        assertEquals("shop", body(http("GET", HOST, "/", fields)));
        Conversation.Request request = origin.requests().getFirst();
        assertEquals("https", request.field("X-Forwarded-Proto"));
        assertEquals(seen, request.field("X-Forwarded-For"));
        assertEquals(308, status(http("GET", HOST, "/", "X-Forwarded-Proto: http")));
    }

    @Test
    void rejectsATokenSentToAProxyInCleartext() throws Exception {
        rig.edge().replaceRoutes(routes(false, List.of(AddressRange.parse("127.0.0.1"))));
        String token = "Authorization: Bearer " + EdgeRig.TOKEN;
        String from = "X-Forwarded-For: 192.0.2.1";
        String secure = "X-Forwarded-Proto: https";
        assertThat(body(http("PURGE", HOST, "/", token, from))).contains("Revoke it");
        assertEquals(200, status(http("PURGE", HOST, "/", token, from, secure)));
        assertEquals(403, status(rig.ask("DELETE", "localhost", "/cache/a", token, from)));
        assertEquals(404, status(rig.ask("DELETE", "localhost", "/cache/a", token, from, secure)));
    }

    @Test
    void neverForwardsNodeTokensOrOperatorRequests() throws Exception {
        String token = "Authorization: Bearer " + EdgeRig.TOKEN;
        assertEquals(421, status(https("GET", "/admin/session", token)));
        assertEquals(421, status(https("POST", "/admin/raft", token)));
        assertEquals(List.of(), origin.requests());
        assertEquals("shop", body(https("GET", "/a", token)));
        assertNull(origin.requests().getLast().field("Authorization"));
        https("GET", "/admin/session", "Authorization: Bearer other");
        assertEquals("Bearer other", origin.requests().getLast().field("Authorization"));
    }

    @Test
    void ignoresUntrustedForwardingHeaders() throws Exception {
        String[] lies = {"X-Forwarded-Proto: https", "X-Forwarded-For: 192.0.2.1"};
        assertEquals(308, status(http("GET", HOST, "/", lies)));
        https("GET", "/", lies);
        assertEquals("127.0.0.1", origin.requests().getFirst().field("X-Forwarded-For"));
        assertNull(origin.requests().getFirst().field("X-Real-IP"));
    }
}
