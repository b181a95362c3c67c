package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.testing.Http3Clients;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Heads and bodies over every HTTP version, tested with independent clients. */
@Tag("long")
final class ClientsIT {
    private static final int[] SIZES = {0, 1, 1024, 65_536, TestSize.of(2, 20) << 20};

    /** A body that fits in one packet. {@link Http3RawClient} sends longer ones. */
    private static final int HTTP_3_UPLOAD_BYTES = 1024;

    /** Generous timeouts, because clients may be slow after packet loss on a busy machine. */
    private static final ServerLimits PATIENT = withLongTimeouts(TestOptions.LIMITS);

    private static TestServer server;

    /** How a client connects to the server. */
    enum Transport {
        PLAIN_HTTP_1("http", HttpVersion.HTTP_1_1),
        TLS_HTTP_1("https", HttpVersion.HTTP_1_1),
        TLS_HTTP_2("https", HttpVersion.HTTP_2),
        HTTP_3("https", HttpVersion.HTTP_3);

        final String scheme;
        final HttpVersion protocol;

        Transport(String scheme, HttpVersion protocol) {
            this.scheme = scheme;
            this.protocol = protocol;
        }

        HttpClient client() throws IOException, InterruptedException {
            if (this == HTTP_3) {
                return Http3Clients.connected(server.secure("/hello"));
            }
            return HttpClient.newBuilder()
                    .sslContext(TestIdentity.shared().trusting())
                    .version(
                            this == TLS_HTTP_2
                                    ? HttpClient.Version.HTTP_2
                                    : HttpClient.Version.HTTP_1_1)
                    .build();
        }

        URI uri(String path) {
            return URI.create(scheme + "://localhost:" + server.server.address().getPort() + path);
        }
    }

    private static ServerLimits withLongTimeouts(ServerLimits limits) {
        return new ServerLimits(
                limits.headerBytes(),
                limits.uriBytes(),
                limits.connections(),
                limits.streams(),
                0,
                256 << 20);
    }

    @BeforeAll
    static void start() throws IOException {
        server =
                new TestServer(options ->
                        options.withIdentity(TestIdentity.shared().certificate())
                                .withLimits(PATIENT));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void deliversRequestAndResponseHeads(Transport transport) throws Exception {
        HttpClient client = transport.client();
        HttpResponse<String> response =
                client.send(
                        HttpRequest.newBuilder(transport.uri("/a?b=c")).build(),
                        BodyHandlers.ofString());
        assertEquals(200, response.statusCode());
        String authority = "localhost:" + server.server.address().getPort();
        assertEquals(
                "GET " + transport.protocol + " " + transport.scheme + " " + authority + " /a?b=c",
                response.body());
        assertEquals("yes", response.headers().firstValue("x-stored").orElse("none"));
        assertEquals("test", response.headers().firstValue("server").orElse("none"));
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void transfersBodiesInBothDirections(Transport transport) throws Exception {
        HttpClient client = transport.client();
        for (int size : SIZES) {
            byte[] body = Pattern.of(size);
            HttpResponse<byte[]> down =
                    client.send(
                            HttpRequest.newBuilder(transport.uri("/bytes/" + size)).build(),
                            BodyHandlers.ofByteArray());
            assertArrayEquals(body, down.body(), "download of " + size);
            String up = upload(client, transport, body);
            assertEquals(Pattern.sum(body) + " " + size, up, "upload of " + size);
        }
    }

    /**
     * gRPC clients ask for trailers, which carry the call's status. Chromium does not ask for them,
     * and often fails if it receives them.
     */
    @ParameterizedTest
    @CsvSource({"te, trailers, 2", "neurocache-peer, a, 2", "accept, a, 1"})
    void sendsTrailersOverHttp3OnlyToClientsThatAcceptThem(String name, String value, int count)
            throws Exception {
        URI uri = Transport.HTTP_3.uri("/");
        String[] request = {
            ":method",
            "GET",
            ":scheme",
            "https",
            ":authority",
            "localhost",
            ":path",
            "/open/3",
            name,
            value
        };
        List<List<String>> sections = new ArrayList<>();
        try (Http3RawClient client = Http3RawClient.connect(uri, "X25519")) {
            assertEquals(3, client.send(request, "", new String[0], sections::add).length());
        }
        assertEquals(count, sections.size());
        assertEquals(count == 2, sections.contains(List.of("x-trailer: end")));
    }

    private static String upload(HttpClient client, Transport transport, byte[] body)
            throws Exception {
        URI uri = transport.uri("/sum");
        if (transport == Transport.HTTP_3 && body.length > HTTP_3_UPLOAD_BYTES) {
            return Http3RawClient.post(uri, body);
        }
        return client.send(
                        HttpRequest.newBuilder(uri).POST(BodyPublishers.ofByteArray(body)).build(),
                        BodyHandlers.ofString())
                .body();
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void transfersBodiesOfUnknownLength(Transport transport) throws Exception {
        for (int size : new int[] {0, 1, 300_000}) {
            // The JDK's HTTP/1.1 client leaves a trailer unread, so its connection cannot be
            // reused.
            HttpClient client = transport.client();
            HttpResponse<byte[]> response =
                    client.send(
                            HttpRequest.newBuilder(transport.uri("/open/" + size)).build(),
                            BodyHandlers.ofByteArray());
            assertArrayEquals(Pattern.of(size), response.body());
            assertTrue(response.headers().firstValue("content-length").isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void advertisesHttp3OnlyInEncryptedResponsesOverTcp(Transport transport) throws Exception {
        HttpResponse<String> response =
                transport
                        .client()
                        .send(
                                HttpRequest.newBuilder(transport.uri("/")).build(),
                                BodyHandlers.ofString());
        String expected =
                transport == Transport.TLS_HTTP_1 || transport == Transport.TLS_HTTP_2
                        ? "h3=\":" + server.server.address().getPort() + "\"; ma=86400"
                        : "none";
        assertEquals(expected, response.headers().firstValue("alt-svc").orElse("none"));
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    @MayLogError("thrown by the test's handler")
    void responds500IfTheHandlerThrows(Transport transport) throws Exception {
        HttpResponse<String> response =
                transport
                        .client()
                        .send(
                                HttpRequest.newBuilder(transport.uri("/throw")).build(),
                                BodyHandlers.ofString());
        assertEquals(500, response.statusCode());
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void headResponsesHaveALengthButNoBody(Transport transport) throws Exception {
        HttpResponse<String> response =
                transport
                        .client()
                        .send(
                                HttpRequest.newBuilder(transport.uri("/x"))
                                        .method("HEAD", BodyPublishers.noBody())
                                        .build(),
                                BodyHandlers.ofString());
        assertEquals(200, response.statusCode());
        assertThat(response.headers().firstValueAsLong("content-length").orElse(0))
                .isGreaterThan(20);
        assertEquals("", response.body());
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    @MayLogError("than its Content-Length")
    void abortedResponsesAreErrorsForTheClient(Transport transport) throws Exception {
        HttpClient client = transport.client();
        int before = server.handler.broken.get();
        HttpRequest request = HttpRequest.newBuilder(transport.uri("/under")).build();
        assertThrows(IOException.class, () -> client.send(request, BodyHandlers.ofString()));
        TestServer.await("the end of the exchange", () -> server.handler.broken.get() > before);
    }

    @Test
    void handlesStreamsOfOneConnectionConcurrently() throws Exception {
        HttpClient client = Transport.TLS_HTTP_2.client();
        long before = server.server.counters().connectionsTotal.sum();
        client.send(
                HttpRequest.newBuilder(Transport.TLS_HTTP_2.uri("/")).build(),
                BodyHandlers.discarding());
        List<CompletableFuture<HttpResponse<byte[]>>> responses = new ArrayList<>();
        for (int i = 0; i < TestSize.of(12, 50); i++) {
            responses.add(
                    client.sendAsync(
                            HttpRequest.newBuilder(Transport.TLS_HTTP_2.uri("/bytes/300000"))
                                    .build(),
                            BodyHandlers.ofByteArray()));
        }
        for (CompletableFuture<HttpResponse<byte[]>> response : responses) {
            assertArrayEquals(Pattern.of(300_000), response.get().body());
        }
        assertEquals(1, server.server.counters().connectionsTotal.sum() - before);
    }

    @Test
    void aNewCertificateAppliesToNewConnectionsOnly() throws Exception {
        TestIdentity first = TestIdentity.create();
        TestIdentity second = TestIdentity.create();
        UnaryOperator<TestOptions> tls = options -> options.withIdentity(first.certificate());
        try (TestServer own = new TestServer(tls);
                HttpClient old = client(first);
                HttpClient fresh = client(second)) {
            URI uri = own.secure("/");
            HttpRequest request = HttpRequest.newBuilder(uri).build();
            assertEquals(200, old.send(request, BodyHandlers.discarding()).statusCode());
            own.server.replaceCertificates(ServerCertificates.of(second.certificate()));
            assertEquals(200, old.send(request, BodyHandlers.discarding()).statusCode());
            assertEquals(200, fresh.send(request, BodyHandlers.discarding()).statusCode());
            assertEquals(2, own.server.counters().connectionsTotal.sum());
        }
    }

    private static HttpClient client(TestIdentity trusted) {
        return HttpClient.newBuilder().sslContext(trusted.trusting()).build();
    }

    @Test
    void aPlaintextServerRejectsTls() throws IOException {
        try (TestServer plain = TestServer.plain();
                RawClient client = plain.connect()) {
            client.send(new byte[] {0x16, 3, 1, 0, 5, 1, 2, 3, 4, 5});
            assertEquals("", client.readToEnd().replace("<reset>", ""));
            assertEquals(1, plain.server.counters().rejected.of(RejectReason.TLS));
        }
    }
}
