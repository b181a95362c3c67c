package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests origins that are slow, silent or unreachable. */
@Tag("long")
class OutageTest {
    private static final String HEAD =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=1\r\nAge: 9\r\nETag: \"e\"\r\n";

    private static final Duration UNTIL_CHECKED = Duration.ofSeconds(6);

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"/dropped", "/slow"})
    void oneFailureDoesNotServeStaleToOthers(String path) throws Exception {
        AtomicInteger version = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    switch (request.target()) {
                        case "/dropped" -> with.reset();
                        case "/slow" -> with.awaitEnd();
                        default -> with.send(HEAD + "Content-Length: 1\r\n\r\n" + version.get());
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Call failing = rig.begin(path);
            rig.pass(Duration.ofSeconds(1));
            assertEquals("0", body(rig, "/a"));
            version.set(1);
            assertThat(failing.get().statusCode()).isGreaterThanOrEqualTo(502);
            assertEquals(502, rig.get("/dropped").statusCode());
            assertEquals("1", body(rig, "/a"));
        }
    }

    @Test
    void staleResponsesAreServedImmediatelyDuringAnOutage() throws Exception {
        CountDownLatch back = new CountDownLatch(1);
        AtomicInteger revalidations = new AtomicInteger();
        FakeOrigin.Script script =
                with -> {
                    var request = with.next();
                    if (request == null) {
                        return;
                    }
                    // A response to a health check would end the outage.
                    if (request.target().equals("/gone") || request.method().equals("HEAD")) {
                        with.reset();
                    } else if (request.field("If-None-Match") == null) {
                        with.send(HEAD + "Content-Length: 3\r\n\r\nold");
                    } else {
                        revalidations.incrementAndGet();
                        with.await(back);
                        with.send(HEAD + "Content-Length: 3\r\n\r\nnew");
                    }
                };
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.get("/a");
            rig.get("/b");
            assertEquals(502, rig.get("/gone").statusCode());
            rig.pass(UNTIL_CHECKED);
            // The origin does not respond, but clients are served without waiting for it.
            Instant before = rig.now();
            assertEquals("old", body(rig, "/a"));
            assertEquals("old", body(rig, "/b"));
            assertEquals(before, rig.now());
            rig.passUntil(
                    () -> body(rig, "/a").equals("old") && revalidations.get() > 0,
                    () -> "requests: " + origin.requests().size());
            back.countDown();
            rig.passUntil(
                    () -> body(rig, "/a").equals("new"), () -> "no request checks the origin");
        }
    }

    @Test
    void nothingIsPrefetchedFromAFailingOrigin() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.reset()));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals(502, rig.get("/a").statusCode());
            rig.pass(UNTIL_CHECKED);
            int requests = origin.requests().size();
            rig.edge().prefetch(List.of("b", "c"));
            rig.settle();
            assertEquals(2, rig.edge().counters().prefetchesDropped.sum());
            assertEquals(requests, origin.requests().size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedPrefetchDoesNotFailVisitors(boolean isDropped) throws Exception {
        CountDownLatch joined = new CountDownLatch(1);
        FakeOrigin.Script filter =
                FakeOrigin.each((request, with) -> {
                    if (request.field("Sec-Purpose") == null) {
                        with.send("HTTP/1.1 204 No Content\r\n\r\n");
                    } else {
                        with.await(joined);
                        with.reset();
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(filter);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.edge().prefetch(List.of("a"));
            rig.settle();
            Call visitor = rig.begin("/cache/a");
            rig.settle();
            assertEquals(1, origin.requests().size());
            if (isDropped) {
                joined.countDown();
            }
            rig.pass(Duration.ofSeconds(1));
            assertTrue(visitor.isDone());
            assertEquals(204, visitor.get().statusCode());
            joined.countDown();
            rig.settle();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {700, 3_000})
    void visitorsCollapseAfterPeerPrefetches(int millis) throws Exception {
        FakeOrigin.Script slow =
                FakeOrigin.each((request, with) -> {
                    with.pause(Duration.ofMillis(millis));
                    String status =
                            request.field("Sec-Purpose") == null ? "200 OK" : "403 Forbidden";
                    with.send(
                            FakeOrigin.lines(
                                    "HTTP/1.1 " + status,
                                    "Cache-Control: max-age=60",
                                    "Content-Length: 0",
                                    "",
                                    ""));
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(slow);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            long route = rig.edge().routes().all().getFirst().route().identity();
            String[] peer = rig.expectPeer(route).split(": ", 2);
            String own = peer[1] + ", " + new OwnRequest(Purpose.PREFETCH, List.of()).toPeer();
            List<Call> calls = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                calls.add(
                        i < 4
                                ? rig.begin(
                                        "GET", "/a", "", peer[0], own, "Sec-Purpose", "prefetch")
                                : rig.begin("/a"));
                rig.settle();
            }
            for (Call visitor : calls.subList(4, 24)) {
                assertEquals(200, visitor.get().statusCode());
            }
            rig.passUntil(() -> calls.stream().allMatch(Call::isDone), () -> "peers still wait");
            assertEquals(
                    1,
                    origin.requests().stream()
                            .filter(each -> each.field("Sec-Purpose") == null)
                            .count());
        }
    }

    @Test
    void visitorsLeaveAStalledPrefetchWithoutUsingRetries() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((_, with) -> {
                    String head =
                            FakeOrigin.lines(
                                    "HTTP/1.1 200 OK",
                                    "Cache-Control: max-age=60",
                                    "Content-Length: 2",
                                    "",
                                    "o");
                    switch (requests.incrementAndGet()) {
                        case 1 -> {
                            with.send(head);
                            with.awaitEnd();
                        }
                        case 2 -> {
                            with.pause(Duration.ofMillis(100));
                            with.reset();
                        }
                        default -> with.send(head + "k");
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.edge().prefetch(List.of("a"));
            rig.settle();
            List<Call> visitors = List.of(rig.begin("/cache/a"), rig.begin("/cache/a"));
            rig.pass(Duration.ofSeconds(2));
            assertTrue(visitors.stream().allMatch(Call::isDone));
            assertEquals(502, visitors.getFirst().get().statusCode());
            assertEquals("ok", visitors.getLast().get().body());
        }
    }

    @Test
    void longPrefetchSurvivesADisconnectAndStillCollapses() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    int pauseMillis = request.field("Sec-Purpose") == null ? 10 : 10_000;
                    with.send(
                            FakeOrigin.lines(
                                    "HTTP/1.1 200 OK",
                                    "Cache-Control: max-age=600",
                                    "Content-Length: 20",
                                    "",
                                    ""));
                    for (int i = 0; i < 20; i++) {
                        with.send("x");
                        with.pause(Duration.ofMillis(pauseMillis));
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.edge().prefetch(List.of("a"));
            rig.settle();
            Call leaving = rig.begin("/cache/a");
            rig.pass(Duration.ofMillis(200));
            leaving.disconnect();
            rig.pass(Duration.ofSeconds(85));
            assertEquals(1, rig.edge().activeFills());

            List<Call> visitors = Stream.generate(() -> rig.begin("/cache/a")).limit(10).toList();
            for (Call visitor : visitors) {
                assertEquals(20, visitor.get().body().length());
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void backgroundRevalidationDoesNotWaitForAPrefetch() throws Exception {
        AtomicInteger versions = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.field("Sec-Purpose") != null) {
                        with.awaitEnd();
                        return;
                    }
                    with.send(
                            FakeOrigin.lines(
                                    "HTTP/1.1 200 OK",
                                    "Cache-Control: max-age=1, stale-while-revalidate=600",
                                    "Content-Length: 1",
                                    "",
                                    "" + versions.incrementAndGet()));
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals("1", rig.get("/cache/a").body());
            rig.pass(Duration.ofSeconds(2));
            rig.edge().prefetch(List.of("a"));
            rig.settle();
            assertEquals(2, origin.requests().size());
            assertEquals("1", rig.get("/cache/a").body());
            rig.settle();
            assertEquals("2", rig.get("/cache/a").body());
        }
    }

    @Test
    void prefetchesDoNotUseUpTheLimitOfAnotherRoute() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.field("Sec-Purpose") == null) {
                        with.send("HTTP/1.1 204 No Content\r\n\r\n");
                    } else {
                        with.awaitEnd();
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            List<OriginAddress> origins = List.of(origin.address());
            Routes routes =
                    new Routes(
                            List.of(
                                    Rules.of(Glob.of("api/**"), origins)
                                            .with(RouteKey.MAX_REQUESTS, 1),
                                    Rules.of(Glob.of("**"), origins)));
            try (VirtualEdge rig = VirtualEdge.start(folder, routes)) {
                rig.edge().prefetch(List.of("a", "b"));
                rig.settle();
                assertEquals(2, origin.requests().size());
                assertEquals(204, rig.get("/cache/api/x").statusCode());
                rig.passUntil(() -> rig.edge().activeFills() == 0, () -> "still running");
            }
        }
    }

    @Test
    void aPrefetchThatTimesOutStopsTheOthers() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.awaitEnd()));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            // The default timeout coincides with a round of health checks, and either may run
            // first.
            var rule =
                    Rules.of(Glob.of("**"), List.of(origin.address()))
                            .with(RouteKey.RESPONSE_TIMEOUT, Duration.ofSeconds(31));
            rig.edge().activate(new Routes(List.of(rule)));
            rig.edge().prefetch(List.of("a"));
            rig.settle();
            rig.passUntil(() -> rig.edge().activeFills() == 0, () -> "still running");
            rig.edge().prefetch(List.of("b"));
            rig.settle();
            // The second request checks whether the silent origin is hung.
            assertEquals(
                    List.of("GET", "HEAD"),
                    origin.requests().stream().map(request -> request.method()).toList());
        }
    }

    private static String body(VirtualEdge rig, String path) {
        try {
            return rig.get(path).body();
        } catch (Exception failed) {
            throw new AssertionError("a stale object was to be served", failed);
        }
    }

    @Test
    void aSlowSiteLeavesSlotsForOthers() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        FakeOrigin.Script waits =
                FakeOrigin.each((request, with) -> {
                    with.await(done);
                    with.send("HTTP/1.1 204 No Content\r\n\r\n");
                });
        try (FakeOrigin slow = FakeOrigin.inMemory(waits);
                FakeOrigin quick = FakeOrigin.inMemory(FakeOrigin.ok("quick"));
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(
                                                Rules.of(
                                                        Glob.of("slow/**"),
                                                        List.of(slow.address())),
                                                Rules.of(Glob.of("**"), List.of(quick.address())))),
                                new Limits(Map.of(Limit.MAX_FILLS, 20L)),
                                EdgeRig.SLAB_BYTES)) {
            List<Call> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                answers.add(rig.begin("/slow/" + i));
            }
            assertEquals(30, slow.requests().size());
            for (int i = 0; i < 10; i++) {
                assertEquals("quick", rig.get("/quick/" + i).body());
            }
            done.countDown();
            for (Call answer : answers) {
                assertEquals(204, answer.get().statusCode());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, Accept, false",
        "302, Accept, false",
        "304, Accept, false",
        "403, Accept, false",
        "404, Accept, false",
        "429, Accept, true",
        "500, Accept, true",
        "200, Cookie, true",
        "403, Sec-Purpose, false",
        "401, Authorization, true"
    })
    void newlyRestrictedPageIsNotServedStale(int status, String field, boolean isKept)
            throws Exception {
        String old =
                HEAD + "Cache-Control: stale-while-revalidate=600\r\nContent-Length: 3\r\n\r\nold";
        String withdrawn =
                "HTTP/1.1 %d X\r\nCache-Control: private\r\nETag: \"e\"\r\nContent-Length: 0\r\n\r\n"
                        .formatted(status);
        AtomicInteger requests = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each(
                        (_, with) -> with.send(requests.getAndIncrement() == 0 ? old : withdrawn));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.get("/a");
            rig.get("/a", field, "a=b");
            rig.settle();

            assertEquals(
                    isKept ? 200 : 504,
                    rig.get("/a", "Cache-Control", "only-if-cached").statusCode());
        }
    }

    @Test
    void rejectedClientDoesNotEvictAFreshPage() throws Exception {
        String file = "HTTP/1.1 200 OK\r\nLast-Modified: Sat, 01 Jan 2000 00:00:00 GMT\r\n";
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                (request.field("Referer") == null ? file : "HTTP/1.1 403 X\r\n")
                                        + "Content-Length: 1\r\n\r\nx"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.visitTwice("/a");
            String[] rejected = {"Cache-Control", "no-cache", "Referer", "https://other.example/"};
            assertEquals(200, rig.get("/a", rejected).statusCode());
            assertEquals(3, origin.requests().size(), "the node validates with its own request");

            assertEquals(200, rig.get("/a", "Cache-Control", "only-if-cached").statusCode());
        }
    }

    @Test
    void disablingTheRouteCacheStopsHits() throws Exception {
        String page = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 1\r\n\r\nx";
        try (FakeOrigin origin =
                FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.send(page)))) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(rule)))) {
                rig.get("/cache/a");
                rig.send("PUT", "/cache/upload", "mine");
                rig.edge().activate(new Routes(List.of(rule.with(RouteKey.CACHE, false))));
                rig.get("/cache/a");

                assertEquals(2, origin.requests().size());
                assertEquals("mine", body(rig, "/cache/upload"));
            }
        }
    }
}
