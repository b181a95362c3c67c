package io.neurocache.edge.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the sweeper frees purged objects, and that purges stay in effect after a restart. */
@Tag("long")
class PurgeSweeperTest {
    @TempDir Path folder;

    private VirtualEdge rig(Routes routes) throws Exception {
        return VirtualEdge.start(folder, routes, edge -> new FakeCluster(edge::apply, 100_000));
    }

    @Test
    void objectsPurgedByTagOrPrefixAreFreed() throws Exception {
        try (VirtualEdge rig = rig(Routes.NONE)) {
            for (int i = 0; i < 600; i++) {
                String path = (i % 3 == 0 ? "/cache/img/" : "/cache/doc/") + i;
                rig.send("PUT", path, "x".repeat(5000), "Cache-Tag", "t" + i % 2);
            }
            long used = rig.edge().storage().usedBytes();
            rig.cluster().apply(new Purge(Target.PREFIX, List.of("img/"), false));
            rig.cluster().apply(new Purge(Target.TAGS, List.of("t0"), false));

            rig.passUntil(
                    () -> rig.edge().storage().objects() == 200,
                    () -> "now: " + rig.edge().storage().objects());
            assertEquals(400, rig.edge().counters().purged.sum());
            assertTrue(rig.edge().storage().usedBytes() < used / 2);
            assertEquals(200, rig.get("/cache/doc/1").statusCode());
            assertEquals(404, rig.get("/cache/doc/2").statusCode());
        }
    }

    @Test
    void otherEncodingsOfAPurgedUrlAreFreed() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(EdgeRig.routes(origin.origin().address()))) {
            for (String path : List.of("/a%5B1%5D", "/a%5b1%5D", "/a%5B2%5D")) {
                rig.ask("GET", "example.com", path);
            }
            assertEquals(3, rig.edge().storage().objects());

            rig.cluster().apply(new Purge(Target.KEYS, List.of("//example.com/a[1]"), false));
            rig.pass(Duration.ofSeconds(6));

            assertEquals(1, rig.edge().storage().objects());
        }
    }

    @Test
    void plainUrlsAndObjectKeysArePurgedWithoutASweep() throws Exception {
        try (VirtualEdge rig = rig(Routes.NONE)) {
            List<String> names =
                    List.of(
                            "//example.com:81/a/b.css?v=1&w",
                            "a%20b",
                            "//example.com/@a#variant=1");

            rig.cluster().apply(new Purge(Target.KEYS, names, false));
            rig.pass(Duration.ofSeconds(6));

            assertEquals(0, rig.edge().counters().sweeps.sum());
        }
    }

    @Test
    void purgeAllAlwaysFreesTheSlabWithinSeconds() throws Exception {
        try (VirtualEdge rig = rig(Routes.NONE)) {
            for (int i = 0; i < 6; i++) {
                rig.send("PUT", "/cache/a", "x");
                rig.cluster().apply(new Purge(Target.ALL, List.of(), false));
                rig.pass(Duration.ofSeconds(6));
                assertEquals(0, rig.edge().storage().objects());
            }
        }
    }

    @Test
    void theListOfVariantsIsRemovedWithTheLastVariant() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(EdgeRig.routes(origin.origin().address()))) {
            origin.adds("Vary: Accept-Language\r\n");
            rig.get("/cache/a", "Accept-Language", "de");
            rig.get("/cache/a", "Accept-Language", "fr");
            assertEquals(3, rig.edge().storage().objects());
            rig.cluster().apply(new Purge(Target.TAGS, List.of("t"), false));
            rig.passUntil(
                    () -> rig.edge().counters().purged.sum() == 2,
                    () -> "now: " + rig.edge().counters().purged.sum());
            // The list may be visited before its variants. The next sweep then finds it empty.
            rig.cluster().apply(new Purge(Target.TAGS, List.of("u"), false));
            rig.passUntil(
                    () -> rig.edge().storage().objects() == 0,
                    () -> "now: " + rig.edge().storage().objects());
        }
    }

    /** Otherwise the rewritten head would have a valid checksum, and a 304 would keep it. */
    @Test
    void softPurgeDoesNotRewriteCorruptMetadata() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory()) {
            Routes routes = EdgeRig.routes(origin.origin().address());
            origin.adds("X-Mark: intact\r\n");
            try (VirtualEdge rig = rig(routes)) {
                rig.get("/cache/a");
            }
            Path slab = folder.resolve("slab");
            String bytes = Files.readString(slab, ISO_8859_1);
            assertThat(bytes).contains("intact");
            Files.writeString(slab, bytes.replace("intact", "broken"), ISO_8859_1);

            try (VirtualEdge rig = rig(routes)) {
                assertEquals(1, rig.edge().storage().objects());
                rig.cluster().apply(new Purge(Target.TAGS, List.of("t"), true));
                rig.passUntil(() -> rig.cluster().activePurges().isSwept(), () -> "not swept");

                assertEquals(0, rig.edge().storage().objects());
                assertEquals(
                        "intact", rig.get("/cache/a").headers().firstValue("X-Mark").orElseThrow());
            }
        }
    }

    /** After the restart, the node no longer has a record of the purges. */
    @Test
    void purgeEffectsPersistAfterPurgesAreDropped() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory()) {
            Routes routes = EdgeRig.routes(origin.origin().address());
            try (VirtualEdge rig = rig(routes)) {
                rig.get("/cache/doubtful");
                rig.cluster().missed();
                rig.get("/cache/soft");
                rig.get("/cache/other");

                rig.cluster().apply(new Purge(Target.KEYS, List.of("soft"), true));
                rig.passUntil(() -> rig.cluster().activePurges().isSwept(), () -> "not swept");
            }
            int before = origin.requests();
            try (VirtualEdge rig = rig(routes)) {
                for (int i = 0; i < 5; i++) {
                    rig.cluster().advance();
                }
                assertThat(EdgeRig.status(rig.get("/cache/other"))).contains("hit");
                assertThat(EdgeRig.status(rig.get("/cache/soft"))).contains("fwd-status=304");
                assertThat(EdgeRig.status(rig.get("/cache/doubtful"))).contains("fwd=uri-miss");
                assertThat(EdgeRig.status(rig.get("/cache/soft"))).contains("hit");
                assertThat(EdgeRig.status(rig.get("/cache/doubtful"))).contains("hit");
                assertEquals(before + 2, origin.requests());
            }
        }
    }

    @Test
    void aSteadyStreamOfPurgesDoesNotAccumulate() throws Exception {
        try (VirtualEdge rig = rig(Routes.NONE)) {
            rig.send("PUT", "/cache/kept", "x");
            rig.send("PUT", "/cache/purged", "x", "Cache-Tag", "t5000");
            for (int minute = 0; minute < 120; minute++) {
                purgeTags(rig, 100 * minute, 100);
                rig.pass(Duration.ofMinutes(1));
                assertThat(rig.cluster().activePurges().size()).isLessThan(1_600);
            }
            assertThat(rig.get("/cache/kept").statusCode()).isEqualTo(200);
            assertThat(rig.get("/cache/purged").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void aFetchThatOutlastsASweepOfManyPurgesIsStored() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(EdgeRig.routes(origin.origin().address()))) {
            var rest = origin.hold();
            var _ = rig.begin("/cache/slow");
            rig.settle();
            purgeTags(rig, 0, 1_000);
            purgeTags(rig, 1_000, 1_000);
            rig.passUntil(() -> rig.cluster().activePurges().isSwept(), () -> "not swept");
            rest.countDown();
            rig.settle();

            assertThat(EdgeRig.status(rig.get("/cache/slow"))).contains("hit");
        }
    }

    private static void purgeTags(VirtualEdge rig, int first, int count) {
        List<String> tags = IntStream.range(first, first + count).mapToObj(i -> "t" + i).toList();
        rig.cluster().apply(new Purge(Target.TAGS, tags, false));
    }
}
