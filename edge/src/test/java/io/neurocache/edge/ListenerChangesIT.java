package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.tls.ChallengeSource;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.ListenException;
import io.neurocache.edge.server.ServerOptions;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.FreePorts;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where each site is reachable, while listeners are opened and closed. */
class ListenerChangesIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String SHOP = "shop.example";
    private static final String WIKI = "wiki.example";

    @TempDir Path folder;
    private int first;
    private int second;
    private final CompletableFuture<Void> slowRequest = new CompletableFuture<>();
    private final CompletableFuture<Void> slowResponse = new CompletableFuture<>();
    private FakeOrigin origin;
    private EdgeRig rig;
    private ServerCertificate certificate;

    @BeforeEach
    void start() throws IOException {
        first = FreePorts.next();
        second = FreePorts.next();
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) -> {
                            if (request.target().equals("/slow")) {
                                slowRequest.complete(null);
                                slowResponse.join();
                            }
                            with.send("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\npage");
                        }));
        rig = EdgeRig.start(folder.resolve("edge"), Routes.NONE);
        certificate = TestCertificates.in(folder).ofHost("*.example");
    }

    @AfterEach
    void stop() throws IOException {
        slowResponse.complete(null);
        rig.close();
        origin.close();
    }

    private static Listener http(int port) {
        return new Listener(new HostPort("127.0.0.1", port), Scheme.HTTP, 0, List.of(), false);
    }

    private static Listener https(String host, int port) {
        return new Listener(new HostPort(host, port), Scheme.HTTPS, 0, List.of(), true);
    }

    private Site site(String host, Listener... listeners) {
        Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
        boolean servesHttp = List.of(listeners).stream().noneMatch(Listener::isHttps);
        return new Site(List.of(host), servesHttp, false, List.of(rule), List.of(listeners));
    }

    private Map<Listener, ListenException> serve(Site... sites) throws IOException {
        Map<String, Site> byHost = new LinkedHashMap<>();
        List.of(sites).forEach(site -> byHost.put(site.hosts().getFirst(), site));
        var all = new HostMap<>(byHost);
        return rig.edge()
                .serveSites(
                        new Routes(all, List.of(), List.of()).withSiteListeners(),
                        new ServerCertificates(
                                certificate, all.map(_ -> certificate), new HostMap<>(Map.of())),
                        host -> host.equals(SHOP) ? "token.key" : "");
    }

    private static Socket send(Socket socket, String line, String host) throws IOException {
        socket.setSoTimeout(TestTimeouts.MILLIS);
        String head = line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(ISO_8859_1));
        return socket;
    }

    private static String response(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static String get(int port, String host) throws IOException {
        return ask(port, "GET /", host);
    }

    private static String ask(int port, String line, String host) throws IOException {
        return response(send(new Socket(LOOPBACK, port), line, host));
    }

    private static String getSecurely(String address, int port, String name, String host)
            throws Exception {
        try (var socket =
                (SSLSocket)
                        TestCertificates.trustAll()
                                .getSocketFactory()
                                .createSocket(address, port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            socket.setSSLParameters(parameters);
            return response(send(socket, "GET /", host));
        }
    }

    @Test
    void aHostOfAnotherListenerNeverFallsToAWildcardOrTheDefaultSite() throws IOException {
        serve(site("*", http(first)), site("*.example", http(first)), site(SHOP, http(second)));

        assertThat(get(first, SHOP)).startsWith("HTTP/1.1 421");
        assertThat(ask(first, "PURGE /", SHOP)).startsWith("HTTP/1.1 421");
        assertThat(get(second, WIKI)).startsWith("HTTP/1.1 421");
        assertThat(get(second, "other.test")).startsWith("HTTP/1.1 421");
        assertThat(origin.requests()).isEmpty();
        assertThat(get(first, WIKI)).endsWith("page");
        assertThat(get(first, "other.test")).endsWith("page");
        assertThat(get(second, SHOP)).endsWith("page");
    }

    @Test
    void theNodesOwnPortServesOnlyTheSitesWithoutListeners() throws IOException {
        serve(site(WIKI), site(SHOP, http(first)));

        assertThat(rig.ask("GET", WIKI, "/a")).endsWith("page");
        assertThat(rig.ask("GET", SHOP, "/a")).startsWith("HTTP/1.1 421");
        assertThat(get(first, WIKI)).startsWith("HTTP/1.1 421");
        assertThat(rig.edge().names().ports()).contains(first, rig.edge().address().getPort());
    }

    @Test
    void redirectsCertificatesAndHttp3BelongToTheSitesOwnPorts() throws Exception {
        int plain = FreePorts.next();
        serve(
                site(SHOP, http(plain), https("127.0.0.1", first)),
                site(WIKI, http(plain), https("127.0.0.1", second)));

        assertThat(get(plain, SHOP)).contains("Location: https://" + SHOP + ":" + first + "/");
        assertThat(get(plain, WIKI)).contains("Location: https://" + WIKI + ":" + second + "/");
        assertThat(rig.edge().homePage(WIKI, false))
                .isEqualTo("https://" + WIKI + ":" + second + "/");
        assertThat(getSecurely("127.0.0.1", second, WIKI, WIKI)).contains("h3=\":" + second);
        assertThatThrownBy(() -> getSecurely("127.0.0.1", second, SHOP, SHOP))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("unrecognized_name");
        // A browser may reuse a connection for every host that the certificate covers.
        assertThat(getSecurely("127.0.0.1", second, WIKI, SHOP)).startsWith("HTTP/1.1 421");
    }

    @Test
    void everyListenerAnswersPendingChallengesButForwardsOnlyItsOwn() throws IOException {
        serve(site("*", http(first)), site(SHOP, https("127.0.0.1", second)));

        assertThat(ask(first, "GET /.well-known/acme-challenge/token", SHOP)).endsWith("token.key");
        assertThat(ask(first, "GET /.well-known/acme-challenge/other", SHOP))
                .startsWith("HTTP/1.1 421");
    }

    @Test
    void aSpecificAddressMayShareItsPortWithAWildcard() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs the address 127.0.0.2");
        Site everywhere = site(SHOP, https("0.0.0.0", first));
        serve(everywhere);

        assertThat(serve(everywhere, site(WIKI, https("127.0.0.2", first)))).isEmpty();

        assertThat(getSecurely("127.0.0.2", first, WIKI, WIKI)).endsWith("page");
        assertThat(getSecurely("127.0.0.2", first, SHOP, SHOP)).endsWith("page");
        assertThat(getSecurely("127.0.0.1", first, SHOP, WIKI)).startsWith("HTTP/1.1 421");
        serve(everywhere);
        assertThat(getSecurely("127.0.0.2", first, SHOP, SHOP)).endsWith("page");
    }

    @Test
    void aRequestInProgressOutlivesItsPort() throws IOException {
        serve(site(SHOP, http(first)));
        try (Socket slow = send(new Socket(LOOPBACK, first), "GET /slow", SHOP)) {
            Await.until(slowRequest::isDone, () -> "the request reaches the origin");

            serve(site(SHOP, http(second)));
            rig.edge().maintainListeners();

            assertThatThrownBy(() -> get(first, SHOP)).isInstanceOf(ConnectException.class);
            assertThat(get(second, SHOP)).endsWith("page");
            assertThat(rig.edge().openRequests()).isNotEmpty();
            slowResponse.complete(null);
            assertThat(response(slow)).startsWith("HTTP/1.1 200").endsWith("page");
        }
    }

    @Test
    void aRequestOnAClosedPortIsAbortedAtTheDeadline() throws IOException {
        var now = new AtomicLong();
        try (IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 1)) {
            SiteServers.Binder neverResponds =
                    (listener, _, _) ->
                            HttpServer.start(
                                    options(listener), threads, _ -> slowRequest.complete(null));
            var servers = new SiteServers(neverResponds, now::get);
            var certificates = ServerCertificates.of(certificate);
            var sites = new HostMap<>(Map.of(SHOP, site(SHOP, http(first))));
            var none = new SiteServers.Plan(Routes.NONE, certificates);
            servers.bind(
                    new SiteServers.Plan(new Routes(sites, List.of(), List.of()), certificates));
            try (Socket _ = send(new Socket(LOOPBACK, first), "GET /", SHOP)) {
                Await.until(slowRequest::isDone, () -> "the request arrives");
                servers.start(none);

                now.set(SiteServers.MAX_DRAIN_TIME.toNanos() - 1);
                servers.bind(none);
                assertThat(servers.all()).hasSize(1);
                now.incrementAndGet();
                servers.bind(none);
                assertThat(servers.all()).isEmpty();
            }
        }
    }

    private ServerOptions options(Listener listener) {
        return new ServerOptions(
                listener,
                null,
                ServerLimits.of(Limits.DEFAULTS),
                ServerTimeouts.of(Limits.DEFAULTS),
                rig.edge().traffic(),
                ChallengeSource.NONE,
                System::nanoTime);
    }

    @Test
    void theUdpPortFollowsTheSettings() throws Exception {
        Listener withHttp3 = https("127.0.0.1", first);
        try (var _ = new DatagramSocket(first, LOOPBACK)) {
            assertThat(serve(site(SHOP, withHttp3)).values())
                    .singleElement()
                    .matches(ListenException::isUdp);
            assertThat(getSecurely("127.0.0.1", first, SHOP, SHOP))
                    .endsWith("page")
                    .doesNotContain("h3=");
        }
        assertThat(rig.edge().maintainListeners()).isEmpty();
        assertThatThrownBy(() -> new DatagramSocket(first, LOOPBACK).close())
                .isInstanceOf(BindException.class);

        var without = new Listener(withHttp3.address(), Scheme.HTTPS, 0, List.of(), false);
        assertThat(serve(site(SHOP, without))).isEmpty();

        new DatagramSocket(first, LOOPBACK).close();
        assertThat(getSecurely("127.0.0.1", first, SHOP, SHOP))
                .endsWith("page")
                .doesNotContain("h3=");
    }

    @Test
    void aPortThatIsTakenOpensOnceItIsFree() throws Exception {
        try (var _ = new ServerSocket(second, 1, LOOPBACK)) {
            assertThat(serve(site(SHOP, http(first), http(second)))).containsOnlyKeys(http(second));
            assertThat(get(first, SHOP)).endsWith("page");
        }
        assertThat(rig.edge().maintainListeners()).isEmpty();
        assertThat(get(second, SHOP)).endsWith("page");
    }
}
