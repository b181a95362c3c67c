package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.base.x509.Der;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.tls.ChallengeSource;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.model.tls.TestClients;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a site that requires client certificates alongside a site that does not. */
class ClientCertificatesIT {
    private static final String OPEN = "www.example.com";
    private static final String PRIVATE = "api.example.com";
    private static final char[] NO_PASSWORD = {};

    private static final List<Listener> HTTPS =
            List.of(new Listener(new HostPort("127.0.0.1", 0), Scheme.HTTPS, 0, List.of(), true));

    @TempDir Path folder;
    private FakeOrigin origin;
    private EdgeRig rig;
    private int port;
    private ServerCertificate client;
    private ServerCertificate authority;
    private ServerCertificates certificates;

    @BeforeEach
    void start() throws Exception {
        client = TestClients.selfSigned("partner");
        authority = issue(TestClients.selfSigned("untrusted root"), "authority", true);
        origin = FakeOrigin.start(FakeOrigin.ok("page"));
        Rule route = Rules.of(Glob.of("**"), List.of(origin.address()));
        Map<String, Site> sites =
                Map.of(
                        OPEN, new Site(List.of(OPEN), false, false, List.of(route), HTTPS),
                        PRIVATE, new Site(List.of(PRIVATE), false, true, List.of(route), HTTPS));
        Routes routes = new Routes(new HostMap<>(sites), List.of(), List.of());
        rig = EdgeRig.start(folder.resolve("edge"), routes);
        ServerCertificate certificate = TestCertificates.in(folder).ofHost("*.example.com");
        HostMap<List<X509Certificate>> authorities =
                new HostMap<>(
                        Map.of(OPEN, List.of(), PRIVATE, List.of(client.leaf(), authority.leaf())));
        certificates =
                new ServerCertificates(
                        certificate,
                        new HostMap<>(Map.of(OPEN, certificate, PRIVATE, certificate)),
                        authorities);
        rig.edge().serveSites(routes, certificates, ChallengeSource.NONE);
        port = URI.create(rig.edge().siteAddresses().getFirst()).getPort();
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    private static SSLContext without() throws Exception {
        return context(new KeyManager[0]);
    }

    private static SSLContext with(ServerCertificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS"); // PKCS#12 would reject unordered chains.
        store.load(null, null);
        store.setKeyEntry(
                "client",
                certificate.key(),
                NO_PASSWORD,
                certificate.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return context(keys.getKeyManagers());
    }

    private static SSLContext context(KeyManager[] keys) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context;
    }

    private String get(SSLContext context, String name, String host) throws IOException {
        try (SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(TestTimeouts.MILLIS);
            socket.getOutputStream().write(request(host));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void onlyClientsWithACertificateAreServed() throws Exception {
        String page = get(with(client), PRIVATE, PRIVATE);
        assertThat(page).endsWith("page");
        assertThat(page).doesNotContain("Alt-Svc");
        assertThrows(IOException.class, () -> get(without(), PRIVATE, PRIVATE));
        ServerCertificate stranger = TestClients.selfSigned("partner");
        assertThrows(IOException.class, () -> get(with(stranger), PRIVATE, PRIVATE));

        String open = get(without(), OPEN, OPEN);
        assertThat(open).endsWith("page").contains("Alt-Svc");
    }

    /** Issues a certificate, whose chain continues with the parent's chain. */
    private static ServerCertificate issue(ServerCertificate parent, String name, boolean isCa)
            throws Exception {
        return issue(parent, name, isCa, Instant.now().plusSeconds(3600));
    }

    private static ServerCertificate issue(
            ServerCertificate parent, String name, boolean isCa, Instant end) throws Exception {
        var issuer = new CertificateIssuer(new SecureRandom());
        KeyPair keys = issuer.newKeys();
        byte[] basicConstraints = HexFormat.of().parseHex(isCa ? "30030101ff" : "3000");
        List<X509Certificate> chain = new ArrayList<>(parent.chain());
        chain.addFirst(
                issuer.signed(
                        parent.leaf().getSubjectX500Principal().getEncoded(),
                        CertificateIssuer.name(name),
                        keys.getPublic(),
                        new Validity(Instant.EPOCH, end),
                        Der.sequence(CertificateIssuer.critical("2.5.29.19", basicConstraints)),
                        parent.key()));
        return new ServerCertificate(keys.getPrivate(), chain);
    }

    private void assertRejected(ServerCertificate certificate) throws Exception {
        SSLContext context = with(certificate);
        assertThrows(IOException.class, () -> get(context, PRIVATE, PRIVATE));
    }

    @Test
    @Tag("long")
    void acceptsIntermediatesInAnyOrderAndIgnoresUnrelatedCertificates() throws Exception {
        ServerCertificate upper = issue(authority, "upper", true);
        ServerCertificate lower = issue(upper, "lower", true);
        ServerCertificate user = issue(lower, "user", false);
        X509Certificate unrelated = TestClients.selfSigned("unrelated").leaf();
        var chain = List.of(user.leaf(), upper.leaf(), unrelated, lower.leaf());

        assertThat(get(with(user), PRIVATE, PRIVATE)).endsWith("page");
        assertThat(get(with(new ServerCertificate(user.key(), chain)), PRIVATE, PRIVATE))
                .endsWith("page");
    }

    @Test
    @Tag("long")
    void validSignaturesAreNotEnough() throws Exception {
        assertRejected(issue(authority, "expired", false, Instant.EPOCH.plusSeconds(1)));
        assertRejected(issue(issue(authority, "not a CA", false), "user", false));
    }

    @Test
    @Tag("long")
    void rejectsAnIssuerNameThatCouldBeSlowToCompare() throws Exception {
        assertRejected(issue(issue(authority, "a".repeat(3_000), true), "user", false));
    }

    @Test
    @Tag("long")
    void rejectsAChainThatCouldBeSlowToParse() throws Exception {
        assertRejected(issue(authority, "a".repeat(20_000), false));
    }

    @Test
    @Tag("long")
    void forwardsTheCertificateInResumedSessions() throws Exception {
        Rule route =
                Rules.of(Glob.of("**"), List.of(origin.address()))
                        .with(RouteKey.TTL, Duration.ofHours(1))
                        .with(
                                RouteKey.REQUEST_HEADERS,
                                Rules.fields(
                                        Map.of(
                                                "X-Who",
                                                "$ssl_client_verify $ssl_client_s_dn"
                                                        + " $ssl_client_fingerprint",
                                                "X-Cert",
                                                "$ssl_client_escaped_cert")));
        Site site = new Site(List.of(PRIVATE, OPEN), false, false, List.of(route), HTTPS);
        rig.edge()
                .replace(
                        new Routes(
                                new HostMap<>(Map.of(PRIVATE, site, OPEN, site)),
                                List.of(),
                                List.of()),
                        certificates);
        SSLContext context = with(client);
        get(context, PRIVATE, PRIVATE);
        get(context, PRIVATE, PRIVATE);
        get(context, PRIVATE, OPEN);

        assertEquals(3, origin.requests().size());
        byte[] digest = MessageDigest.getInstance("SHA-1").digest(client.leaf().getEncoded());
        for (Conversation.Request request : origin.requests().subList(0, 2)) {
            assertEquals(
                    "SUCCESS CN=partner " + HexFormat.of().formatHex(digest),
                    request.field("X-Who"));
            byte[] pem =
                    URLDecoder.decode(request.field("X-Cert"), ISO_8859_1).getBytes(ISO_8859_1);
            assertEquals(
                    client.leaf(),
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(pem)));
        }
        assertEquals("NONE", origin.requests().getLast().field("X-Who"), "it is for another host");
    }

    @Test
    @Tag("long")
    void rejectsAConnectionMadeForAnotherHost() throws Exception {
        assertThat(get(with(client), OPEN, PRIVATE)).startsWith("HTTP/1.1 421 ");
        assertThat(get(with(client), PRIVATE, OPEN)).endsWith("page");
        assertEquals(1, origin.requests().size());
    }

    /**
     * This test uses OpenSSL, because Java resumes a session only under its original server name.
     */
    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    @Tag("programs")
    void rejectsASessionFromAnotherHost(String protocol) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "openssl is not installed");
        String session = folder.resolve("session").toString();
        assertThat(openssl(OPEN, protocol, "-sess_out", session)).contains("page");
        String resumed = openssl(OPEN, protocol, "-sess_in", session);
        assertThat(resumed).contains("page").contains("Reused, TLS");
        String refused = openssl(PRIVATE, protocol, "-sess_in", session);
        assertThat(refused).doesNotContain("HTTP/1.1");
        assertThat(refused).doesNotContain("Reused, TLS");
    }

    private String openssl(String host, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("/usr/bin/openssl", "s_client", "-ign_eof"));
        command.addAll(List.of("-connect", "127.0.0.1:" + port, "-servername", host));
        command.addAll(List.of(options));
        // A write to a pipe would fail if OpenSSL had already been refused and exited.
        Path input = Files.write(folder.resolve("request"), request(host));
        Process process =
                new ProcessBuilder(command)
                        .redirectInput(input.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        process.waitFor();
        return output;
    }

    private static byte[] request(String host) {
        return ("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                .getBytes(ISO_8859_1);
    }

    @Test
    void nodeListenerDoesNotServeTheProtectedSite() throws Exception {
        assertThat(rig.ask("GET", PRIVATE, "/")).startsWith("HTTP/1.1 421 ");
        assertEquals(0, origin.requests().size());
    }
}
