package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clients that are slow or silent, or that disconnect. */
@ExtendWith(Leaks.class)
@Order(5)
@Tag("long")
final class TimeoutsIT {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = TestTimeouts.NEVER;

    // Each test starts its own server with its own timeouts.
    @SuppressWarnings("NullAway.Init")
    private TestServer server;

    @AfterEach
    void stop() {
        server.close();
    }

    private TestServer start(ServerTimeouts timeouts) throws IOException {
        server =
                new TestServer(options ->
                        options.withTimeouts(timeouts)
                                .withIdentity(TestIdentity.shared().certificate()));
        return server;
    }

    private static ServerTimeouts withLongTimeouts() {
        return new ServerTimeouts(LONG, LONG, LONG, LONG, LONG);
    }

    @Test
    void slowRequestHeadsGet408() throws IOException {
        start(new ServerTimeouts(SHORT, LONG, LONG, LONG, LONG));
        // A connection that is silent until the timeout gets no response. The test therefore blocks
        // the event loops, so that they accept this connection only after its first bytes have
        // arrived.
        var isSent = new CompletableFuture<Boolean>();
        for (EventExecutor loop : server.threads.group()) {
            var isHeld = new CompletableFuture<Boolean>();
            loop.execute(() -> {
                isHeld.complete(true);
                isSent.join();
            });
            isHeld.join();
        }
        try (RawClient client = server.connect()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\nX: y");
            isSent.complete(true);
            assertThat(client.readToEnd()).startsWith("HTTP/1.1 408 ");
        } finally {
            isSent.complete(true);
        }
        assertEquals(1, server.server.counters().rejected.of(RejectReason.TOO_SLOW));
    }

    @Test
    void closesSilentConnections() throws IOException {
        start(new ServerTimeouts(SHORT, LONG, LONG, LONG, LONG));
        assertEquals("", server.exchange(""));
    }

    @Test
    void closesAConnectionWithAnIncompletePreface() throws IOException {
        start(new ServerTimeouts(SHORT, LONG, LONG, LONG, LONG));
        assertEquals("", server.exchange("PRI * HTTP/2.0\r\n"));
    }

    @Test
    void closesAConnectionWithAnIncompleteTlsHandshake() throws IOException {
        start(new ServerTimeouts(SHORT, LONG, LONG, LONG, LONG));
        assertEquals("", server.exchange("\u0016\u0003\u0001\u0001\u0000").replace("<reset>", ""));
    }

    @Test
    void closesIdleConnections() throws IOException {
        start(new ServerTimeouts(LONG, SHORT, LONG, LONG, LONG));
        String response = server.exchange("GET /x HTTP/1.1\r\nHost: a\r\n\r\n");
        assertThat(response).endsWith(" /x");
    }

    /** These streams open and close so quickly that the periodic timeout check never sees them. */
    @Test
    void connectionsWithShortRequestsAreNotIdle() throws Exception {
        Duration idle = Duration.ofSeconds(2);
        start(new ServerTimeouts(LONG, idle, LONG, LONG, LONG));
        try (Http3RawClient three = Http3RawClient.connect(server.secure("/"), "X25519");
                Http2Frames two = Http2Frames.connect(server.server.address())) {
            for (int stream = 1; stream < 40; stream += 2) {
                long next = System.nanoTime() + idle.toNanos() / 10;
                get(two, stream, "/x");
                assertEquals(
                        Http2Frames.HEADERS,
                        two.await(Http2Frames.HEADERS, Http2Frames.GOAWAY).type());
                assertThat(three.get("/x")).endsWith("/x");
                TestServer.await("the next request", () -> System.nanoTime() > next);
            }
            TestServer.await(
                    "their ends", () -> server.server.counters().connectionsOpen.sum() == 0);
        }
    }

    @Test
    void slowRequestBodiesGet408() throws IOException {
        start(new ServerTimeouts(LONG, LONG, LONG, SHORT, LONG));
        String response =
                server.exchange("POST /sum HTTP/1.1\r\nHost: a\r\nContent-Length: 9999\r\n\r\nabc");
        assertThat(response).contains("the request body is arriving too slowly");
        assertThat(response).contains("Connection: close");
    }

    @Test
    void anHttp3UploadMayPauseForLongerThanTheIdleTimeout() throws Exception {
        start(new ServerTimeouts(LONG, Duration.ofSeconds(3), LONG, Duration.ofSeconds(5), LONG));
        try (Http3RawClient client = Http3RawClient.connect(server.secure("/"), "x25519")) {
            assertThat(client.upload("/sum").get(30, TimeUnit.SECONDS))
                    .contains("the request body is arriving too slowly");
        }
    }

    /** Minutes may pass between the messages of a gRPC call. */
    @Test
    void grpcCallsMayBeSilent() throws IOException {
        start(new ServerTimeouts(LONG, LONG, LONG, SHORT, LONG));
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.headers(1, false, post("application/grpc"));
            client.headers(3, false, post("text/plain"));
            assertEquals(
                    "the request body is arriving too slowly",
                    client.await(Http2Frames.DATA, Http2Frames.RST_STREAM).text());
            client.data(1, true, "abc");
            assertThat(client.await(Http2Frames.DATA).text()).endsWith(" 3");
        }
    }

    private static String[] post(String contentType) {
        return new String[] {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":authority",
            "a",
            ":path",
            "/sum",
            "content-type",
            contentType
        };
    }

    @Test
    void pausedRequestBodiesDoNotTimeOut() throws IOException {
        start(new ServerTimeouts(LONG, LONG, LONG, SHORT, LONG));
        try (RawClient client = server.connect()) {
            client.send("POST /paused HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            long end = System.nanoTime() + 3 * SHORT.toNanos();
            TestServer.await("some graces to pass", () -> System.nanoTime() > end);
            client.send("abc");
            server.handler.release();
            client.readUntil(" 3");
        }
    }

    @Test
    void pausedUploadAppliesBackpressure() throws Exception {
        start(withLongTimeouts());
        byte[] body = Pattern.of(20 << 20);
        try (RawClient client = server.connect()) {
            client.send(
                    "POST /paused HTTP/1.1\r\nHost: a\r\nContent-Length: "
                            + body.length
                            + "\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            Thread sender = Thread.ofVirtual().start(() -> sendAll(client, body));
            long end = System.nanoTime() + SHORT.toNanos();
            TestServer.await("some time to pass", () -> System.nanoTime() > end);
            assertTrue(sender.isAlive(), "20 MB must not fit anywhere");
            assertThat(server.server.counters().bodyBytesReceived.sum()).isLessThan(1 << 20);
            server.handler.release();
            client.readUntil(Pattern.sum(body) + " " + body.length);
            sender.join();
        }
    }

    private static void sendAll(RawClient client, byte[] body) {
        try {
            client.send(body);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void closesStalledReadersAndBuffersLittle() throws IOException {
        start(new ServerTimeouts(LONG, LONG, Duration.ofMillis(800), LONG, LONG));
        try (RawClient client = new RawClient(server.server.address(), 8192)) {
            client.send("GET /bytes/100000000 HTTP/1.1\r\nHost: a\r\n\r\n");
            TestServer.await("the close", () -> server.handler.broken.get() == 1);
            assertTrue(
                    server.handler.bytesPassed.get() < 8 << 20,
                    "bytes passed to the exchange: " + server.handler.bytesPassed.get());
            assertEquals(1, server.server.counters().rejected.of(RejectReason.TOO_SLOW));
        }
    }

    @Test
    void streamsThatTakeTurnsOnASlowLinkAreNotStalled() throws IOException {
        start(new ServerTimeouts(LONG, LONG, Duration.ofSeconds(2), LONG, LONG));
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.send(Http2Frames.SETTINGS, 0, 0, new byte[] {0, 4, 1, 0, 0, 0});
            client.send(Http2Frames.WINDOW_UPDATE, 0, 0, new byte[] {64, 0, 0, 0});
            for (int stream = 1; stream < 200; stream += 2) {
                get(client, stream, "/bytes/1000000");
            }
            for (int frame = 0; frame < 120; frame++) {
                long next = System.nanoTime() + 30_000_000;
                client.await(Http2Frames.DATA);
                TestServer.await("the next frame", () -> System.nanoTime() > next);
            }
            assertEquals(0, server.server.counters().rejected.of(RejectReason.TOO_SLOW));
            TestServer.await("the end when it stops", () -> server.handler.broken.get() > 0);
        }
    }

    @Test
    void streamsAreNotStalledWhileADrainedSocketAwaitsItsTurn() throws Exception {
        Duration timeout = LONG.dividedBy(2);
        start(new ServerTimeouts(LONG, LONG, timeout, LONG, LONG));
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            get(client, 1, "/held");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            Channel channel = server.handler.heldConnection();
            var context = channel.pipeline().get(Http2Connection.class).client.server();
            var socket = channel.unsafe().outboundBuffer();
            channel.eventLoop().submit(() -> socket.setUserDefinedWritability(1, false)).sync();
            server.handler.release();
            channel.eventLoop()
                    .submit(() -> {
                        // The writability event, which lets the stream continue, follows in a later
                        // task.
                        socket.setUserDefinedWritability(1, true);
                        context.sweeper(channel.eventLoop())
                                .sweep(System.nanoTime() + timeout.toNanos());
                    })
                    .sync();
            assertEquals(0, server.server.counters().rejected.of(RejectReason.TOO_SLOW));
            assertEquals(1, client.await(Http2Frames.DATA).stream());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http/1.1", "h2"})
    void aTlsCloseNotifyClosesTheSocket(String protocol) throws IOException {
        var address = start(withLongTimeouts()).server.address();
        var factory = TestIdentity.shared().trusting().getSocketFactory();
        try (Socket tcp =
                new Socket(address.getAddress(), address.getPort()) {
                    @Override
                    public void shutdownOutput() {
                        // Send no FIN, so that the server sees only the TLS alert.
                    }
                }) {
            var tls = (SSLSocket) factory.createSocket(tcp, "localhost", address.getPort(), false);
            var parameters = tls.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {protocol});
            tls.setSSLParameters(parameters);
            tls.startHandshake();
            tls.shutdownOutput();
            TestServer.await(
                    "the server to close the socket",
                    () -> server.server.counters().connectionsOpen.sum() == 0);
        }
    }

    @Test
    void aConnectionIsNotIdleWhileItsResponseIsQueued() throws IOException {
        start(new ServerTimeouts(LONG, SHORT, LONG, LONG, LONG));
        server.handler.given.add(Unpooled.wrappedBuffer(new byte[3 << 20]));
        try (RawClient client = new RawClient(server.server.address(), 8192)) {
            client.send("GET /given HTTP/1.1\r\nHost: a\r\n\r\n");
            long end = System.nanoTime() + 3 * SHORT.toNanos();
            TestServer.await("the idle timeout to pass", () -> System.nanoTime() > end);
            assertThat(client.readToEnd()).endsWith("\r\n0\r\n\r\n");
        }
    }

    @Test
    void aStreamWithoutAWindowIsStalled() throws IOException {
        start(new ServerTimeouts(LONG, LONG, SHORT, LONG, LONG));
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            get(client, 1, "/bytes/1000000");
            assertEquals(1, client.await(Http2Frames.RST_STREAM).stream());
        }
    }

    private static void get(Http2Frames client, int stream, String path) throws IOException {
        client.headers(
                stream,
                true,
                ":method",
                "GET",
                ":scheme",
                "http",
                ":authority",
                "a",
                ":path",
                path);
    }

    @Test
    void slowRequestBodyAbortsAStartedResponse() throws IOException {
        start(new ServerTimeouts(LONG, LONG, LONG, SHORT, LONG));
        server.exchange("POST /duplex HTTP/1.1\r\nHost: a\r\nContent-Length: 9999\r\n\r\nabc");
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.headers(
                    1,
                    false,
                    ":method",
                    "POST",
                    ":scheme",
                    "http",
                    ":authority",
                    "a",
                    ":path",
                    "/duplex");
            assertEquals(1, client.await(Http2Frames.RST_STREAM).stream());
        }
    }

    @Test
    void anExchangeEndsEvenIfItsHandlerNeverResponds() throws IOException {
        start(new ServerTimeouts(LONG, LONG, LONG, LONG, SHORT));
        assertThat(server.exchange("GET /held HTTP/1.1\r\nHost: a\r\n\r\n"))
                .startsWith("HTTP/1.1 504");
        assertThat(server.exchange("GET /begun HTTP/1.1\r\nHost: a\r\n\r\n"))
                .doesNotEndWith("0\r\n\r\n");
        try (Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.headers(
                    1,
                    true,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    ":authority",
                    "a",
                    ":path",
                    "/held");
            assertEquals("the request took too long\n", client.await(Http2Frames.DATA).text());
            client.headers(
                    3,
                    true,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    ":authority",
                    "a",
                    ":path",
                    "/begun");
            assertEquals(3, client.await(Http2Frames.RST_STREAM).stream());
        }
        TestServer.await("four ends", () -> server.handler.broken.get() == 4);
    }

    @Test
    void reportsADisconnectOnce() throws IOException {
        start(withLongTimeouts());
        for (int i = 0; i < 20; i++) {
            try (RawClient client = server.connect()) {
                client.send("GET /bytes/100000000 HTTP/1.1\r\nHost: a\r\n\r\n");
                client.readUntil("\r\n\r\n");
            }
        }
        TestServer.await("20 ends", () -> server.handler.broken.get() == 20);
        assertEquals(0, server.handler.completed.get());
    }

    @Test
    void noticesADisconnectWhileTheClientWaits() throws IOException {
        start(withLongTimeouts());
        try (RawClient client = server.connect()) {
            client.send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
        }
        TestServer.await("the end", () -> server.handler.broken.get() == 1);
        server.handler.release();
        TestServer.await(
                "the connection's end", () -> server.server.counters().connectionsOpen.sum() == 0);
    }

    @Test
    void buffersAtMostALimitOfPipelinedRequests() throws Exception {
        start(withLongTimeouts());
        byte[] ahead =
                "GET / HTTP/1.1\r\nHost: a\r\n\r\n"
                        .repeat(1 << 19)
                        .getBytes(StandardCharsets.ISO_8859_1);
        try (RawClient client = server.connect()) {
            client.send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            Thread sender = Thread.ofVirtual().start(() -> trySend(client, ahead));
            long end = System.nanoTime() + SHORT.toNanos();
            TestServer.await("some time to pass", () -> System.nanoTime() > end);
            assertTrue(sender.isAlive(), "14 MB must not fit anywhere");
            assertEquals(1, server.handler.handled.get());
        }
    }

    @Test
    void appliesBackpressureToPipelinedRequests() throws Exception {
        start(withLongTimeouts());
        int count = 1_000;
        String large = "GET /" + "x".repeat(8_000) + " HTTP/1.1\r\nHost: a\r\n\r\n";
        String last = "GET /last HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        byte[] ahead = (large.repeat(count) + last).getBytes(StandardCharsets.ISO_8859_1);
        try (RawClient client = new RawClient(server.server.address(), 8192)) {
            Thread.ofVirtual().start(() -> trySend(client, ahead));
            TestServer.await("a full socket", () -> server.handler.filledBuffers.get() > 0);
            assertThat(client.readToEnd()).endsWith("/last");
            assertEquals(count + 1, server.handler.handled.get());
            assertEquals(0, server.handler.unwritable.get());
        }
    }

    private static void trySend(RawClient client, byte[] bytes) {
        try {
            client.send(bytes);
        } catch (IOException expected) {
            // The test closes the connection while this thread is sending.
            assertTrue(expected.getMessage() != null);
        }
    }
}
