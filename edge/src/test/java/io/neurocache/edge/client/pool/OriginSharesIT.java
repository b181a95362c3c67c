package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.FakeOrigin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how clients share the connections to an origin. */
@Tag("long")
class OriginSharesIT {
    private static final int CONNECTIONS = 16;
    private static final int QUEUE = 32;

    private final Semaphore finish = new Semaphore(0);
    private final AtomicInteger arrived = new AtomicInteger();
    private final List<RecordedCall> calls = new ArrayList<>();

    /** Responds at once, except to /work, /download and /upload, which never end by themselves. */
    private final FakeOrigin origin =
            FakeOrigin.start(with -> {
                for (var head = with.nextHead(); head != null; head = with.nextHead()) {
                    arrived.incrementAndGet();
                    with.readBody(head);
                    if (head.target().equals("/download")) {
                        with.send("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n");
                        with.awaitEnd();
                    } else if (head.target().equals("/work")) {
                        finish.acquire();
                    }
                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                }
            });

    private final Duration minute = Duration.ofMinutes(1);
    private final OriginRig rig =
            OriginRig.with(
                    ClientOptions.with(
                            OriginOptions.defaults(),
                            new OriginOptions.Pooling(
                                    CONNECTIONS, CONNECTIONS, QUEUE, minute, minute, minute)));
    private OriginGroup group = OriginRig.group(origin.address());

    @AfterEach
    void close() {
        finish.release(10_000);
        calls.forEach(call -> call.with(OriginCall::cancel));
        OriginRig.await("nothing is held", () -> rig.counters().holding.sum() == 0);
        rig.close();
        origin.close();
    }

    private RecordedCall send(Object client, String target) {
        RecordedCall call = rig.call(group).from(client);
        calls.add(call);
        return target.equals("/upload")
                ? call.send(OriginRig.request("POST", target), 1000)
                : call.send(OriginRig.get(target), 0);
    }

    private void awaitArrived(int count) {
        OriginRig.await(count + " requests", () -> arrived.get() >= count);
    }

    private long overloaded() {
        return rig.pool().stats(origin.address()).calls(OriginStats.Result.OVERLOADED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/upload", "/download", "/work"})
    void shedsOneCallOfAGreedyClientForAVisitor(String target) {
        for (int i = 0; i < CONNECTIONS; i++) {
            send("greedy", target);
        }
        awaitArrived(CONNECTIONS);
        for (int i = 0; i < QUEUE; i++) {
            send("greedy", target);
        }

        assertEquals("ok", send("visitor", "/page").await().text());
        // The greedy client loses one queued call, and possibly a running call too.
        assertTrue(overloaded() >= 1 && overloaded() <= 2, "failed: " + overloaded());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/upload", "/download"})
    void slowClientsNeitherFailNorBlockAVisitor(String target) {
        for (int i = 0; i < CONNECTIONS + QUEUE / 2; i++) {
            send(i, target);
        }
        assertEquals("ok", send("visitor", "/page").await().text());
        assertEquals(0, overloaded());
    }

    @Test
    void queuesVisitorsForABusyOrigin() {
        for (int i = 0; i < CONNECTIONS + QUEUE; i++) {
            send(i / 4, "/work");
        }
        awaitArrived(CONNECTIONS);
        // Wait beyond the grace period during which a call cannot lose its slot.
        var _ = rig.loop().schedule(() -> finish.release(10_000), 1500, TimeUnit.MILLISECONDS);

        calls.forEach(call -> assertEquals("ok", call.await().text()));
        assertEquals(CONNECTIONS, origin.connections());
    }

    @Test
    void doesNotRetryASlowRequestOnAResponsiveOrigin() {
        try (FakeOrigin second = FakeOrigin.start(FakeOrigin.ok("second"))) {
            OriginRules rules =
                    new OriginRules(
                            OriginRules.Balance.FIRST,
                            List.of(),
                            0,
                            minute,
                            null,
                            StaticSite.OFF,
                            OriginRules.Http2.OFF,
                            FetchCost.DEFAULT,
                            /* showsMaintenance= */ false);
            Duration timeout = Duration.ofMillis(300);
            group =
                    new OriginGroup(
                            List.of(origin.address(), second.address()),
                            minute,
                            timeout,
                            "",
                            rules,
                            OriginSite.NONE);
            rig.server(group, origin.address()).responded(System.nanoTime() + minute.toNanos());
            // Both steps are queued at once, so that the timeout cannot expire between them.
            RecordedCall report =
                    rig.loop()
                            .submit(() -> send("visitor", "/work").with(OriginCall::waitForClient))
                            .syncUninterruptibly()
                            .getNow();
            var _ =
                    rig.loop()
                            .schedule(
                                    () -> finish.release(),
                                    4 * timeout.toMillis(),
                                    TimeUnit.MILLISECONDS);

            assertEquals("ok", report.await().text());
            assertEquals(0, second.connections());
        }
    }

    @Test
    void maxRequestsHoldsAcrossEventLoops() {
        var working = new AtomicInteger();
        var peak = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((_, with) -> {
                    peak.accumulateAndGet(working.incrementAndGet(), Math::max);
                    finish.acquire();
                    working.decrementAndGet();
                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                });
        try (OriginRig wide = OriginRig.withLoops(4);
                FakeOrigin busy = FakeOrigin.start(script)) {
            group = limitedTo(3, busy.address());
            List<RecordedCall> burst = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                burst.add(wide.call(group).from(i % 7).send(OriginRig.get("/"), 0));
            }
            OriginRig.await(
                    "all calls are running or queued",
                    () -> wide.counters().holding.sum() == 200 && working.get() >= 3);
            finish.release(200);

            burst.forEach(call -> assertEquals("ok", call.await().text()));
            assertEquals(3, peak.get());
        }
    }

    private OriginGroup limitedTo(int max, OriginAddress address) {
        OriginRules rules =
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        max,
                        minute,
                        null,
                        StaticSite.OFF,
                        OriginRules.Http2.OFF,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        return new OriginGroup(List.of(address), minute, minute, "", rules, OriginSite.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void excessCancellationsKeepTheirSlots(boolean withholdsItsEnd) {
        useUpCancellations();

        for (int i = 1; i <= CONNECTIONS; i++) {
            RecordedCall call =
                    withholdsItsEnd
                            ? rig.send(group, OriginRig.request("POST", "/work"), 1)
                                    .with(to -> to.sendBody(RecordedCall.buffer("x")))
                            : send("restless", "/work");
            awaitArrived(i);
            call.with(OriginCall::cancel);
        }
        assertEquals(CONNECTIONS, rig.counters().holding.sum());
        finish.release(CONNECTIONS);
        OriginRig.await("the slots are free", () -> rig.counters().holding.sum() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACompleteUploadKeepsItsSlotUntilTheTimeout(boolean isComplete) {
        useUpCancellations();
        group = OriginRig.withShortTimeouts(origin.address());
        RecordedCall call =
                rig.send(group, OriginRig.request("POST", "/work"), isComplete ? 1 : 2)
                        .with(to -> to.sendBody(RecordedCall.buffer("x")));
        awaitArrived(1);
        AtomicLong held = new AtomicLong();

        call.with(upload -> {
            upload.cancel();
            held.set(rig.counters().holding.sum());
        });

        assertEquals(isComplete ? 1 : 0, held.get());
        OriginRig.await("the slot is free", () -> rig.counters().holding.sum() == 0);
    }

    private void useUpCancellations() {
        AddressLoad load = rig.pool().load(origin.address());
        long later = System.nanoTime() + minute.toNanos();
        int allowed = 0;
        while (load.takeCancellation(later)) {
            allowed++;
        }
        assertEquals(100, allowed);
    }
}
