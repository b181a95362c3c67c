package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.internal.ThreadExecutorMap;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginRules.Http2;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.server.TestServer;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests HTTP/2 against an origin that is a real server with production limits. */
@Tag("long")
class Http2OriginIT {
    private static final int MANY = 20 << 20;

    @TempDir static Path directory;

    private TestServer origin;
    private OriginRig rig;

    @BeforeEach
    void start() throws IOException {
        ServerCertificate certificate = TestCertificates.in(directory).ofEdge();
        origin =
                new TestServer(
                        options -> options.withIdentity(certificate).at(TestServer.tcpOnly()));
        rig =
                OriginRig.with(
                        OriginOptions.defaults()
                                .withAuthorities(List.of(directory.resolve("ca.pem"))));
    }

    @AfterEach
    void releasesAllBuffers() {
        rig.close();
        origin.close();
    }

    private OriginGroup group(boolean tls, Http2 http2) {
        return group(tls, http2, TestTimeouts.NEVER);
    }

    private OriginGroup group(boolean tls, Http2 http2, Duration responseTimeout) {
        var address = new OriginAddress(tls, "localhost", origin.server.address().getPort(), "");
        return group(address, http2, responseTimeout);
    }

    private static OriginGroup group(OriginAddress address, Http2 http2, Duration responseTimeout) {
        return new OriginGroup(
                List.of(address),
                TestTimeouts.NEVER,
                responseTimeout,
                "",
                OriginRig.rules(OriginRules.Balance.LEAST_REQUESTS, http2),
                OriginSite.NONE);
    }

    private String protocol(boolean tls, Http2 http2) {
        RecordedCall call = rig.send(group(tls, http2), OriginRig.get("/x")).await();
        assertEquals(200, call.status(), call::toString);
        return call.text().split(" ", 0)[1];
    }

    @ParameterizedTest
    @EnumSource(Http2.class)
    void ordinaryRequestsUseHttp2OnlyIfConfigured(Http2 http2) {
        assertEquals(http2 == Http2.ON ? "HTTP_2" : "HTTP_1_1", protocol(true, http2));
        assertEquals(http2 == Http2.ON ? "HTTP_2" : "HTTP_1_1", protocol(false, http2));
    }

    @Test
    void eachServerNameHasItsOwnConnection() {
        for (String host : List.of("a.example", "b.example", "a.example", "b.example")) {
            var head = new RequestHead("GET", "https", host, "/x", Fields.EMPTY);
            assertEquals(200, rig.send(group(true, Http2.ON), head).await().status());
        }
        assertThat(rig.counters().connects.sum()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void socketReserveCountsSocketsNotStreams() {
        var options =
                OriginOptions.defaults().withAuthorities(List.of(directory.resolve("ca.pem")));
        OriginGroup group = group(true, Http2.ON, Duration.ofMinutes(1));
        try (OriginRig own = OriginRig.with(options, 8)) {
            assertEquals(200, own.send(group, OriginRig.get("/x")).await().status());
            List<RecordedCall> uploads =
                    Stream.generate(() -> own.send(group, OriginRig.request("POST", "/sum"), -1))
                            .limit(20)
                            .toList();

            var ofOtherName = new RequestHead("GET", "https", "b.example", "/x", Fields.EMPTY);
            assertEquals(200, own.send(group, ofOtherName).await().status());

            uploads.forEach(upload -> upload.with(OriginCall::cancel));
        }
    }

    @Test
    void webSocketsUseHttp1() {
        var head = OriginRig.request("GET", "/x", "Upgrade", "websocket");
        RecordedCall call = rig.send(group(true, Http2.ON), head).await();
        assertEquals("GET HTTP_1_1 https site.example /x", call.text());
    }

    /** The idle time and the age are limited, so that DNS changes take effect. */
    @Test
    void connectionsAreReplaced() {
        Duration brief = Duration.ofMillis(100);
        Duration minute = Duration.ofMinutes(1);
        OriginGroup group = group(false, Http2.ON);
        Pooling idle = new Pooling(8, 8, 8, minute, brief, minute);
        try (OriginRig own = OriginRig.with(ClientOptions.with(OriginOptions.defaults(), idle))) {
            assertEquals(200, own.send(group, OriginRig.get("/x")).await().status());
            OriginRig.await("its end", () -> origin.server.counters().connectionsOpen.sum() == 0);
        }
        Pooling old = new Pooling(8, 8, 8, minute, minute, Duration.ofNanos(1));
        try (OriginRig own = OriginRig.with(ClientOptions.with(OriginOptions.defaults(), old))) {
            assertEquals(200, own.send(group, OriginRig.get("/x")).await().status());
            assertEquals(200, own.send(group, OriginRig.get("/x")).await().status());
            assertEquals(2, own.counters().connects.sum());
        }
    }

    @Test
    void grpcNeedsNoConfiguration() {
        var head = OriginRig.request("POST", "/x", "Content-Type", "application/grpc+proto");
        RecordedCall call = rig.send(group(false, Http2.AUTO), head, -1).sendAll("x").await();
        assertEquals("POST HTTP_2 http site.example /x", call.text());

        RecordedCall secure = rig.send(group(true, Http2.AUTO), head, -1).sendAll("x").await();
        assertEquals("POST HTTP_2 https site.example /x", secure.text());
    }

    private static RecordedCall grpc(OriginRig from, FakeOrigin to) {
        var head = OriginRig.request("POST", "/x", "Content-Type", "application/grpc");
        return from.send(OriginRig.group(to.address()), head, -1);
    }

    /** gRPC servers close a connection after three PINGs without data. */
    @Test
    void aQuietGrpcCallIsNotProbed() {
        Duration brief = Duration.ofMillis(50);
        Duration minute = Duration.ofMinutes(1);
        var health = new OriginOptions.Health(minute, minute, minute, minute, brief);
        FakeOrigin.Script script =
                with -> {
                    Http2Frames edge = Http2Frames.accept(with.socket());
                    edge.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
                    Http2Frames.Frame first = edge.await(Http2Frames.DATA, Http2Frames.PING);
                    assertEquals(Http2Frames.DATA, first.type());
                    edge.headers(first.stream(), true, ":status", "200");
                    with.awaitEnd();
                };
        try (OriginRig own = OriginRig.with(ClientOptions.with(OriginOptions.defaults(), health));
                FakeOrigin strict = FakeOrigin.start(script)) {
            RecordedCall call = grpc(own, strict);
            long end = System.nanoTime() + 10 * brief.toNanos();
            OriginRig.await("ten periods", () -> System.nanoTime() > end);
            OriginRig.await("the connection", () -> strict.connections() > 0);
            assertTrue(own.hasKeepAlive(), "the kernel notices a dead origin instead");
            assertEquals(200, call.sendAll("x").await().status());
        }
    }

    /** gRPC servers respond to data with a PING to measure the bandwidth. */
    @Test
    void aGrpcOriginMayPingForEachMessage() throws InterruptedException {
        int messages = 1_100;
        Semaphore wanted = new Semaphore(0);
        FakeOrigin.Script script =
                with -> {
                    Http2Frames edge = Http2Frames.accept(with.socket());
                    int stream =
                            edge
                                    .send(Http2Frames.SETTINGS, 0, 0, new byte[0])
                                    .await(Http2Frames.HEADERS)
                                    .stream();
                    for (int i = 0; i < messages; i++) {
                        wanted.release();
                        edge.await(Http2Frames.DATA);
                        edge.send(Http2Frames.PING, 0, 0, new byte[8]).await(Http2Frames.PING);
                    }
                    edge.headers(stream, true, ":status", "200");
                    with.awaitEnd();
                };
        try (FakeOrigin measuring = FakeOrigin.start(script)) {
            RecordedCall call = grpc(rig, measuring);
            for (int i = 0; i < messages; i++) {
                assertTrue(
                        wanted.tryAcquire(TestTimeouts.SECONDS, TimeUnit.SECONDS), call::toString);
                call.with(to -> to.sendBody(RecordedCall.buffer("x")));
            }
            assertEquals(200, call.await().status());
        }
    }

    @Test
    void downloadsThatSlowDownLeaveReadAheadForOthers() {
        List<RecordedCall> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            RecordedCall call = rig.call(group(false, Http2.ON));
            AtomicInteger left = new AtomicInteger(5 << 20);
            call.onData(data -> {
                if (left.addAndGet(-data.readableBytes()) < 0) {
                    call.call().pause();
                }
                data.release();
            });
            calls.add(call.send(OriginRig.get("/bytes/" + MANY), 0));
            OriginRig.await("its fast start", () -> left.get() < 0);
        }
        assertThat(rig.pool().readAhead.availablePermits()).isGreaterThan(1 << 20);
        calls.forEach(call -> call.with(OriginCall::cancel));
    }

    @Test
    void anOriginThatDoesNotUnderstandGrpcIsNotFailing() {
        try (FakeOrigin closing = FakeOrigin.start(with -> with.read(new byte[4096]))) {
            OriginGroup group = OriginRig.group(closing.address());
            var head = OriginRig.request("POST", "/x", "Content-Type", "application/grpc");
            assertEquals(502, rig.send(group, head, 0).await().kind().status());
            assertFalse(rig.pool().isFailing(group));
        }
    }

    @Test
    void aGrpcCallDoesNotChangeHowAWebServerIsChecked() {
        OriginGroup group = group(true, Http2.AUTO);
        var call = OriginRig.request("POST", "/x", "Content-Type", "application/grpc");

        assertEquals(200, rig.send(group, OriginRig.get("/x")).await().status());
        assertEquals(200, rig.send(group, call).await().status());

        assertFalse(rig.server(group, group.addresses().getFirst()).mayRequireHttp2());
    }

    /** All calls start before it is known that the origin speaks HTTP/2. */
    @Test
    void manyCallsShareAFewConnections() {
        List<RecordedCall> calls = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 150; i++) {
                calls.add(rig.send(group(true, Http2.ON), OriginRig.get("/held")));
            }
            OriginRig.await("all requests", () -> origin.handler.heldCount() == 150);
            origin.handler.release();
            calls.forEach(call -> assertEquals("released", call.await().text()));
            calls.clear();
        }
        assertEquals(2, rig.counters().connects.sum());
    }

    @Test
    void bodiesGoBothWaysAndResponsesKeepTheirTrailers() {
        OriginGroup group = group(false, Http2.ON);
        RecordedCall open = rig.send(group, OriginRig.get("/open/100000")).await();
        assertEquals(100_000, open.text().length());
        assertEquals(-1, open.bodyLength());
        assertEquals("end", open.trailers().first("x-trailer"));

        RecordedCall sized = rig.send(group, OriginRig.request("POST", "/sum"), 5);
        assertThat(sized.sendAll("12345").await().text()).as(sized::text).endsWith(" 5");
    }

    /** If nginx receives request trailers, it closes the connection with all of its streams. */
    @Test
    void requestTrailersAreDropped() {
        OriginGroup group = group(false, Http2.ON);
        RecordedCall chunked = rig.send(group, OriginRig.request("POST", "/sum"), -1);
        chunked.with(to -> {
            to.sendBody(RecordedCall.buffer("123"));
            to.endBody(io.neurocache.edge.http.Fields.of("X-Trailer", "t"));
        });
        assertThat(chunked.await().text()).as(chunked::text).endsWith(" 3");
    }

    /** The node cannot rely on an announced limit, because nginx does not announce its own. */
    @Test
    void largeHeadersDoNotShareAConnectionWithOrdinaryRequests() {
        OriginGroup group = group(false, Http2.ON);
        var ordinary = OriginRig.request("GET", "/x", "Cookie", "a".repeat(4_000));
        var large = OriginRig.get("/x?" + "a".repeat(4_000)).withFields(ordinary.fields());

        assertEquals(200, rig.send(group, ordinary).await().status());
        assertEquals(200, rig.send(group, large).await().status());

        assertEquals(2, rig.counters().connects.sum());
    }

    @Test
    void headersAreMeasuredAsTheOriginReceivesThem() {
        int port = origin.server.address().getPort();
        var address = new OriginAddress(false, "localhost", port, "/" + "a".repeat(4_000));
        OriginGroup group = group(address, Http2.ON, TestTimeouts.NEVER);
        var large = OriginRig.request("GET", "/x", "Cookie", "a".repeat(4_000));

        assertEquals(200, rig.send(group, OriginRig.get("/x")).await().status());
        assertEquals(200, rig.send(group, large).await().status());

        assertEquals(2, rig.counters().connects.sum());
    }

    @Test
    void headResponseHasNoBody() {
        RecordedCall call =
                rig.send(group(true, Http2.ON), OriginRig.request("HEAD", "/bytes/9")).await();
        assertEquals("9", call.fields().first("content-length"));
        assertEquals(0, call.bodyLength());
        assertEquals("", call.text());
    }

    @Test
    @MayLogError("than its Content-Length")
    void aBrokenBodyIsTruncated() {
        assertEquals(
                Kind.TRUNCATED,
                rig.send(group(true, Http2.ON), OriginRig.get("/under")).await().kind());
    }

    /** A slow reader delays only its own response. */
    @Test
    void aPausedResponseDoesNotHoldUpOthers() {
        OriginGroup group = group(true, Http2.ON);
        List<RecordedCall> paused = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            RecordedCall call = rig.call(group).onData(io.netty.buffer.ByteBuf::release);
            call.onHead(() -> call.call().pause());
            paused.add(call.send(OriginRig.get("/bytes/" + MANY), 0));
        }
        OriginRig.await("the responses", () -> paused.stream().allMatch(c -> c.status() == 200));
        assertEquals(
                MANY, rig.send(group, OriginRig.get("/bytes/" + MANY)).await().text().length());
        long passed = origin.handler.bytesPassed.get() - MANY;
        assertTrue(passed < 5L * MANY / 2, () -> passed + " bytes were sent to paused calls");
        paused.forEach(call -> call.with(OriginCall::resume).await());
        assertEquals(6L * MANY, origin.handler.bytesPassed.get());
        assertEquals(1, rig.counters().connects.sum());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 256})
    void servesAVisitorWhileUnreadResponsesHoldAllStreams(int clients) {
        OriginGroup group = group(false, Http2.ON);
        List<RecordedCall> paused = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            RecordedCall call = rig.call(group).from(i % clients);
            paused.add(call.onHead(() -> call.call().pause()).send(OriginRig.get("/begun"), 0));
        }
        OriginRig.await("the responses", () -> paused.stream().allMatch(c -> c.status() == 200));

        assertEquals(200, rig.send(group, OriginRig.get("/x")).await().status());
        paused.forEach(call -> call.with(OriginCall::cancel));
    }

    @Test
    void fillWindowGrowsDespiteDiskPauses() {
        Semaphore readAhead = rig.pool().readAhead;
        int before = readAhead.availablePermits();
        AtomicInteger least = new AtomicInteger(before);
        RecordedCall call = rig.call(group(true, Http2.ON));
        call.onData(data -> {
            data.release();
            least.accumulateAndGet(readAhead.availablePermits(), Math::min);
            call.call().pause();
            Objects.requireNonNull(ThreadExecutorMap.currentExecutor())
                    .execute(call.call()::resume);
        });
        call.send(OriginRig.get("/bytes/" + MANY), 0).await();
        assertThat(least.get()).isLessThan(before);
    }

    /** Backpressure also applies to an upload that the origin does not read. */
    @Test
    void appliesBackpressureToSmallWrites() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        CountDownLatch open = new CountDownLatch(1);
        FakeOrigin.Script script =
                with -> {
                    Http2Frames edge = Http2Frames.accept(with.socket());
                    int stream = edge.await(Http2Frames.HEADERS).stream();
                    byte[] noWindow = {0, 4, 0, 0, 0, 0};
                    edge.send(Http2Frames.SETTINGS, 0, 0, noWindow).await(Http2Frames.SETTINGS);
                    closed.countDown();
                    open.await();
                    edge.send(Http2Frames.WINDOW_UPDATE, 0, stream, new byte[] {0, 1, 0, 0});
                    with.awaitEnd();
                };
        try (FakeOrigin deaf = FakeOrigin.start(script)) {
            var head = OriginRig.request("POST", "/x", "Content-Type", "application/grpc");
            RecordedCall call = rig.call(OriginRig.group(deaf.address()));
            Semaphore writable = new Semaphore(0);
            call.onWritable(writable::release).send(head, -1);
            assertTrue(closed.await(TestTimeouts.SECONDS, TimeUnit.SECONDS));
            int[] parts = {0};
            call.with(to -> {
                for (; to.isWritable(); parts[0]++) {
                    to.sendBody(RecordedCall.buffer("x"));
                }
                writable.drainPermits();
            });
            open.countDown();
            assertEquals(64, parts[0]);
            assertTrue(writable.tryAcquire(TestTimeouts.SECONDS, TimeUnit.SECONDS));
            call.with(OriginCall::cancel);
        }
    }

    @Test
    void uploadHasBackpressure() {
        RecordedCall call =
                rig.send(group(true, Http2.ON), OriginRig.request("POST", "/paused"), -1);
        OriginRig.await("the request", () -> origin.handler.heldCount() == 1);
        int[] sent = {0};
        call.with(to -> {
            while (to.isWritable() && sent[0] < MANY) {
                to.sendBody(io.netty.buffer.Unpooled.wrappedBuffer(new byte[16_384]));
                sent[0] += 16_384;
            }
        });
        assertTrue(sent[0] > 0 && sent[0] < 2 << 20, () -> sent[0] + " bytes");
        origin.handler.release();
        boolean[] isWritable = {false};
        OriginRig.await(
                "more demand",
                () -> {
                    call.with(to -> isWritable[0] = to.isWritable());
                    return isWritable[0];
                });
        assertThat(call.sendAll("x").await().text()).as(call::text).endsWith(" " + (sent[0] + 1));
    }

    /** The origin closes connections on which more than 200 requests are cancelled. */
    @Test
    void canceledCallsDoNotEndOthers() {
        // The first call is held for the whole test, however long that takes.
        OriginGroup group = group(true, Http2.ON, Duration.ofHours(1));
        RecordedCall held = rig.send(group, OriginRig.get("/held"));
        for (int round = 1; round <= 10; round++) {
            int cancelled = 40 * round;
            List<RecordedCall> calls =
                    Stream.generate(() -> rig.send(group, OriginRig.get("/begun")))
                            .limit(40)
                            .toList();
            OriginRig.await("responses", () -> calls.stream().allMatch(c -> c.status() == 200));
            calls.forEach(call -> call.with(OriginCall::cancel));
            OriginRig.await("the resets", () -> origin.handler.broken.get() == cancelled);
        }
        origin.handler.release();
        assertEquals("released", held.await().text());
    }
}
