package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Glob;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an edge serves with and without a lease. */
class CacheLeaseTest {
    private static final String PATH = "/cache/img/a";
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @TempDir Path folder;

    private VirtualEdge rig(TaggedOrigin origin, Route.WhenPartitioned whenPartitioned)
            throws Exception {
        Rule plain = Rule.of(Glob.of("**"), List.of(origin.origin().address()));
        Rule route = plain.with(RouteKey.WHEN_PARTITIONED, whenPartitioned);
        return VirtualEdge.start(
                folder, new Routes(List.of(route)), edge -> new FakeCluster(edge::apply));
    }

    private VirtualEdge rig(TaggedOrigin origin) throws Exception {
        return rig(origin, Route.WhenPartitioned.REVALIDATE);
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
    void withoutALeaseAHitIsValidated() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);
            HttpResponse<String> validated = rig.get(PATH);
            rig.get(PATH);
            rig.cluster().regainLease();
            HttpResponse<String> hit = rig.get(PATH);

            assertEquals("v001", validated.body());
            assertTrue(EdgeRig.status(validated).contains("fwd-status=304"));
            assertTrue(EdgeRig.status(hit).contains("hit"), EdgeRig.status(hit));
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

    /** The purge completed while the lease was lost; the next grant has its index. */
    @ParameterizedTest
    @EnumSource
    void aLeaseRenewedAfterTheLookupServesNothingPurgedInBetween(Purge.Target target)
            throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster()
                    .beforeNextLeaseCheck(() -> {
                        rig.cluster()
                                .apply(
                                        switch (target) {
                                            case KEYS -> Purge.key("img/a");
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
    void withoutALeaseNoStaleResponseReplacesAnError() throws Exception {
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
    void withoutALeaseObjectsWithoutAnOriginAreKeptButNotServed() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            rig.send("PUT", PATH, "mine");
            rig.cluster().loseLease(SECOND);
            HttpResponse<String> refused = rig.get(PATH);
            assertEquals(503, refused.statusCode());
            assertEquals("1", refused.headers().firstValue("Retry-After").orElse(""));
            assertTrue(refused.body().contains("partitioned from its cluster"), refused.body());
            assertEquals(404, rig.get("/cache/other").statusCode());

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
    void aRouteCanServeForALimitedTimeWhenPartitioned() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            rig.get(PATH);
            rig.cluster().loseLease(30 * SECOND - 1);
            HttpResponse<String> served = rig.get(PATH);
            assertTrue(
                    EdgeRig.status(served).matches("NeuroCache; hit; ttl=\\d+; detail=lease-lost"),
                    EdgeRig.status(served));
            assertEquals(1, rig.edge().counters().servedUnleased.sum());
            assertEquals(0, rig.edge().counters().unleased.sum());

            rig.cluster().loseLease(30 * SECOND);
            assertTrue(EdgeRig.status(rig.get(PATH)).contains("fwd-status=304"));
            rig.cluster().loseLease(Long.MAX_VALUE);
            assertTrue(EdgeRig.status(rig.get(PATH)).contains("fwd-status=304"));
        }
    }

    @Test
    void aPurgedObjectIsNotServedWhenPartitioned() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin, Route.WhenPartitioned.SERVE_STALE)) {
            rig.get(PATH);
            rig.cluster().loseLease(SECOND);
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), true));
            assertTrue(EdgeRig.status(rig.get(PATH)).contains("fwd-status=304"));

            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), false));
            assertEquals("v002", rig.get(PATH).body());
        }
    }

    // ---- Fills.

    @Test
    void withoutALeaseABurstWaitsForTheRunningFillAndSharesTheNext() throws Exception {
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
                assertEquals("v001", each.get().body());
            }
            assertEquals(2, origin.requests(), "one for all of them");
            assertEquals("\"e\"", origin.origin().requests().get(1).field("If-None-Match"));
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
