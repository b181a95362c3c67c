package io.neurocache.edge.reporting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.store.StoredKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogReporterTest {
    private static final Duration SHORT_WAIT = Duration.ofMillis(600);
    private static final byte[] BODY = body(1, 1000);

    @TempDir private Path folder;

    private ReporterRig rig;

    @BeforeEach
    void open() throws IOException {
        rig = ReporterRig.open(folder);
    }

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    private static byte[] body(long seed, int length) {
        byte[] body = new byte[length];
        new Random(seed).nextBytes(body);
        return body;
    }

    @Test
    void aStoredObjectIsReportedWithSizeDigestAndExpiry() {
        rig.put("site/a", BODY);
        rig.put("site/b", new byte[0]);
        rig.put("site/c", body(2, 300_000));
        rig.pass(SHORT_WAIT);
        assertEquals(
                Map.of(
                        "site/a",
                        ReporterRig.content(BODY),
                        "site/b",
                        ReporterRig.content(new byte[0]),
                        "site/c",
                        ReporterRig.content(body(2, 300_000))),
                rig.directory.here());
        assertEquals(1, rig.directory.placeCalls(), "one batch");
        assertEquals(3, rig.counters.placementsReported.sum());
    }

    @Test
    void aRemovedObjectIsReported() {
        rig.put("a", BODY);
        rig.put("b", BODY);
        rig.pass(SHORT_WAIT);
        rig.remove("a");
        rig.pass(SHORT_WAIT);
        assertEquals(Set.of("b"), rig.directory.here().keySet());
        assertEquals(1, rig.counters.removalsReported.sum());
    }

    @Test
    void anObjectRemovedBeforeTheReportIsReportedAsRemoved() {
        rig.put("a", BODY);
        rig.remove("a");
        rig.put("b", BODY);
        rig.remove("b");
        rig.put("b", body(2, 10));
        rig.pass(SHORT_WAIT);
        assertEquals(Map.of("b", 10L), rig.believed());
    }

    @Test
    void aReplacedBodyIsReported() {
        rig.put("a", BODY);
        rig.pass(SHORT_WAIT);
        rig.put("a", body(2, 1000));
        rig.pass(SHORT_WAIT);
        assertEquals(Map.of("a", ReporterRig.content(body(2, 1000))), rig.directory.here());
    }

    @Test
    void variantsAreNotReported() {
        byte[] list = {2, 0, 0};
        rig.put("a", BODY);
        rig.pass(SHORT_WAIT);
        byte[] key = "a".getBytes(StandardCharsets.ISO_8859_1);
        rig.put(StoredKey.ofVariant(key, -7_777), ReporterRig.head(), BODY);
        rig.put(key, list, new byte[0]);
        rig.settle();
        assertEquals(Map.of(), rig.directory.here(), "the plain one was told to be gone");
        assertEquals(1, rig.counters.placementsReported.sum());
    }

    @Test
    void aPurgedObjectIsReportedAsRemoved() {
        rig.put("img/a", BODY);
        rig.put("b", BODY);
        rig.settle();
        rig.cluster
                .activePurges()
                .apply(9, new Purge(Purge.Target.PREFIX, List.of("img/"), false), 0);
        // As the sweep does, before the key is looked at.
        rig.remove("img/a");
        rig.put("img/b", BODY);
        rig.pass(SHORT_WAIT);
        assertEquals(Set.of("b"), rig.directory.here().keySet());
    }

    @Test
    void aFailedBatchIsRetriedWithBackoff() {
        rig.directory.from(FakeCatalog.Manner.REFUSES);
        rig.put("a", BODY);
        rig.pass(Duration.ofSeconds(60));
        int calls = rig.directory.placeCalls();
        assertTrue(calls >= 6 && calls <= 15, calls + " calls in a minute");
        assertTrue(rig.counters.reportsFailed.sum() >= 6);
        rig.put("b", BODY);
        rig.remove("a");
        rig.directory.from(FakeCatalog.Manner.TAKES);
        rig.pass(Duration.ofSeconds(15));
        assertEquals(Map.of("b", 1000L), rig.believed());
    }

    @Test
    void changesDuringAReportFollowInTheNext() {
        rig.directory.from(FakeCatalog.Manner.HOLDS);
        rig.put("a", BODY);
        rig.put("b", BODY);
        rig.pass(SHORT_WAIT);
        rig.remove("a");
        rig.put("c", BODY);
        rig.pass(SHORT_WAIT);
        assertEquals(1, rig.directory.placeCalls(), "one at a time");
        rig.directory.goOn();
        rig.pass(SHORT_WAIT);
        assertEquals(Set.of("b", "c"), rig.directory.here().keySet());
    }

    @Test
    void aMissingReplyTimesOutAndADuplicateIsIgnored() {
        rig.settle();
        rig.directory.from(FakeCatalog.Manner.HOLDS);
        rig.put("a", BODY);
        rig.pass(SHORT_WAIT);
        var late = rig.directory.lastAnswer();
        rig.directory.lose();
        rig.pass(Duration.ofSeconds(32));
        assertEquals(Map.of("a", 1000L), rig.believed());
        assertEquals(1, rig.counters.reportsFailed.sum());
        late.accept(true);
        rig.directory.lastAnswer().accept(false);
        rig.pass(Duration.ofSeconds(5));
        assertEquals(1, rig.counters.placementsReported.sum());
        assertEquals(1, rig.counters.reportsFailed.sum());
    }

    @Test
    void aLargeBodyDoesNotDelaySmallOnes() {
        byte[] large = body(3, 4 << 20);
        rig.put("large0", large);
        rig.put("large1", large);
        rig.put("large2", body(4, 3 << 20));
        rig.put("small", BODY);
        rig.pass(Duration.ofMillis(10));
        assertTrue(rig.directory.isAt("small", FakeCatalog.SELF));
        assertFalse(rig.directory.here().size() == 4, "11 MB are more than may be read at once");
        rig.pass(SHORT_WAIT);
        assertEquals(rig.held(), rig.believed());
        assertEquals(ReporterRig.content(large), rig.directory.here().get("large1"));
    }

    @Test
    void aLargeBodyRemovedWhileHashedIsReleased() {
        rig.put("large0", body(3, 4 << 20));
        rig.put("large1", body(3, 4 << 20));
        rig.put("large2", body(3, 4 << 20));
        rig.pass(Duration.ofMillis(10));
        rig.remove("large0");
        rig.remove("large1");
        rig.remove("large2");
        rig.settle();
        assertEquals(Map.of(), rig.believed());
        assertEquals(0, rig.store.slab().stats().usedBytes(), "no reference is left");
    }

    @Test
    void hitsAreSummedAndReportedPeriodically() {
        rig.put("a", BODY);
        rig.put("b", BODY);
        rig.pass(SHORT_WAIT);
        rig.use("a", 5);
        rig.use("b", 1);
        rig.pass(SHORT_WAIT);
        rig.use("a", 2);
        assertEquals(Map.of(), rig.directory.uses());
        rig.pass(UsageReporter.INTERVAL);
        assertEquals(Map.of("a", 7L, "b", 1L), rig.directory.uses());
        assertEquals(8, rig.counters.hitsReported.sum());
        rig.pass(UsageReporter.INTERVAL);
        assertEquals(Map.of("a", 7L, "b", 1L), rig.directory.uses(), "once");
    }

    @Test
    void hitsOfAFailedReportAreLost() {
        rig.put("a", BODY);
        rig.pass(SHORT_WAIT);
        rig.directory.from(FakeCatalog.Manner.REFUSES);
        rig.use("a", 5);
        rig.pass(UsageReporter.INTERVAL);
        rig.directory.from(FakeCatalog.Manner.TAKES);
        rig.use("a", 3);
        rig.pass(UsageReporter.INTERVAL);
        assertEquals(Map.of("a", 3L), rig.directory.uses());
    }

    @Test
    void aUsedObjectMissingFromTheCatalogIsReported() throws IOException {
        rig.put("a", BODY);
        rig.settle();
        rig.directory.remove("a");
        rig.use("a", 1);
        rig.pass(UsageReporter.INTERVAL.plus(SHORT_WAIT));
        assertEquals(Map.of("a", 1000L), rig.believed());
    }

    @Test
    void aReportThatTheCatalogLostIsRepeated() {
        rig.settle();
        rig.put("a", BODY);
        rig.put("b", BODY);
        rig.put("c", BODY);
        rig.pass(SHORT_WAIT);
        rig.directory.remove("a");
        rig.directory.know("b", ReporterRig.content(body(9, 1000)), FakeCatalog.OTHER);
        rig.remove("c");
        rig.pass(ReportVerifier.WAIT.plus(SHORT_WAIT));
        assertEquals(
                Map.of("a", ReporterRig.content(BODY), "b", ReporterRig.content(BODY)),
                rig.directory.here());
        assertEquals(5, rig.counters.placementsReported.sum());
    }

    @Test
    void theFirstComparisonFindsDifferencesInBothDirections() throws IOException {
        for (int i = 0; i < 1200; i++) {
            rig.put("kept" + i, body(i, 10 + i));
        }
        rig.put("changed", body(1, 50));
        rig.close();
        FakeCatalog directory = new FakeCatalog();
        for (int i = 0; i < 600; i++) {
            directory.know("kept" + i, ReporterRig.content(body(i, 10 + i)), FakeCatalog.SELF);
        }
        directory.know("changed", ReporterRig.content(body(1, 49)), FakeCatalog.SELF);
        for (int i = 0; i < 1500; i++) {
            directory.know("gone" + i, ReporterRig.content(BODY), FakeCatalog.SELF, 2);
            directory.know("theirs" + i, ReporterRig.content(BODY), FakeCatalog.OTHER);
        }
        rig = ReporterRig.open(folder, directory);
        rig.settle();
        assertEquals(rig.held(), rig.believed());
        assertTrue(directory.isAt("gone7", FakeCatalog.OTHER));
        assertTrue(directory.isAt("theirs7", FakeCatalog.OTHER));
        assertEquals(601, rig.counters.placementsReported.sum(), "what is known is not read again");
        assertEquals(1500, rig.counters.removalsReported.sum());
        assertEquals(1, rig.counters.reconciliations.sum());
        assertEquals(2101, rig.counters.reconciled.sum());
    }

    @Test
    void aStartWithAnEmptySlabRemovesAllEntries() throws IOException {
        for (int i = 0; i < 700; i++) {
            rig.put("k" + i, BODY);
        }
        rig.settle();
        assertEquals(700, rig.directory.here().size());
        FakeCatalog directory = rig.directory;
        rig.close();
        Files.delete(folder.resolve("slab"));
        rig = ReporterRig.open(folder, directory);
        rig.settle();
        assertEquals(Map.of(), rig.believed());
    }

    @Test
    void comparisonsWaitForALease() {
        rig.cluster.lose();
        rig.put("a", BODY);
        rig.settle();
        assertEquals(0, rig.directory.lists() + rig.directory.located());
        assertEquals(Map.of("a", 1000L), rig.believed(), "what is new is told all the same");
        rig.cluster.regain();
        rig.settle();
        assertEquals(1, rig.counters.reconciliations.sum());
    }

    @Test
    void comparisonsArePeriodic() {
        rig.put("a", BODY);
        rig.settle();
        rig.directory.remove("a");
        rig.directory.know("b", ReporterRig.content(BODY), FakeCatalog.SELF);
        rig.pass(Duration.ofMinutes(16));
        assertEquals(Map.of("a", 1000L), rig.believed());
        assertEquals(2, rig.counters.reconciliations.sum());
    }

    @Test
    void aReplacedCatalogIsComparedSoon() {
        rig.put("a", BODY);
        rig.settle();
        // A snapshot of another server, with the earlier objects of this edge and not the current
        // ones.
        rig.directory.remove("a");
        rig.directory.know("b", ReporterRig.content(BODY), FakeCatalog.SELF);
        rig.pass(Duration.ofSeconds(10));
        assertEquals(Map.of("b", 1000L), rig.believed());
        rig.catalogReporter.requestComparison();
        rig.pass(Duration.ofSeconds(10));
        assertEquals(Map.of("a", 1000L), rig.believed());
    }

    @Test
    void droppedChangesAreFoundByAComparison() {
        rig.settle();
        rig.directory.from(FakeCatalog.Manner.HOLDS);
        rig.put("first", BODY);
        rig.pass(SHORT_WAIT);
        // More keys than are noted, of which the slab keeps the last few.
        for (int i = 0; i < ChangedKeys.MAX_KEYS + 500; i++) {
            rig.put("k" + i, BODY);
        }
        assertTrue(rig.catalogReporter.waiting() <= ChangedKeys.MAX_KEYS);
        rig.directory.goOn();
        rig.pass(Duration.ofMinutes(2));
        assertEquals(rig.held(), rig.believed());
        assertEquals(2, rig.counters.reconciliations.sum());
    }

    @Test
    void theThreadEndsWhenTheReporterIsClosed() throws IOException {
        rig.catalogReporter.start();
        rig.put("a", BODY);
        rig.catalogReporter.close();
        assertTrue(
                Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("edge-placement")));
    }
}
