package io.neurocache.edge.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.model.tls.TestClients;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests certificate selection by SNI, over TCP and QUIC. */
@ExtendWith(Leaks.class)
final class ServerNamesIT {
    private static final ServerCertificate OWN = TestIdentity.shared().certificate();

    @TempDir static Path folder;
    private static EventLoopGroup loop;
    private TestServer server;

    @BeforeAll
    static void startLoop() {
        loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    }

    @AfterAll
    static void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @BeforeEach
    void start() throws IOException {
        server = start(TestOptions.TIMEOUTS);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static TestServer start(ServerTimeouts timeouts) throws IOException {
        ServerCertificates certificates = certificates("a.example", "*.w.example");
        return new TestServer(options ->
                options.withCertificates(certificates)
                        .withTimeouts(timeouts)
                        .withChallenges(host -> host.equals("a.example") ? "a.b" : ""));
    }

    private static ServerCertificates certificates(String... hosts) throws IOException {
        Map<String, ServerCertificate> byHost = new HashMap<>();
        for (String host : hosts) {
            byHost.put(host, TestCertificates.in(folder).ofHost(host));
        }
        return new ServerCertificates(OWN, new HostMap<>(byHost), new HostMap<>(Map.of()));
    }

    private static String firstName(X509Certificate certificate) throws Exception {
        return Objects.requireNonNull(certificate.getSubjectAlternativeNames())
                .iterator()
                .next()
                .getLast()
                .toString();
    }

    private SSLSocket connect(String name) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        InetSocketAddress address = server.server.address();
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(address.getAddress(), address.getPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(name.isEmpty() ? List.of() : List.of(new SNIHostName(name)));
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(TestTimeouts.MILLIS);
        return socket;
    }

    private String overTcp(String name) throws Exception {
        try (SSLSocket socket = connect(name)) {
            socket.startHandshake();
            return firstName((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        }
    }

    private String overQuic(String name) throws Exception {
        QuicSslContext context =
                QuicSslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .applicationProtocols(Http3.supportedApplicationProtocols())
                        .option(BoringSSLContextOption.GROUPS, new String[] {"X25519MLKEM768"})
                        .build();
        int port = server.server.address().getPort();
        Channel socket =
                new Bootstrap()
                        .group(loop)
                        .channel(NioDatagramChannel.class)
                        .handler(
                                Http3.newQuicClientCodecBuilder()
                                        .sslEngineProvider(channel ->
                                                name.isEmpty()
                                                        ? context.newEngine(channel.alloc())
                                                        : context.newEngine(
                                                                channel.alloc(), name, port))
                                        .maxIdleTimeout(
                                                TestTimeouts.NEVER.toSeconds(), TimeUnit.SECONDS)
                                        .initialMaxData(1 << 20)
                                        .initialMaxStreamsUnidirectional(8)
                                        .initialMaxStreamDataUnidirectional(1 << 14)
                                        .build())
                        .bind(0)
                        .sync()
                        .channel();
        try {
            QuicChannel connection =
                    QuicChannel.newBootstrap(socket)
                            .handler(new ChannelInboundHandlerAdapter())
                            .remoteAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                            .connect()
                            .get(TestTimeouts.SECONDS, TimeUnit.SECONDS);
            X509Certificate certificate =
                    (X509Certificate)
                            Objects.requireNonNull(connection.sslEngine())
                                    .getSession()
                                    .getPeerCertificates()[0];
            connection.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
            return firstName(certificate);
        } finally {
            socket.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a.example, a.example",
        "A.EXAMPLE, a.example",
        "x.w.example, *.w.example",
        "'', localhost"
    })
    void theNameSelectsTheCertificate(String name, String certificate) throws Exception {
        assertEquals(certificate, overTcp(name));
        assertEquals(certificate, overQuic(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b.example", "w.example", "x.y.w.example"})
    @Tag("long")
    void anUnknownNameGetsNoCertificate(String name) {
        Exception failed = assertThrows(SSLHandshakeException.class, () -> overTcp(name));
        assertThat(String.valueOf(failed.getMessage())).contains("unrecognized_name");
        assertThrows(Exception.class, () -> overQuic(name));
        TestServer.await(
                "the end of both connections",
                () -> server.server.counters().connectionsOpen.sum() == 0);
        assertThat(server.server.counters().rejected.of(RejectReason.TLS))
                .isGreaterThanOrEqualTo(2);
    }

    @Test
    void answersTheAcmeTlsChallenge() throws Exception {
        try (SSLSocket authority = connect("A.example")) {
            offerChallenge(authority);
            authority.startHandshake();
            X509Certificate answer =
                    (X509Certificate) authority.getSession().getPeerCertificates()[0];
            assertEquals("a.example", firstName(answer));
            assertEquals(Set.of("1.3.6.1.5.5.7.1.31"), answer.getCriticalExtensionOIDs());
            byte[] extension = answer.getExtensionValue("1.3.6.1.5.5.7.1.31");
            byte[] digest = MessageDigest.getInstance("SHA-256").digest("a.b".getBytes(US_ASCII));
            assertArrayEquals(
                    digest, Arrays.copyOfRange(extension, extension.length - 32, extension.length));
            assertEquals("acme-tls/1", authority.getApplicationProtocol());
            assertEquals(-1, authority.getInputStream().read());
        }
        try (SSLSocket authority = connect("x.w.example")) {
            offerChallenge(authority);
            assertThrows(SSLHandshakeException.class, authority::startHandshake);
        }
    }

    /** QUIC would not ask these clients for a certificate. */
    @Test
    @Tag("long")
    void mutualTlsHostIsNotServedOverQuic() throws Exception {
        ServerCertificates all = certificates("a.example", "*.example");
        List<X509Certificate> authority = TestClients.selfSigned("partner").chain();
        server.server.replaceCertificates(
                new ServerCertificates(
                        OWN,
                        all.sites(),
                        new HostMap<>(Map.of("a.example", authority, "*.example", List.of()))));
        assertThrows(Exception.class, () -> overQuic("a.example"));
        assertThrows(Exception.class, () -> overQuic("A.example"));
        assertEquals("*.example", overQuic("b.example"));
    }

    private static void offerChallenge(SSLSocket authority) {
        SSLParameters parameters = authority.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"acme-tls/1"});
        authority.setSSLParameters(parameters);
    }

    /** {@link #overQuic} offers the same key exchange and nothing else. */
    @Test
    void aClientMayRequirePostQuantumKeyExchangeOverTcp() throws Exception {
        assumeTrue(OpenSsl.isAvailable(), "the JDK's TLS has no such key exchange");
        SslContext context =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.OPENSSL)
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .option(OpenSslContextOption.GROUPS, new String[] {"X25519MLKEM768"})
                        .build();
        CompletableFuture<SSLEngine> done = new CompletableFuture<>();
        Channel client =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        SslHandler tls =
                                                context.newHandler(channel.alloc(), "a.example", 1);
                                        channel.pipeline().addLast(tls);
                                        tls.handshakeFuture()
                                                .addListener(handshake -> {
                                                    if (handshake.isSuccess()) {
                                                        done.complete(tls.engine());
                                                    } else {
                                                        done.completeExceptionally(
                                                                handshake.cause());
                                                    }
                                                });
                                    }
                                })
                        .connect(server.server.address())
                        .sync()
                        .channel();
        Certificate[] chain =
                done.get(TestTimeouts.SECONDS, TimeUnit.SECONDS).getSession().getPeerCertificates();
        assertEquals("a.example", firstName((X509Certificate) chain[0]));
        client.close().sync();
    }

    @Test
    void replacesCertificatesWithoutClosingConnections() throws Exception {
        try (SSLSocket open = connect("a.example")) {
            open.startHandshake();
            server.server.replaceCertificates(certificates("b.example"));
            open.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: a.example\r\n\r\n".getBytes(US_ASCII));
            assertEquals('H', open.getInputStream().read());
        }
        assertEquals("b.example", overTcp("b.example"));
        assertEquals("b.example", overQuic("b.example"));
        assertThrows(SSLHandshakeException.class, () -> overTcp("a.example"));
        assertEquals("localhost", overTcp(""));
    }

    @Test
    void disconnectsOnAStalledClientHello() throws Exception {
        ServerTimeouts timeouts = TestOptions.headerWithin(Duration.ofMillis(200));
        try (TestServer impatient = start(timeouts);
                RawClient client = impatient.connect()) {
            client.send(new byte[] {0x16, 3, 1, 1, 0, 1, 0, 0});
            assertEquals("", client.readToEnd().replace("<reset>", ""));
        }
    }

    @Test
    void developmentCertificatesOfHostsAreKept() throws Exception {
        HostMap<ServerCertificate> first = certificates("c.example").sites();
        assertEquals(first, certificates("c.example").sites());
        ServerCertificate certificate = Objects.requireNonNull(first).find("c.example");
        assertEquals(List.of("c.example"), Objects.requireNonNull(certificate).hosts());
        assertTrue(Files.exists(folder.resolve("hosts/c.example-key.pem")));
    }
}
