package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Cluster.PendingNode;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what a node serves with and without a lease. */
class CacheLeaseTest {
    private static final String PATH = "/cache/img/a";
    private static final String BEARER = "Bearer " + EdgeRig.TOKEN;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @TempDir Path folder;

    private VirtualEdge rig(TaggedOrigin origin, Route.WhenPartitioned whenPartitioned)
            throws Exception {
        Rule plain = Rules.of(Glob.of("**"), List.of(origin.origin().address()));
        Rule route = plain.with(RouteKey.WHEN_PARTITIONED, whenPartitioned);
        return VirtualEdge.start(
                folder, new Routes(List.of(route)), edge -> new FakeCluster(edge::apply));
    }

    /** Returns a node that serves nothing without a lease. */
    private VirtualEdge rig(TaggedOrigin origin) throws Exception {
        Rule plain = Rules.of(Glob.of("**"), List.of(origin.origin().address()));
        Rule route = plain.with(RouteKey.STALE_WHEN_PARTITIONED, Duration.ZERO);
        return VirtualEdge.start(
                folder, new Routes(List.of(route)), edge -> new FakeCluster(edge::apply));
    }

    @Test
    void aHitChecksTheLeaseOnce() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            int before = rig.cluster().leaseChecks();
            rig.get(PATH);

            assertEquals(before + 1, rig.cluster().leaseChecks());
        }
    }

    @Test
    void withoutALeaseAnObjectIsFetchedWithoutValidators() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);
            HttpResponse<String> fetched = rig.get(PATH);
            rig.get(PATH);
            rig.cluster().regainLease();
            HttpResponse<String> hit = rig.get(PATH);

            assertEquals("v002", fetched.body(), "the origin would have said 304");
            assertEquals("v003", hit.body());
            assertThat(EdgeRig.status(hit)).contains("hit");
            assertEquals(3, origin.requests());
            assertEquals(2, rig.edge().counters().unleased.sum());
        }
    }

    @Test
    void aLeaseLostBetweenLookupAndResponseIsDetected() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.changes();
            rig.get(PATH);
            rig.cluster().beforeNextLeaseCheck(() -> rig.cluster().loseLease(SECOND));

            assertEquals("v002", rig.get(PATH).body());
        }
    }

    /**
     * The purge completes while the node has no lease, and the next lease carries the purge's log
     * index.
     */
    @ParameterizedTest
    @EnumSource
    void leaseRenewalAfterLookupDoesNotServePurgedObjects(Purge.Target target) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster()
                    .beforeNextLeaseCheck(() -> {
                        rig.cluster()
                                .apply(
                                        switch (target) {
                                            case KEYS -> Purges.key("img/a");
                                            case PREFIX ->
                                                    new Purge(target, List.of("img/"), false);
                                            case TAGS -> new Purge(target, List.of("t"), false);
                                            case ALL -> new Purge(target, List.of(), false);
                                        });
                        rig.cluster().grant();
                    });

            assertEquals("v002", rig.get(PATH).body());
        }
    }

    @Test
    void staleIfErrorRequiresALease() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("CDN-Cache-Control: max-age=60, stale-if-error=60\r\n");
            rig.get(PATH);
            origin.fails();
            rig.cluster().loseLease(SECOND);

            assertEquals(503, rig.get(PATH).statusCode());
        }
    }

    @Test
    void keepsButHidesOriginlessObjectsWithoutALease() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            rig.send("PUT", PATH, "mine");
            rig.cluster().loseLease(SECOND);
            HttpResponse<String> refused = rig.get(PATH);
            assertEquals(503, refused.statusCode());
            assertEquals("1", refused.headers().firstValue("Retry-After").orElse(""));
            assertThat(refused.body()).contains("partitioned from its cluster");
            assertEquals(503, rig.get("/cache/other").statusCode());

            rig.cluster().regainLease();
            assertEquals("mine", rig.get(PATH).body());
        }
    }

    @Test
    void withoutALeaseOnlyIfCachedGetsNothing() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);

            assertEquals(504, rig.get(PATH, "Cache-Control", "only-if-cached").statusCode());
        }
    }

    // ---- when-partitioned.

    @Test
    void aRouteCanFailWhenPartitioned() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.FAIL)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);

            assertEquals(503, rig.get(PATH).statusCode());
            assertEquals("v002", rig.get("/cache/new").body(), "a miss asks the origin");
            assertEquals(2, origin.requests());
        }
    }

    @Test
    void servesHitsForAnHourWithoutALeaseByDefault() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            rig.get(PATH);
            rig.cluster().loseLease(3600 * SECOND - 1);
            HttpResponse<String> served = rig.get(PATH);
            assertTrue(
                    EdgeRig.status(served).matches("NeuroCache; hit; ttl=\\d+; detail=lease-lost"),
                    EdgeRig.status(served));
            assertEquals(1, rig.edge().counters().servedUnleased.sum());
            assertEquals(0, rig.edge().counters().unleased.sum());

            rig.cluster().loseLease(3600 * SECOND);
            assertEquals("v002", rig.get(PATH).body());
        }
    }

    @Test
    void partitionedEdgeKeepsCachingAndCollapsing() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            CountDownLatch goOn = origin.hold();
            rig.cluster().loseLease(SECOND);
            Call first = send(rig);
            Call second = send(rig);
            goOn.countDown();
            assertEquals("v001", first.get().body());
            assertEquals("v001", second.get().body());
            assertEquals("v001", rig.get(PATH).body());
            assertEquals(1, origin.requests());
        }
    }

    @Test
    void anUploadIsNeverServedWithoutALease() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            rig.send("PUT", PATH, "mine");
            rig.cluster().loseLease(SECOND);
            assertEquals(503, rig.get(PATH).statusCode());
        }
    }

    @Test
    void prefetchDoesNotRevalidatePossiblyPurgedObjects() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), true));
            rig.cluster().loseLease(SECOND);
            rig.edge().prefetch(List.of("img/a"));
            rig.passUntil(() -> origin.requests() == 2, () -> "not asked");
            assertNull(origin.origin().requests().get(1).field("If-None-Match"));
        }
    }

    // ---- Replies to publishers.

    @Test
    void aPurgeThatHasNotReachedANodeIsAccepted() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.cluster().cutOff(new PendingNode(7, 0, 3_600_000));
            Instant before = rig.now();
            HttpResponse<String> purge = rig.send("POST", "/purge", "{\"all\":true}");

            assertEquals(202, purge.statusCode());
            String start = "{\"index\":11,\"pending\":[{\"node\":7,\"until\":\"";
            assertThat(purge.body()).startsWith(start);
            Instant until =
                    Instant.parse(purge.body().substring(start.length()).replace("\"}]}\n", ""));
            assertEquals(60, Duration.between(before, until).toMinutes());
            assertEquals(202, rig.send("DELETE", PATH, "").statusCode());
            assertEquals(202, rig.send("PUT", PATH, "mine").statusCode());
            assertEquals(202, rig.send("PURGE", "/page", "").statusCode());
            assertEquals(
                    202, rig.send("GET", "/purge/11", "", "Authorization", BEARER).statusCode());

            rig.cluster().cutOff();
            HttpResponse<String> status = rig.send("GET", "/purge/11", "", "Authorization", BEARER);
            assertEquals(200, status.statusCode());
            assertEquals("{\"index\":11,\"pending\":[]}\n", status.body());
            assertEquals(
                    404, rig.send("GET", "/purge/99", "", "Authorization", BEARER).statusCode());
            assertEquals(
                    404, rig.send("GET", "/purge/x", "", "Authorization", BEARER).statusCode());
        }
    }

    @Test
    void writesOfAKeyWithoutAnOriginWaitForLeasesOnly() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            rig.cluster().cutOff(new PendingNode(7, 1, 3_600_000));
            assertEquals(202, rig.send("PUT", PATH, "mine").statusCode());

            rig.cluster().cutOff(new PendingNode(7, 0, 3_600_000));
            assertEquals(
                    200,
                    rig.send("GET", "/purge/11?uploads", "", "Authorization", BEARER).statusCode());
            assertEquals(204, rig.send("PUT", PATH, "newer").statusCode());
            assertEquals(204, rig.send("DELETE", PATH, "").statusCode());
        }
    }

    @Test
    void aPurgedObjectIsNotServedWhenPartitioned() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), true));
            assertThat(EdgeRig.status(rig.get(PATH))).contains("fwd-status=304");

            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), false));
            assertEquals("v002", rig.get(PATH).body());
        }
    }

    // ---- Fills.

    @Test
    void burstWithoutALeaseSharesTheNextFill() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            CountDownLatch goOn = origin.hold();
            rig.cluster().loseLease(SECOND);
            Call first = send(rig);
            assertEquals(1, origin.requests());
            List<Call> rush = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                rush.add(send(rig));
            }
            assertEquals(50, rig.edge().counters().collapsed.sum());
            assertEquals(1, origin.requests(), "they wait");
            goOn.countDown();

            assertEquals("v001", first.get().body());
            for (Call each : rush) {
                assertEquals("v002", each.get().body());
            }
            assertEquals(2, origin.requests(), "one for all of them");
            assertNull(origin.origin().requests().get(1).field("If-None-Match"));
        }
    }

    @Test
    void withoutALeaseALaterRequestGetsALaterResponse() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.changes();
            CountDownLatch goOn = origin.hold();
            rig.cluster().loseLease(SECOND);
            Call first = send(rig);
            assertEquals(1, origin.requests());
            Call second = send(rig);
            assertEquals(1, rig.edge().counters().collapsed.sum());
            goOn.countDown();

            assertEquals("v001", first.get().body());
            assertEquals("v002", second.get().body());
        }
    }

    @Test
    void aResponseContinuesAfterTheLeaseIsLost() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            CountDownLatch goOn = origin.hold();
            Call first = send(rig);
            Call second = send(rig);
            assertEquals("v0", first.read(2));
            assertEquals("v0", second.read(2));
            rig.cluster().loseLease(SECOND);
            goOn.countDown();

            assertEquals("v001", first.get().body());
            assertEquals("v001", second.get().body());
            assertEquals(1, origin.requests());
        }
    }

    private static Call send(VirtualEdge rig) {
        return rig.begin(PATH);
    }
}
