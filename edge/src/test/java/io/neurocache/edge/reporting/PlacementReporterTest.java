package io.neurocache.edge.reporting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.coherence.ObjectCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reports of objects that change during the lookup. */
class PlacementReporterTest {
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2, 2};

    @TempDir private Path folder;

    private ReporterRig rig;
    private final FakeCatalog directory = new FakeCatalog();
    private final ChangedKeys changed = new ChangedKeys();

    private Predicate<String> isStaged = _ -> false;
    private PlacementReporter placementReporter;
    private long nanos = 1;

    @BeforeEach
    void open() throws IOException {
        rig = ReporterRig.open(folder);
        ReportableObjects reportableObjects =
                new ReportableObjects(
                        rig.store,
                        rig.cluster.activePurges(),
                        () -> Instant.ofEpochMilli(ReporterRig.NOW_MILLIS));
        CatalogLink link =
                new CatalogLink(
                        reportableObjects, changed, directory, rig.cluster, rig.counters, () -> {});
        placementReporter =
                new PlacementReporter(
                        link, key -> isStaged.test(key), new ReportVerifier(link), nanos);
    }

    @AfterEach
    void close() throws IOException {
        placementReporter.close();
        rig.close();
    }

    private void runOnce() {
        nanos += Duration.ofSeconds(1).toNanos();
        placementReporter.runOnce(nanos);
    }

    /** Adds a PUT to the catalog while its object is still staged. */
    private void believed() {
        directory.know("k", ReporterRig.content(NEW), FakeCatalog.SELF);
        changed.note("k");
    }

    @Test
    void anObjectPublishedBetweenTwoLookupsIsNotReportedAsRemoved() {
        believed();
        isStaged =
                key -> {
                    // The first lookup did not find it, and now it is published instead of staged.
                    rig.put(key, NEW);
                    return false;
                };
        runOnce();
        assertTrue(directory.isAt("k", FakeCatalog.SELF), "a removal was reported");
        isStaged = _ -> false;
        runOnce();
        assertEquals(Map.of("k", ReporterRig.content(NEW)), directory.here());
        assertEquals(1, directory.placeCalls());
    }

    @Test
    void aStagedObjectIsNotReportedAsRemoved() {
        believed();
        isStaged = _ -> true;
        runOnce();
        assertEquals(1, changed.size(), "it is looked up again");
        assertEquals(0, directory.placeCalls());
        assertTrue(directory.isAt("k", FakeCatalog.SELF));
    }

    @Test
    void aMissingObjectIsReportedAsRemoved() {
        believed();
        runOnce();
        assertFalse(directory.isAt("k", FakeCatalog.SELF));
        assertEquals(0, changed.size());
    }

    @Test
    void aReportHasTheIndexFromBeforeTheFirstLookup() {
        believed();
        rig.cluster.appliedIndex = 7;
        isStaged =
                _ -> {
                    // A PUT is committed during the lookup, too late to be found.
                    rig.cluster.appliedIndex = 8;
                    return false;
                };
        directory.from(FakeCatalog.Manner.REFUSES);
        runOnce();
        assertEquals(7, directory.seenIndex());
        directory.from(FakeCatalog.Manner.TAKES);
        rig.cluster.appliedIndex = 9;
        // Receives the rejection and retries later.
        runOnce();
        runOnce();
        assertEquals(2, directory.placeCalls());
        assertEquals(7, directory.seenIndex(), "it was not looked at again");
    }

    @Test
    void anObjectReplacedDuringAReportIsReportedAgain() {
        rig.put("k", OLD);
        changed.note("k");
        directory.from(FakeCatalog.Manner.HOLDS);
        runOnce();
        rig.put("k", NEW);
        changed.note("k");
        directory.goOn();
        runOnce();
        ObjectCatalog.Content content = directory.here().get("k");
        assertEquals(ReporterRig.content(NEW), content);
    }
}
