package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.Der;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.RedirectHost;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS origins that have certificates from a private CA for localhost and 127.0.0.1. */
class OriginTlsIT {
    private static final String UNTIL_CLOSE = "HTTP/1.1 200 OK\r\n\r\nhello";

    @TempDir Path directory;

    private final SSLContext server;
    private final SSLContext olderServer;
    private OriginOptions trusting = OriginOptions.defaults();

    OriginTlsIT() throws GeneralSecurityException {
        server = SSLContext.getInstance("TLSv1.3");
        olderServer = SSLContext.getInstance("TLSv1.2");
    }

    @BeforeEach
    void makeCertificates() throws IOException, GeneralSecurityException {
        ServerCertificate certificate = TestCertificates.in(directory).ofEdge();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        X509Certificate[] chain = certificate.chain().toArray(X509Certificate[]::new);
        keys.setKeyEntry("server", certificate.key(), new char[0], chain);
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, new char[0]);
        server.init(managers.getKeyManagers(), null, null);
        olderServer.init(managers.getKeyManagers(), null, null);
        trusting = OriginOptions.defaults().withAuthorities(List.of(directory.resolve("ca.pem")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void acceptsACertificateOfATrustedAuthority(String host) {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(server, FakeOrigin.ok("secret"))) {
            assertEquals("secret", rig.get(origin.address(host), "/").text());
            assertEquals("secret", rig.get(origin.address(host), "/").text());
            assertEquals(1, origin.connections());
        }
    }

    @Test
    void fallsBackToHttp1IfTheOriginDoesNotOfferHttp2() {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(server, FakeOrigin.ok("secret"))) {
            Duration never = TestTimeouts.NEVER;
            List<OriginAddress> addresses = List.of(origin.address("localhost"));
            OriginRules rules = OriginRig.rules(OriginRules.Balance.FIRST, OriginRules.Http2.ON);
            var group = new OriginGroup(addresses, never, never, "", rules, OriginSite.NONE);

            assertEquals("secret", get(rig, group, "").text());
        }
    }

    /** Some servers use SNI to select a certificate, and have no default certificate. */
    @Test
    @Tag("long")
    void sendsSniForASingleLabelName() {
        Set<String> names = ConcurrentHashMap.newKeySet();
        FakeOrigin.Script script =
                with -> {
                    if (with.socket() instanceof SSLSocket tls
                            && tls.getSession() instanceof ExtendedSSLSession session) {
                        session.getRequestedServerNames()
                                .forEach(name -> names.add(name.toString()));
                    }
                    FakeOrigin.ok("secret").serve(with);
                };
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(server, script)) {
            for (String host : List.of("localhost", "127.0.0.1")) {
                assertEquals("secret", get(rig, OriginRig.group(origin.address(host)), "").text());
            }
            assertEquals(1, names.size(), names::toString);
            assertThat(names.toString()).contains("localhost");
        }
    }

    private static RecordedCall get(OriginRig rig, OriginGroup group, String host) {
        return rig.send(group, new RequestHead("GET", "https", host, "/", Fields.EMPTY)).await();
    }

    private static OriginGroup group(FakeOrigin origin, TlsSettings tls, String... hosts) {
        OriginSite site =
                new OriginSite(
                        "", List.of(hosts), hosts.length == 0 ? "" : hosts[0], Fields.EMPTY, tls);
        return OriginRig.group(site, "", origin.address());
    }

    /**
     * Starts a server that responds with the SNI name and the subject of the client certificate.
     */
    private static FakeOrigin presenting(ServerCertificate own, X509Certificate... clients)
            throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(
                Certificates.presenting(own.key(), own.chain()).getKeyManagers(),
                Certificates.trusting(List.of(clients)).getTrustManagers(),
                null);
        return FakeOrigin.startTls(
                context,
                with -> {
                    SSLSocket tls = (SSLSocket) with.socket();
                    tls.setNeedClientAuth(clients.length > 0);
                    while (with.next() != null) {
                        var session = (ExtendedSSLSession) tls.getSession();
                        String text =
                                session.getRequestedServerNames().stream()
                                                .map(name ->
                                                        new String(
                                                                name.getEncoded(),
                                                                StandardCharsets.US_ASCII))
                                                .collect(Collectors.joining())
                                        + (clients.length > 0
                                                ? " " + session.getPeerPrincipal()
                                                : "");
                        with.send(
                                "HTTP/1.1 200 OK\r\nContent-Length: "
                                        + text.length()
                                        + "\r\n\r\n"
                                        + text);
                    }
                });
    }

    private ServerCertificate certificate(String host) throws IOException {
        return TestCertificates.in(directory).ofHost(host);
    }

    @Test
    void sniFollowsTheHostAndSeparatesConnections() throws Exception {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(certificate("*.shop.example"))) {
            OriginGroup group =
                    group(
                            origin,
                            TlsSettings.DEFAULT,
                            "a.shop.example",
                            "*.shop.example",
                            "b.example");
            for (int i = 0; i < 2; i++) {
                assertEquals("a.shop.example", get(rig, group, "A.shop.example:8443").text());
                assertEquals("b.shop.example", get(rig, group, "b.shop.example").text());
            }
            for (String other : List.of("b.example", "x.y.shop.example", "a..b", "[::1]")) {
                assertEquals(Kind.UNREACHABLE, get(rig, group, other).kind(), other);
            }
            assertFalse(rig.pool().isFailing(group), "a client's host does not take it out");
        }
    }

    @Test
    void invalidSniHostDoesNotBreakAWildcardSite() throws Exception {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(certificate("*.shop.example"))) {
            OriginGroup group = group(origin, TlsSettings.DEFAULT, "*.shop.example");
            assertEquals(
                    Kind.UNREACHABLE, get(rig, group, "a".repeat(64) + ".shop.example").kind());
            assertFalse(rig.pool().isFailing(group));
        }
    }

    @Test
    void clientChosenNameDoesNotAuthenticateTheOrigin() throws Exception {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(certificate("evil.example"))) {
            OriginGroup group = group(origin, TlsSettings.DEFAULT);
            assertEquals(Kind.UNREACHABLE, get(rig, group, "evil.example").kind());
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void sendsAndVerifiesTheConfiguredName() throws Exception {
        List<X509Certificate> ca = Certificates.read(directory.resolve("ca.pem"));
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = presenting(certificate("inner.example"))) {
            var right = new TlsSettings("inner.example", ca, List.of(), null, List.of());
            var wrong = new TlsSettings("other.example", ca, List.of(), null, List.of());
            var withoutCa = new TlsSettings("inner.example", List.of(), List.of(), null, List.of());
            assertEquals("inner.example", get(rig, group(origin, right), "a.example").text());
            assertEquals(Kind.UNREACHABLE, get(rig, group(origin, wrong), "inner.example").kind());
            assertEquals(Kind.UNREACHABLE, get(rig, group(origin, withoutCa), "a.example").kind());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"my_app", "a_b.example", "-a.example", "a-.example"})
    @Tag("long")
    void omitsAnInvalidSniName(String host) {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(server, FakeOrigin.ok("secret"))) {
            assertEquals("secret", get(rig, OriginRig.group(origin.address()), host).text());
        }
    }

    @Test
    void namelessCertificateMustBeTrustedDirectly() throws Exception {
        CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
        KeyPair keys = issuer.newKeys();
        var validity =
                new CertificateIssuer.Validity(Instant.EPOCH, Instant.now().plusSeconds(3600));
        byte[] name = CertificateIssuer.name("appliance");
        byte[] noAuthority = Der.sequence(CertificateIssuer.critical("2.5.29.19", Der.sequence()));
        List<X509Certificate> own =
                List.of(
                        issuer.signed(
                                name,
                                name,
                                keys.getPublic(),
                                validity,
                                noAuthority,
                                keys.getPrivate()));
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(new ServerCertificate(keys.getPrivate(), own))) {
            var tls = new TlsSettings("", own, List.of(), null, List.of());
            assertEquals(200, get(rig, group(origin, tls), "a.example").status());
            assertEquals(-1, get(rig, group(origin, TlsSettings.DEFAULT), "a.example").status());
        }
    }

    @Test
    void aPinAcceptsOnlyItsOwnKey() throws Exception {
        ServerCertificate own = certificate("inner.example");
        List<X509Certificate> issuer = Certificates.read(directory.resolve("ca.pem"));
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(own)) {
            var pinned = new TlsSettings("", List.of(), List.of(own.leaf()), null, List.of());
            var other = new TlsSettings("", List.of(), issuer, null, List.of());
            assertEquals("a.example", get(rig, group(origin, pinned), "a.example").text());
            assertEquals(Kind.UNREACHABLE, get(rig, group(origin, other), "inner.example").kind());
        }
    }

    @Test
    void aClientCertificateIsOnlyUsedWithItsSettings() throws Exception {
        ServerCertificate client = certificate("edge.example");
        X509Certificate ca = Certificates.read(directory.resolve("ca.pem")).getFirst();
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(certificate("a.example"), client.leaf(), ca)) {
            var tls = new TlsSettings("", List.of(), List.of(), client.key(), client.chain());
            String text = get(rig, group(origin, tls, "a.example"), "a.example").text();
            assertThat(text).contains("CN=edge.example");
            assertEquals(
                    -1,
                    get(rig, group(origin, TlsSettings.DEFAULT, "a.example"), "a.example")
                            .status());
        }
    }

    /**
     * A key manager would withhold the certificate, because the origin does not name its issuer.
     */
    @Test
    void ignoresTheNamesInACertificateRequest() throws Exception {
        ServerCertificate client = certificate("edge.example");
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(certificate("a.example"), client.leaf())) {
            var tls = new TlsSettings("", List.of(), List.of(), client.key(), client.chain());
            assertThat(get(rig, group(origin, tls, "a.example"), "a.example").text())
                    .contains("CN=edge.example");
        }
    }

    @Test
    void aPinAcceptsAnotherCertificateForTheSameKey() throws Exception {
        ServerCertificate own = certificate("inner.example");
        var keys = new KeyPair(own.leaf().getPublicKey(), own.key());
        var expired = new CertificateIssuer.Validity(Instant.EPOCH, Instant.EPOCH);
        var earlier = new CertificateIssuer(new SecureRandom()).authority("old", keys, expired);
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = presenting(own)) {
            var pinned = new TlsSettings("", List.of(), List.of(earlier), null, List.of());
            assertEquals("a.example", get(rig, group(origin, pinned), "a.example").text());
        }
    }

    @Test
    void rejectsACertificateOfAnUnknownAuthority() {
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.startTls(server, FakeOrigin.ok("secret"))) {
            RecordedCall call = rig.get(origin.address("localhost"), "/");
            assertEquals(Kind.UNREACHABLE, call.kind());
            assertThat(call.failure().detail()).startsWith("TLS: ");
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void rejectsACertificateForAnotherName() {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(server, FakeOrigin.ok("secret"))) {
            var here = new HostResolver.Known(List.of(InetAddress.ofLiteral("127.0.0.1")));
            rig.pool().names().store("other.example", here);
            RecordedCall call = rig.get(origin.address("other.example"), "/");
            assertEquals(Kind.UNREACHABLE, call.kind());
            assertThat(call.failure().detail()).contains("other.example");
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void rejectsAnOriginWithoutTls() {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin =
                        FakeOrigin.start(with -> with.send("HTTP/1.1 400 Bad Request\r\n\r\n"))) {
            var address = new OriginAddress(true, "localhost", origin.address().port(), "");
            assertEquals(Kind.UNREACHABLE, rig.get(address, "/").kind());
        }
    }

    @Test
    @Tag("long")
    void timesOutDuringAStalledHandshake() {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.start(Conversation::awaitEnd)) {
            var address = new OriginAddress(true, "localhost", origin.address().port(), "");
            RecordedCall call =
                    rig.send(OriginRig.withShortTimeouts(address), OriginRig.get("/")).await();
            assertEquals(Kind.UNREACHABLE, call.kind());
            assertEquals(
                    "could not connect within " + OriginRig.SHORT_TIMEOUT.toMillis() + " ms",
                    call.failure().detail());
        }
    }

    @Test
    void aBodyThatEndsWithCloseNotifyIsComplete() {
        for (SSLContext context : List.of(server, olderServer)) {
            try (OriginRig rig = OriginRig.with(trusting);
                    FakeOrigin origin =
                            FakeOrigin.startTls(context, FakeOrigin.once(UNTIL_CLOSE))) {
                assertEquals("hello", rig.get(origin.address("localhost"), "/").text());
            }
        }
    }

    /** Anyone on the path can close a TCP connection, but only the origin can end TLS. */
    @Test
    @Tag("long")
    void aBodyThatEndsWithoutCloseNotifyIsTruncated() throws IOException {
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(olderServer, FakeOrigin.once(UNTIL_CLOSE));
                Forwarder forwarder = new Forwarder(origin.address().port())) {
            var address = new OriginAddress(true, "localhost", forwarder.port(), "");
            RecordedCall call = rig.get(address, "/");
            assertEquals(Kind.TRUNCATED, call.kind());
        }
    }

    @Test
    void resumesSessions() {
        resumesSessions(server);
        resumesSessions(olderServer);
    }

    private void resumesSessions(SSLContext context) {
        Set<Long> sessions = ConcurrentHashMap.newKeySet();
        FakeOrigin.Script closing =
                with -> {
                    Socket socket = with.socket();
                    if (socket instanceof SSLSocket tls) {
                        sessions.add(tls.getSession().getCreationTime());
                    }
                    with.next();
                    with.send("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
                };
        try (OriginRig rig = OriginRig.with(trusting);
                FakeOrigin origin = FakeOrigin.startTls(context, closing)) {
            for (int i = 0; i < 6; i++) {
                assertEquals(200, rig.get(origin.address("localhost"), "/").status());
            }
            assertEquals(6, origin.connections());
            assertTrue(sessions.size() < 6, () -> "each handshake was a full one: " + sessions);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readsACaFileWithFewSystemCalls() throws IOException {
        String bundle = Files.readString(directory.resolve("ca.pem")).repeat(200);
        Path file = Files.writeString(directory.resolve("bundle.pem"), bundle);
        long before = readCalls();
        assertEquals(200, Certificates.read(file).size());
        assertTrue(readCalls() - before < 100, "one read per byte?");
    }

    /** Returns the number of read system calls that this thread has made. */
    private static long readCalls() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                .filter(line -> line.startsWith("syscr: "))
                .mapToLong(line -> Long.parseLong(line.substring("syscr: ".length())))
                .sum();
    }

    @Test
    void rejectsAFileWithoutCertificates() throws IOException {
        Path file = Files.writeString(directory.resolve("bad.pem"), "-----BEGIN NOTHING-----");
        assertThrows(IOException.class, () -> Certificates.read(file));
        assertThrows(IOException.class, () -> Certificates.read(directory.resolve("none.pem")));
    }

    @Test
    void aFollowedRedirectSendsTheTargetsNameInSni() throws Exception {
        try (FakeOrigin target = presenting(certificate("localhost"))) {
            assertThat(followTo(target, trusting))
                    .startsWith("HTTP/1.1 200")
                    .endsWith("\r\nlocalhost");
        }
    }

    @Test
    @Tag("long")
    void theTargetOfARedirectCannotUseACertificateForTheSite() throws Exception {
        try (FakeOrigin target = presenting(certificate("example.com"))) {
            assertThat(followTo(target, trusting)).startsWith("HTTP/1.1 502");
            assertThat(target.requests()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void theTargetOfARedirectCannotUseTheOriginsAuthority() throws Exception {
        try (FakeOrigin target = presenting(certificate("localhost"))) {
            assertThat(followTo(target, OriginOptions.defaults())).startsWith("HTTP/1.1 502");
            assertThat(target.requests()).isEmpty();
        }
    }

    /**
     * Requests a page of example.com, whose origin has its own TLS settings and redirects to the
     * target.
     */
    private String followTo(FakeOrigin target, OriginOptions options) throws Exception {
        String url = target.address("localhost").toString();
        String redirect =
                "HTTP/1.1 302 Found\r\nLocation: " + url + "/a\r\nContent-Length: 0\r\n\r\n";
        List<X509Certificate> ca = Certificates.read(directory.resolve("ca.pem"));
        try (FakeOrigin origin =
                FakeOrigin.startTls(server, FakeOrigin.each((_, with) -> with.send(redirect)))) {
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(origin.address("localhost")))
                            .with(
                                    RouteKey.CONNECT_TIMEOUT,
                                    Duration.ofSeconds(TestTimeouts.SECONDS))
                            .with(
                                    RouteKey.ORIGIN_TLS,
                                    new TlsSettings("", ca, List.of(), null, List.of()))
                            .with(RouteKey.FOLLOW_REDIRECTS, List.of(RedirectHost.parse(url)));
            try (EdgeRig edge = EdgeRig.start(directory, new Routes(List.of(rule)), options)) {
                String response = edge.ask("GET", "example.com", "/a");
                assertThat(target.connections()).isPositive();
                return response;
            }
        }
    }
}
