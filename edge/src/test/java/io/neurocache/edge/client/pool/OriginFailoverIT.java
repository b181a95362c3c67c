package io.neurocache.edge.client.pool;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.S3Access;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests which address in an origin group receives a request. */
class OriginFailoverIT {
    private static final RequestHead GET = OriginRig.get("/");
    private static final RequestHead GET_FILE = OriginRig.get("/a%20b?v=1");
    private static final RequestHead POST = OriginRig.request("POST", "/");

    private final OriginRig rig = OriginRig.usual();

    @AfterEach
    void releasesAllBuffers() {
        rig.close();
    }

    @Test
    void usesTheFirstAddressWhileItResponds() {
        try (FakeOrigin first = FakeOrigin.start(FakeOrigin.ok("first"));
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup group = OriginRig.group(first.address(), second.address());
            for (int i = 0; i < 3; i++) {
                assertEquals("first", rig.send(group, GET).await().text());
            }
            assertEquals(0, second.connections());
        }
    }

    @Test
    void triesTheNextAddressIfOneRefusesTheConnection() {
        try (FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup group = OriginRig.group(refusing(1), second.address());
            RecordedCall post = rig.send(group, POST, 4).sendAll("body").await();
            assertEquals("second", post.text());
            assertEquals("body", second.requests().getFirst().text());
        }
    }

    @Test
    void triesEachAddressOnce() {
        OriginAddress first = refusing(1);
        OriginAddress last = refusing(2);
        RecordedCall call = rig.send(OriginRig.group(first, last), GET).await();
        assertEquals(Kind.UNREACHABLE, call.kind());
        assertEquals(last.hostAndPort(), call.failure().origin());
        assertEquals(1, rig.pool().stats(first).calls(OriginStats.Result.CONNECT));
        assertEquals(1, rig.pool().stats(last).calls(OriginStats.Result.CONNECT));
    }

    @Test
    @Tag("long")
    void retriesAnIdempotentRequestAfterACloseOrTimeout() {
        for (FakeOrigin.Script bad : List.<FakeOrigin.Script>of(Conversation::next, this::silent)) {
            try (FakeOrigin first = FakeOrigin.start(bad);
                    FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
                OriginGroup group = OriginRig.withShortTimeouts(first.address(), second.address());
                assertEquals("second", rig.send(group, GET).await().text());
            }
        }
    }

    @Test
    void retriesAPutOrDeleteWithoutABodyOnTheNextAddress() {
        for (String method : List.of("PUT", "DELETE")) {
            try (FakeOrigin first = FakeOrigin.start(Conversation::next);
                    FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
                OriginGroup group = OriginRig.group(first.address(), second.address());
                assertEquals(
                        "second", rig.send(group, OriginRig.request(method, "/")).await().text());
                assertEquals(method, first.requests().getFirst().method());
            }
        }
    }

    @Test
    void doesNotRetryOtherRequests() {
        try (FakeOrigin first = FakeOrigin.start(Conversation::next);
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup group = OriginRig.group(first.address(), second.address());
            assertEquals(Kind.CLOSED, rig.send(group, POST).await().kind());
            RequestHead put = OriginRig.request("PUT", "/");
            OriginGroup again = OriginRig.group(first.address(), second.address());
            rig.server(again, first.address()).backoff.succeeded();
            RecordedCall sent = rig.send(again, put, 4).sendAll("body").await();
            assertEquals(Kind.CLOSED, sent.kind());
            assertEquals(0, second.connections());
        }
    }

    @Test
    void doesNotRetryAfterTheStartOfTheResponse() {
        String half = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf";
        try (FakeOrigin first = FakeOrigin.start(FakeOrigin.once(half));
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup group = OriginRig.group(first.address(), second.address());
            assertEquals(Kind.TRUNCATED, rig.send(group, GET).await().kind());
            assertEquals(0, second.connections());
        }
    }

    @Test
    void triesAFailedAddressLastForAWhile() {
        Duration penalty = Duration.ofMillis(300);
        OriginOptions options =
                ClientOptions.with(
                        OriginOptions.defaults(),
                        new OriginOptions.Health(
                                penalty,
                                penalty,
                                Duration.ofSeconds(5),
                                penalty,
                                Duration.ofSeconds(5)));
        AtomicBoolean broken = new AtomicBoolean(true);
        FakeOrigin.Script script =
                with -> {
                    if (!broken.get()) {
                        FakeOrigin.ok("first").serve(with);
                    }
                };
        try (OriginRig own = OriginRig.with(options);
                FakeOrigin first = FakeOrigin.start(script);
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup group = OriginRig.group(first.address(), second.address());
            assertEquals("second", own.send(group, GET).await().text());
            broken.set(false);
            int asked = first.connections();
            RecordedCall call = own.send(group, GET).await();
            assertTrue(call.text().equals("second") || first.connections() > asked);
            OriginRig.await(
                    "the first address to be used again",
                    () -> own.send(group, GET).await().text().equals("first"));
        }
    }

    @Test
    void triesAnAddressLastIfItsHealthCheckFails() {
        Duration often = Duration.ofMillis(50);
        Duration minute = Duration.ofMinutes(1);
        OriginOptions options =
                ClientOptions.with(
                        OriginOptions.defaults(),
                        new OriginOptions.Health(often, minute, often, minute, minute));
        AtomicBoolean well = new AtomicBoolean(false);
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                request.target().equals("/ping") && !well.get()
                                        ? "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"
                                        : "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n1"));
        try (OriginRig own = OriginRig.with(options);
                FakeOrigin first = FakeOrigin.start(script);
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("2"))) {
            OriginGroup group =
                    OriginRig.group(
                            List.of(first.address(), second.address()), minute, minute, "/ping");
            OriginRig.await(
                    "the second address to be used",
                    () -> own.send(group, GET).await().text().equals("2"));
            well.set(true);
            OriginRig.await(
                    "the first address to be used",
                    () -> own.send(group, GET).await().text().equals("1"));
            assertEquals(
                    Set.of("NeuroCache health check"),
                    first.requests().stream()
                            .filter(r -> r.target().equals("/ping"))
                            .map(r -> r.field("User-Agent"))
                            .collect(Collectors.toSet()));
        }
    }

    /** Without clients, nothing else would show that the origin is back. */
    @Test
    void detectsRecoveryWithoutClientTraffic() {
        Duration often = Duration.ofMillis(50);
        Duration minute = Duration.ofMinutes(1);
        OriginOptions options =
                ClientOptions.with(
                        OriginOptions.defaults(),
                        new OriginOptions.Health(often, minute, often, often, minute));
        AtomicBoolean isUp = new AtomicBoolean(false);
        FakeOrigin.Script script =
                with -> {
                    if (isUp.get()) {
                        FakeOrigin.always("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n")
                                .serve(with);
                    }
                };
        try (OriginRig own = OriginRig.with(options);
                FakeOrigin origin = FakeOrigin.start(script)) {
            own.pool().configure(List.of(OriginRig.group(origin.address())));
            OriginStats stats = own.pool().stats(origin.address());
            assertEquals(Kind.CLOSED, own.get(origin.address(), "/a").kind());
            assertTrue(stats.outage() != null);
            int connections = origin.connections();
            OriginRig.await("a few probes", () -> origin.connections() > connections + 2);
            assertTrue(stats.outage() != null, "it still fails");
            isUp.set(true);
            OriginRig.await("the end of the outage", () -> stats.outage() == null);
            assertEquals("HEAD", origin.requests().getLast().method());
            assertEquals(1, stats.calls(), "probes do not count");
        }
    }

    @Test
    @Tag("long")
    void detectsAHungOriginEvenIfNoRequestTimesOut() {
        try (FakeOrigin origin = FakeOrigin.start(this::silent)) {
            OriginServer server = cancelARequest(origin);

            checkUntil(
                    "the outage",
                    server,
                    () -> rig.pool().stats(origin.address()).outage() != null);

            assertTrue(server.isDown());
            long afterBackoffNanos = rig.loop().ticker().nanoTime() + TimeUnit.HOURS.toNanos(1);
            OriginRig.await(
                    "the server to be tried last", () -> server.rank(afterBackoffNanos) > 0);
        }
    }

    @Test
    @Tag("long")
    void canceledRequestCausesNoOutageIfTheOriginDropsHealthChecks() {
        FakeOrigin.Script script =
                with -> {
                    Conversation.Request request = with.next();
                    if (request != null && request.method().equals("GET")) {
                        with.awaitEnd();
                    }
                };
        try (FakeOrigin origin = FakeOrigin.start(script)) {
            OriginServer server = cancelARequest(origin);

            checkUntil("the health check", server, () -> origin.requests().size() > 1);
            OriginRig.await("the end of the health check", () -> server.active.get() == 0);

            assertThat(server.outage()).isNull();
        }
    }

    /** Cancels a request that has reached the origin, and returns the origin's server. */
    private OriginServer cancelARequest(FakeOrigin origin) {
        OriginGroup group =
                OriginRig.group(
                        List.of(origin.address()), TestTimeouts.NEVER, Duration.ofSeconds(1), "");
        RecordedCall call = rig.send(group, GET);
        call.with(OriginCall::waitForClient);
        OriginRig.await("the request", () -> !origin.requests().isEmpty());
        call.with(OriginCall::cancel);
        return rig.server(group, origin.address());
    }

    /** Runs the periodic health checks until a condition holds. */
    private void checkUntil(String what, OriginServer server, BooleanSupplier condition) {
        OriginRig.await(
                what,
                () -> {
                    rig.loop()
                            .submit(() -> rig.pool().maintain(rig.loop(), server.origin))
                            .syncUninterruptibly();
                    return condition.getAsBoolean();
                });
    }

    private static OriginGroup group(OriginRules rules, OriginAddress... addresses) {
        Duration minute = Duration.ofMinutes(1);
        return new OriginGroup(List.of(addresses), minute, minute, "", rules, OriginSite.NONE);
    }

    @Test
    void aFullAddressIsSkipped() {
        OriginRules one =
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        1,
                        Duration.ofMinutes(1),
                        null,
                        StaticSite.OFF,
                        OriginRules.Http2.AUTO,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        var mayRespond = new CountDownLatch(1);
        FakeOrigin.Script slow =
                FakeOrigin.each((_, with) -> {
                    with.await(mayRespond);
                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nfirst");
                });
        try (FakeOrigin first = FakeOrigin.start(slow);
                FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginGroup both = group(one, first.address(), second.address());
            RecordedCall busy = rig.send(both, GET);
            OriginRig.await("the first request", () -> !first.requests().isEmpty());
            assertEquals("second", rig.send(both, GET).await().text());

            // A canceled request keeps its slot until the origin has responded to it.
            busy.with(OriginCall::cancel);
            RecordedCall queued = rig.send(group(one, first.address()), GET);
            assertEquals("second", rig.send(both, GET).await().text());
            assertEquals(1, first.requests().size());
            mayRespond.countDown();
            assertEquals("first", queued.await().text());
        }
    }

    @Test
    void prependsTheOriginBasePath() {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            OriginAddress base =
                    new OriginAddress(false, "127.0.0.1", origin.address().port(), "/base");
            assertEquals("x", rig.get(base, "/a?b").text());
            assertEquals("/base/a?b", origin.requests().getFirst().target());
        }
    }

    @Test
    void requestsToAPrivateBucketAreSigned() {
        S3Access access = new S3Access("eu-central-1", "id", "secret", "token");
        OriginRules rules =
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        0,
                        Duration.ofMinutes(1),
                        access,
                        StaticSite.OFF,
                        OriginRules.Http2.AUTO,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            OriginAddress bucket =
                    new OriginAddress(false, "127.0.0.1", origin.address().port(), "/bucket");
            assertEquals("x", rig.send(group(rules, bucket), GET_FILE).await().text());
            Conversation.Request request = origin.requests().getFirst();
            assertEquals("/bucket/a%20b", request.target());
            assertEquals(bucket.authority(), request.field("Host"));
            assertEquals("token", request.field("x-amz-security-token"));
            assertThat(String.valueOf(request.field("Authorization")))
                    .startsWith("AWS4-HMAC-SHA256 Credential=id/");
        }
    }

    @Test
    void unresolvedNamesAreUnreachable() {
        OriginAddress unknown = new OriginAddress(false, "nobody.invalid", 80, "");
        rig.pool().names().store("nobody.invalid", new HostResolver.Unknown("no such name"));
        RecordedCall call = rig.send(OriginRig.group(unknown), GET).await();
        assertEquals(Kind.UNREACHABLE, call.kind());
        assertEquals("no such name", call.failure().detail());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs more than one loopback address")
    void triesTheAddressesOfANameUntilOneAccepts() {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            var refuses = InetAddress.ofLiteral("127.0.0.77");
            var accepts = InetAddress.ofLiteral("127.0.0.1");
            HostResolver hostResolver = rig.pool().names();
            hostResolver.store("two.example", new HostResolver.Known(List.of(refuses, accepts)));
            assertEquals("x", rig.get(origin.address("two.example"), "/").text());
        }
    }

    private void silent(Conversation with) throws IOException {
        with.next();
        with.awaitEnd();
    }

    /**
     * Returns an address that refuses connections, provided that its port is outside the ephemeral
     * range.
     */
    private static OriginAddress refusing(int port) {
        return new OriginAddress(false, "127.0.0.1", port, "");
    }

    /**
     * A normal close would leave the local port in TIME_WAIT, so one client could exhaust all
     * ports.
     */
    @Test
    void resetsAConnectionThatCannotBeReused() throws Exception {
        CompletableFuture<String> end = new CompletableFuture<>();
        FakeOrigin.Script script =
                with -> {
                    FakeOrigin.once("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n").serve(with);
                    try {
                        end.complete("read " + with.socket().getInputStream().read());
                    } catch (SocketException _) {
                        end.complete("reset");
                    }
                };
        try (OriginRig own = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.start(script)) {
            RecordedCall call =
                    own.send(OriginRig.group(origin.address()), OriginRig.request("POST", "/"), 1);
            assertEquals(404, call.sendAll("x").await().status());
            assertEquals("reset", end.get(TestTimeouts.SECONDS, TimeUnit.SECONDS));
        }
    }

    /**
     * A new socket often gets the descriptor of a closed one, for which epoll has reported a
     * hang-up.
     */
    @RepeatedTest(5)
    void newConnectionGetsNoStaleEvents() throws Exception {
        BlockingQueue<Socket> held = new LinkedBlockingQueue<>();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.target().equals("/held")) {
                        held.add(with.socket());
                    } else {
                        with.send("HTTP/1.1 204 OK\r\n\r\n");
                    }
                });
        Duration minute = Duration.ofMinutes(1);
        var two = new OriginOptions.Pooling(2, 2, 2, minute, minute, minute);
        try (OriginRig own = OriginRig.with(ClientOptions.with(OriginOptions.defaults(), two));
                FakeOrigin origin = FakeOrigin.start(script)) {
            OriginGroup group = OriginRig.group(origin.address());
            RecordedCall loser = own.send(group, OriginRig.get("/held"));
            Socket ofLoser = held.take();
            RecordedCall winner =
                    own.call(group)
                            .onHead(() -> loser.call().cancel())
                            .send(OriginRig.get("/held"), 0);
            Socket ofWinner = held.take();
            RecordedCall waiting = own.send(group, OriginRig.request("POST", "/next"));

            // Run this on the event loop, so that a single epoll call reports both events.
            own.loop()
                    .submit(() -> {
                        ofWinner.getOutputStream()
                                .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
                        ofLoser.shutdownOutput();
                        return ofLoser;
                    })
                    .sync();

            assertEquals(204, waiting.await().status(), waiting::toString);
            winner.with(OriginCall::cancel);
        }
    }

    @Test
    void callsFailWhileNoSocketCanBeCreated() throws Exception {
        BlockingQueue<Socket> held = new LinkedBlockingQueue<>();
        Duration minute = Duration.ofMinutes(1);
        var one = new OriginOptions.Pooling(1, 1, 3, minute, minute, minute);
        try (OriginRig own = OriginRig.with(ClientOptions.with(OriginOptions.defaults(), one), 2);
                FakeOrigin origin =
                        FakeOrigin.start(FakeOrigin.each((_, with) -> held.add(with.socket())))) {
            OriginGroup group = OriginRig.group(OriginSite.NONE, "", origin.address());
            RecordedCall first = own.send(group, GET);
            held.take();
            List<RecordedCall> waiting =
                    Stream.generate(() -> own.send(group, GET)).limit(one.maxWaiting()).toList();

            own.setHasDescriptors(false);
            first.with(OriginCall::cancel);

            for (RecordedCall call : waiting) {
                assertEquals(Kind.OVERLOADED, call.await().kind());
                assertEquals("Too many open files", call.failure().detail());
            }
            own.setHasDescriptors(true);
            RecordedCall next = own.send(group, GET);
            held.take().getOutputStream().write("HTTP/1.1 204 OK\r\n\r\n".getBytes(US_ASCII));
            assertEquals(204, next.await().status());
        }
    }

    /**
     * A failure starts the next waiting call, so reporting failures synchronously would cause
     * recursion.
     */
    @Test
    void aCachedLookupFailureIsReportedInALaterTask() throws Exception {
        var address = new OriginAddress(false, "nobody.invalid", 80, "");
        var resources =
                new TcpConnector.Resources(
                        NioSocketChannel::new,
                        new OriginTls(List.of()),
                        new Semaphore(0),
                        rig.pool()::load);
        var tcp =
                new TcpConnector(resources, address, List.of(), TlsSettings.DEFAULT, false, false);
        var context =
                new ConnectionContext(
                        rig.loop(),
                        tcp.address(),
                        OriginOptions.Pooling.defaults(),
                        1,
                        rig.pool().names(),
                        new SocketQuota(new Semaphore(1)));
        var owner = new ConnectionPool(context, tcp, new PoolCounters(), _ -> {});
        var detail = new CompletableFuture<String>();
        var attempt =
                new ConnectAttempt(owner, context, null, TimeUnit.HOURS.toNanos(1)) {
                    @Override
                    void resolve(Consumer<HostResolver.Result> callback) {
                        callback.accept(new HostResolver.Unknown("no such name"));
                    }

                    @Override
                    ChannelFuture open(InetSocketAddress target, long shareNanos) {
                        throw new AssertionError(target);
                    }

                    @Override
                    void handshake(Channel opened) {
                        throw new AssertionError(opened);
                    }

                    @Override
                    void failed(FailedAttempt failure) {
                        detail.complete(failure.detail());
                    }
                };

        rig.loop()
                .submit(() -> {
                    attempt.start();
                    assertFalse(detail.isDone(), "it failed within start");
                })
                .sync();

        assertEquals("no such name", detail.get(TestTimeouts.SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void allOriginsShareALimitOnSockets() throws Exception {
        BlockingQueue<Socket> held = new LinkedBlockingQueue<>();
        try (OriginRig own = OriginRig.with(OriginOptions.defaults(), 1);
                FakeOrigin slow =
                        FakeOrigin.start(FakeOrigin.each((_, with) -> held.add(with.socket())));
                FakeOrigin other = FakeOrigin.start(FakeOrigin.ok("other"))) {
            RecordedCall first = own.send(OriginRig.group(slow.address()), GET);
            held.take();
            assertEquals(Kind.OVERLOADED, own.get(other.address(), "/").kind());
            assertEquals(0, other.connections());

            first.with(OriginCall::cancel);

            assertEquals("other", own.get(other.address(), "/").text());
        }
    }

    @Test
    void aSlowOriginLeavesSocketsToOthers() throws Exception {
        BlockingQueue<Socket> held = new LinkedBlockingQueue<>();
        try (OriginRig own = OriginRig.with(OriginOptions.defaults(), 9);
                FakeOrigin slow =
                        FakeOrigin.start(FakeOrigin.each((_, with) -> held.add(with.socket())));
                FakeOrigin other = FakeOrigin.start(FakeOrigin.ok("other"))) {
            OriginGroup group = OriginRig.group(OriginSite.NONE, "", slow.address());
            for (int i = 0; i < 8; i++) {
                own.send(group, GET);
                held.take();
            }

            assertEquals(Kind.OVERLOADED, own.send(group, GET).await().kind());
            assertEquals("other", own.get(other.address(), "/").text());
        }
    }
}
