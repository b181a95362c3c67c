package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.TestOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests what is charged to the memory budget, and which clients are dropped when it runs out.
 * {@link TestServer} checks that all of the memory is released.
 */
@Tag("long")
final class MemoryBudgetIT {
    private static final int BUDGET_BYTES = 2 << 20;
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String COOKIE = "a=" + "x".repeat(30_000);

    private final List<AutoCloseable> clients = new ArrayList<>();

    // Each test starts its own server.
    @SuppressWarnings("NullAway.Init")
    private TestServer server;

    private void start(UnaryOperator<TestOptions> change) throws IOException {
        var limits = new ServerLimits(32 << 10, 8 << 10, 1_000, 100, 0, BUDGET_BYTES);
        var timeouts = new ServerTimeouts(LONG, LONG, LONG, Duration.ofSeconds(1), LONG);
        server =
                new TestServer(
                        IoThreads.start(IoThreads.Transport.BEST, 1),
                        options -> change.apply(options.withLimits(limits).withTimeouts(timeouts)));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        server.close();
    }

    private RawClient connect() throws IOException {
        RawClient client = server.connect();
        clients.add(client);
        return client;
    }

    private RawClient connectFrom(String address) throws IOException {
        return connect().send("PROXY TCP4 " + address + " 192.0.2.9 1000 80\r\n");
    }

    private Http2Frames connectHttp2() throws IOException {
        Http2Frames client = Http2Frames.connect(server.server.address());
        clients.add(client);
        return client;
    }

    private static String[] head(String method, String path, String cookie) {
        return new String[] {
            ":method", method, ":scheme", "http", ":authority", "a", ":path", path, "cookie", cookie
        };
    }

    private long usedBytes() {
        return server.server.memory().usedBytes();
    }

    private void awaitCharged(long bytes) {
        TestServer.await("a charge of " + bytes, () -> usedBytes() >= bytes);
    }

    private void awaitLosers(int count) {
        TestServer.await(
                "losers", () -> server.server.counters().rejected.of(RejectReason.MEMORY) >= count);
    }

    @Test
    void shedsByAddressTotalNotConnectionSize() throws IOException {
        start(options -> options.at(TestServer.tcpOnly(AddressRange.parse("127.0.0.1"))));
        RawClient visitor = connectFrom("192.0.2.1");
        visitor.send("GET /held HTTP/1.1\r\nHost: a\r\nCookie: " + COOKIE + "\r\n\r\n");
        TestServer.await("the request", () -> server.handler.heldCount() == 1);
        for (int i = 0; i < 150; i++) {
            connectFrom("192.0.2.2").send("GET / HTTP/1.1\r\nCookie: " + "x".repeat(10_000));
        }
        awaitLosers(50);
        assertThat(usedBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
        server.handler.release();
        visitor.readUntil("released");
    }

    @Test
    void aConnectionIsNoLongerChargedForItsEarlierRequests() throws IOException {
        start(UnaryOperator.identity());
        RawClient client = connect();
        for (int i = 0; i < 100; i++) {
            client.send("GET /a HTTP/1.1\r\nHost: a\r\nCookie: " + COOKIE + "\r\n\r\n")
                    .readUntil(" /a");
        }
        TestServer.await("a small charge", () -> usedBytes() < 8 << 10);
    }

    @Test
    void chargesStreamHeadersAndResetsShedStreams() throws IOException {
        start(UnaryOperator.identity());
        Http2Frames client = connectHttp2();
        for (int i = 1; i <= 100; i++) {
            // Send the requests one at a time, so that a buffered partial frame cannot make the
            // connection the largest consumer of memory.
            client.headers(2 * i - 1, true, head("GET", "/held", "x".repeat(15_000)));
            int sent = i;
            TestServer.await("the request", () -> server.handler.handled.get() == sent);
        }
        assertEquals(1, client.await(Http2Frames.RST_STREAM).stream());
        awaitLosers(50);
    }

    @Test
    void headersStayChargedWhileBlockedByFlowControl() throws IOException {
        start(UnaryOperator.identity());
        Http2Frames client =
                connectHttp2().send(Http2Frames.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
        client.headers(1, true, head("GET", "/bytes/50000", "x".repeat(15_000)));
        TestServer.await("the response", () -> server.handler.completed.get() == 1);
        awaitCharged(50_000 + 2 * 15_000);
    }

    @Test
    void aBodyThatWaitsForItsReceiverIsCharged() throws IOException {
        start(UnaryOperator.identity());
        Http2Frames client = connectHttp2();
        // The larger window counts once the settings are acknowledged.
        client.await(Http2Frames.SETTINGS);
        client.send(Http2Frames.SETTINGS, 1, 0, new byte[0])
                .headers(1, false, head("POST", "/paused", "a=b"));
        for (int i = 0; i < 12; i++) {
            client.data(1, false, "x".repeat(16_000));
        }
        awaitCharged(12 * 16_000);
        server.handler.release();
        assertThat(client.data(1, true, "").await(Http2Frames.DATA).text()).endsWith(" 192000");
        TestServer.await("a small charge", () -> usedBytes() < 64 << 10);
    }

    @Test
    void anIncompleteFrameOrHeaderBlockIsCharged() throws IOException {
        start(UnaryOperator.identity());
        ByteBuffer frame = ByteBuffer.allocate(16_000).putInt(16_000 << 8 | Http2Frames.HEADERS);
        connect()
                .send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0")
                .send(frame.put((byte) 0).putInt(1).array());
        // Use a fixed amount, because a measurement could include buffers that are merely waiting
        // to be processed.
        long firstBytes = (20 << 10) + 15_000;
        awaitCharged(firstBytes);
        connectHttp2()
                .send(Http2Frames.HEADERS, 0, 1, new byte[16_000])
                .send(Http2Frames.CONTINUATION, 0, 1, new byte[16_000]);
        awaitCharged(firstBytes + 64_000);
    }

    @Test
    void trailersAreLimitedInNumber() throws IOException {
        start(UnaryOperator.identity());
        String upload =
                "POST /sum HTTP/1.1\r\n"
                        + "Host: a\r\n"
                        + "Transfer-Encoding: chunked\r\n"
                        + "Connection: close\r\n\r\n"
                        + "0\r\n";
        assertThat(server.exchange(upload + "a:\r\n".repeat(200) + "\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(server.exchange(upload + "a:\r\n".repeat(201) + "\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void requestsOverHttp3AreCharged() throws Exception {
        start(options -> options.withIdentity(TestIdentity.shared().certificate()));
        RawClient visitor = connect().send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
        TestServer.await("the request", () -> server.handler.heldCount() == 1);
        Http3RawClient client = Http3RawClient.connect(server.secure("/"), "X25519");
        clients.add(client);
        for (int i = 0; i < 100 && client.connection.isActive(); i++) {
            client.request("/" + "0".repeat(7_000));
        }
        awaitLosers(1);
        server.handler.release();
        visitor.readUntil("released");
    }
}
