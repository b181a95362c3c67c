package io.neurocache.edge.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.coherence.Purge.Target;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.TaggedOrigin;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Frees purged objects, and keeps the effect of purges across a restart. */
@Isolated
class PurgeSweeperIT {
    @TempDir Path folder;

    private EdgeRig rig(Routes routes) throws Exception {
        return EdgeRig.start(folder, routes, edge -> new FakeCluster(edge::apply));
    }

    @Test
    void objectsPurgedByTagOrPrefixAreFreed() throws Exception {
        try (EdgeRig rig = rig(Routes.NONE)) {
            for (int i = 0; i < 600; i++) {
                String path = (i % 3 == 0 ? "/cache/img/" : "/cache/doc/") + i;
                rig.send("PUT", path, "x".repeat(5000), "Cache-Tag", "t" + i % 2);
            }
            long used = rig.edge().storage().usedBytes();
            rig.cluster().apply(new Purge(Target.PREFIX, List.of("img/"), false));
            rig.cluster().apply(new Purge(Target.TAGS, List.of("t0"), false));

            Await.until(
                    () -> rig.edge().storage().objects() == 200,
                    () -> "objects: " + rig.edge().storage().objects());
            assertEquals(400, rig.edge().counters().swept.sum());
            assertTrue(rig.edge().storage().usedBytes() < used / 2);
            assertEquals(200, rig.get("/cache/doc/1").statusCode());
            assertEquals(404, rig.get("/cache/doc/2").statusCode());
            Await.until(PurgeSweeperIT::hasEnded, () -> "the thread is still running");
        }
    }

    private static boolean hasEnded() {
        return Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("edge-sweep"));
    }

    @Test
    void theListOfVariantsIsRemovedWithTheLastVariant() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.start();
                EdgeRig rig = rig(EdgeRig.routes(origin.origin().address()))) {
            origin.adds("Vary: Accept-Language\r\n");
            rig.get("/cache/a", "Accept-Language", "de");
            rig.get("/cache/a", "Accept-Language", "fr");
            assertEquals(3, rig.edge().storage().objects());
            rig.cluster().apply(new Purge(Target.TAGS, List.of("t"), false));
            Await.until(
                    () -> rig.edge().counters().swept.sum() == 2,
                    () -> "swept: " + rig.edge().counters().swept);
            // The list may be visited before its variants. The next sweep then finds it empty.
            rig.cluster().apply(new Purge(Target.TAGS, List.of("u"), false));
            Await.until(
                    () -> rig.edge().storage().objects() == 0,
                    () -> "objects: " + rig.edge().storage().objects());
        }
    }

    /** After the restart the edge has none of the purges. */
    @Test
    void staleAndPurgedObjectsStaySoWithoutThePurges() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.start()) {
            Routes routes = EdgeRig.routes(origin.origin().address());
            try (EdgeRig rig = rig(routes)) {
                rig.get("/cache/doubtful");
                rig.cluster().missed();
                rig.get("/cache/soft");
                rig.get("/cache/other");
                long settled = rig.edge().purgeCheckpoint();
                assertTrue(settled < rig.cluster().appliedIndex(), "not before the sweep");
                long last = rig.cluster().apply(new Purge(Target.KEYS, List.of("soft"), true));
                Await.until(
                        () -> rig.edge().purgeCheckpoint() >= last,
                        () -> "settled: " + rig.edge().purgeCheckpoint());
                rig.cluster().advance();
                assertEquals(
                        rig.cluster().appliedIndex(),
                        rig.edge().purgeCheckpoint(),
                        "only purges cause a sweep");
            }
            int before = origin.requests();
            try (EdgeRig rig = rig(routes)) {
                for (int i = 0; i < 5; i++) {
                    rig.cluster().advance();
                }
                assertTrue(EdgeRig.status(rig.get("/cache/other")).contains("hit"));
                assertTrue(EdgeRig.status(rig.get("/cache/soft")).contains("fwd-status=304"));
                assertTrue(EdgeRig.status(rig.get("/cache/doubtful")).contains("fwd=uri-miss"));
                assertTrue(EdgeRig.status(rig.get("/cache/soft")).contains("hit"));
                assertTrue(EdgeRig.status(rig.get("/cache/doubtful")).contains("hit"));
                assertEquals(before + 2, origin.requests());
            }
        }
    }
}
