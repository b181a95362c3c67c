package io.neurocache.neurod.cluster;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.SmallMachines;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.store.StoredHead.Provenance;
import io.neurocache.raft.ByteString;
import io.neurocache.slab.SlabConfig;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that purges reach the slab, even across restarts, snapshots and restored backups. */
@Tag("long")
class CacheUpdatesTest {
    private static final long DIRECTORY = 7;

    @TempDir Path folder;

    private KvStateMachine machine = machine(8 << 20);

    private static KvStateMachine machine(long historyBytes) {
        return SmallMachines.empty(historyBytes);
    }

    private PurgedNode start() throws IOException {
        return new PurgedNode(folder.resolve("slab"), DIRECTORY, machine);
    }

    private void copy(String from, String to) throws IOException {
        Files.copy(folder.resolve(from), folder.resolve(to), REPLACE_EXISTING);
    }

    @Test
    void missDuringAPurgeUsesOnlyUpToDatePeers() throws IOException {
        try (PurgedNode node = start()) {
            node.store("kept", "t");
            node.purge("'keys':['a']");
            PurgedNode.commit(machine, "'keys':['b']");
            node.updates.restored(machine.appliedIndex(), machine.purges());

            assertEquals(List.of(1L, 2L), node.demandedOfPeers);
        }
    }

    @Test
    void aNewNodeSkipsOldPurges() throws IOException {
        PurgedNode.commit(machine, "'keys':['b']");
        try (PurgedNode node = start()) {

            assertEquals(0, node.counters.purgesApplied.sum());
        }
    }

    @Test
    void aNearlyFullTableHasRoomOnlyForPurgesThatNeedNoEntry() throws IOException {
        List<ByteString> names = List.of(ByteString.utf8("a"));
        var byTag = new EdgeRequest.Purge(1, EdgeRequest.Purge.Target.TAGS, names, false);
        var byKey = new EdgeRequest.Purge(1, EdgeRequest.Purge.Target.KEYS, names, false);
        try (PurgedNode node = start()) {
            while (!node.cluster.activePurges().isNearlyFull()) {
                assertThat(node.updates.hasRoomFor(byTag)).isTrue();
                node.purge(
                        IntStream.range(0, 1000)
                                .mapToObj(i -> "'" + machine.appliedIndex() + "-" + i + "'")
                                .collect(Collectors.joining(",", "'tags':[", "]")));
            }
            assertThat(node.updates.hasRoomFor(byTag)).isFalse();
            assertThat(node.updates.hasRoomFor(byKey)).isTrue();

            node.pass(Duration.ofSeconds(1));
            assertThat(node.updates.hasRoomFor(byTag)).isTrue();
        }
    }

    @Test
    void aPurgeReportsWhetherItRemovedAnything() throws IOException {
        try (PurgedNode node = start()) {
            node.store("a", "t");
            assertTrue(node.purge("'keys':['a','b']"));
            assertFalse(node.purge("'keys':['a','b']"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'keys':['a/1']", "'tags':['t']", "'prefix':'a/'"})
    void restoredSlabReplaysMissedPurges(String purge) throws IOException {
        try (PurgedNode node = start()) {
            node.store("a/1", "t");
            node.store("b/1", "u");
        }
        copy("slab", "backup");
        try (PurgedNode node = start()) {
            node.purge(purge);
            node.pass(Duration.ofHours(2));
        }
        copy("backup", "slab");
        try (PurgedNode node = start()) {
            assertFalse(node.serves("a/1"));
            assertTrue(node.serves("b/1"));
        }
    }

    private PurgedNode startOn(String... disks) throws IOException {
        List<SlabConfig.Disk> files =
                Stream.of(disks)
                        .map(name -> new SlabConfig.Disk(folder.resolve(name), 8 << 20, true))
                        .toList();
        return new PurgedNode(SlabConfig.of(folder.resolve("slab"), files), DIRECTORY, machine);
    }

    private static long served(PurgedNode node, String prefix) {
        return IntStream.range(0, 40).filter(i -> node.serves(prefix + i)).count();
    }

    @ParameterizedTest
    @CsvSource({"keys, missing", "keys, failed", "tags, missing", "tags, failed"})
    void returningDiskReplaysMissedPurges(String target, String state) throws IOException {
        try (PurgedNode node = startOn("a", "b")) {
            IntStream.range(0, 40).forEach(i -> node.store("purged" + i, "purged" + i));
            IntStream.range(0, 40).forEach(i -> node.store("kept" + i, "u"));
        }
        try (PurgedNode node = state.equals("missing") ? startOn("a") : startOn("a", "b")) {
            node.slab().volumes().stream().skip(1).forEach(each -> each.fail("test"));
            IntStream.range(0, 40).forEach(i -> node.purge("'" + target + "':['purged" + i + "']"));
            node.pass(Duration.ofHours(2));
        }
        try (PurgedNode node = startOn("a", "b")) {
            assertEquals(0, served(node, "purged"));
            assertEquals(40, served(node, "kept"));
        }
    }

    @Test
    void clearsOnlyTheDiskOlderThanThePurgeHistory() throws IOException {
        machine = machine(100);
        try (PurgedNode node = startOn("a", "b")) {
            IntStream.range(0, 40).forEach(i -> node.store("k" + i, "t"));
        }
        long share;
        try (PurgedNode node = startOn("a")) {
            share = served(node, "k");
            IntStream.range(0, 10).forEach(_ -> node.purge("'keys':['x']"));
        }
        try (PurgedNode node = startOn("a", "b")) {
            assertEquals(share, served(node, "k"));
        }
    }

    @Test
    void aPurgeThatWasNotSweptIsActiveAgainAfterARestart() throws IOException {
        try (PurgedNode node = start()) {
            node.store("a", "t");
            node.purge("'tags':['t']");
            node.purge("'keys':['other']");
        }
        try (PurgedNode node = start()) {
            assertFalse(node.serves("a"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'keys':['x']", "'tags':['x']"})
    void aKilledNodeDoesNotNeedThePurgesBeforeItsCheckpoint(String purge) throws IOException {
        machine = machine(100);
        try (PurgedNode node = start()) {
            node.store("a", "t");
            IntStream.range(0, 10).forEach(_ -> node.purge(purge));
            node.pass(Duration.ofHours(1));
            copy("slab", "killed");
        }
        copy("killed", "slab");
        try (PurgedNode node = start()) {
            assertTrue(node.serves("a"));
            assertEquals(0, node.counters.purgesApplied.sum());
        }
    }

    @Test
    void nodeBehindThePurgeHistoryClearsButAcceptsPeerCopies() throws IOException {
        machine = machine(100);
        try (PurgedNode node = start()) {
            node.store("a", "t");
        }
        IntStream.range(0, 10).forEach(_ -> PurgedNode.commit(machine, "'keys':['x']"));
        try (PurgedNode node = start()) {
            assertEquals(0, node.objectCount());
            assertEquals(Verdict.CURRENT, node.cluster.activePurges().verdict(0, "a", new long[0]));
        }
    }

    @Test
    void aSnapshotOfTheLeaderAppliesTheSkippedPurges() throws IOException {
        try (PurgedNode node = start()) {
            node.store("a", "t");
            node.store("b", "u");
            node.purge("'tags':['x']");
            PurgedNode.commit(machine, "'keys':['a']");
            node.updates.restored(machine.appliedIndex(), machine.purges());

            assertFalse(node.serves("a"));
            assertTrue(node.serves("b"));
            assertEquals(2, node.counters.purgesApplied.sum());
            assertEquals(2, node.cluster.appliedIndex());
        }
    }

    @Test
    void theSlabOfAnotherDirectoryIsEmptied() throws IOException {
        try (PurgedNode node = start()) {
            node.store("a", "t");
        }
        try (PurgedNode node = new PurgedNode(folder.resolve("slab"), DIRECTORY + 1, machine)) {
            assertEquals(0, node.objectCount());
        }
    }

    @Test
    void objectsThatAreNewerThanTheLogAreRemoved() throws IOException {
        try (PurgedNode node = start()) {
            node.store("old", "t");
            node.purge("'keys':['x']");
            node.store("new", "t");
        }
        machine = machine(1000);
        try (PurgedNode node = start()) {
            assertTrue(node.serves("old"));
            assertFalse(node.serves("new"), "the next purge has its index and would miss it");
        }
    }

    @Test
    void unsweptPurgeSurvivesLogLoss() throws IOException {
        try (PurgedNode node = start()) {
            node.store("a", "t");
            node.purge("'tags':['t']");
        }
        machine = machine(1000);
        try (PurgedNode node = start()) {
            assertFalse(node.serves("a"));
        }
    }

    /** A lagging peer may send an object that an earlier process had already purged. */
    @Test
    void replayedPurgesApplyToObjectsStoredBeforeReplay() throws IOException {
        try (PurgedNode node = start()) {
            node.purge("'keys':['a']");
        }
        KvStateMachine complete = machine;
        machine = machine(1000);
        try (PurgedNode node = start()) {
            node.store("a", "t");
        }
        machine = complete;
        try (PurgedNode node = start()) {
            assertFalse(node.serves("a"));
        }
    }

    @Test
    void purgesStayExactWhenTheSweepFallsBehind() throws IOException {
        try (PurgedNode node = start()) {
            node.store("first", "0-0");
            node.store("soft", "s", Provenance.ORIGIN);
            node.store("unrelated", "u");
            node.purge("'tags':['s'],'soft':true");
            for (int i = 0; i < 140; i++) {
                String prefix = "'" + i + "-";
                String tags =
                        IntStream.range(0, 1000)
                                .mapToObj(tag -> prefix + tag + "'")
                                .collect(Collectors.joining(","));
                node.purge("'tags':[" + tags + "]");
                assertFalse(node.cluster.activePurges().isFull());
            }
            assertThat(node.cluster.activePurges().droppedIndex()).isGreaterThan(2);
            assertFalse(node.serves("first"));
            assertFalse(node.serves("soft"));
            assertTrue(node.serves("unrelated"));
        }
    }

    /**
     * The purges go on for an hour, or for a day in the long version of this test. The node
     * restarts twice.
     */
    @Test
    void tenPurgesPerSecondStayExactAndRarelySweep() throws IOException {
        int runs = 3;
        int hours = TestSize.of(1, 24);
        int purgesPerRun = hours * 36_000 / runs;
        // An odd distance between the stored pages lets every kind of purge match some of them.
        int distance = runs * purgesPerRun / 1000 - 1;
        long sweeps = 0;
        for (int run = 0; run < runs; run++) {
            try (PurgedNode node = start()) {
                for (int i = 0; run == 0 && i < 1000; i++) {
                    node.store(
                            "p/" + i * distance + "/page", "t" + i * distance, Provenance.ORIGIN);
                    node.store("upload/" + i, "u" + i);
                }
                for (int i = run * purgesPerRun; i < (run + 1) * purgesPerRun; i++) {
                    node.purge(
                            switch (i % 4) {
                                case 0 -> "'keys':['p/" + i + "/page']";
                                case 1 -> "'keys':['p/" + i + "/page'],'soft':true";
                                case 2 -> "'tags':['t" + i + "']";
                                default -> "'prefix':'p/" + i + "/'";
                            });
                    node.pass(Duration.ofMillis(100));
                }
                for (int i = 0; i < 1000; i++) {
                    boolean isPurged = i * distance < (run + 1) * purgesPerRun;
                    assertEquals(
                            !isPurged, node.serves("p/" + i * distance + "/page"), "page " + i);
                    assertTrue(node.serves("upload/" + i), "upload " + i);
                }
                sweeps += node.counters.sweeps.sum();
            }
        }
        // These purges outnumber the objects, so a sweep shrinks their table every five minutes.
        assertThat(sweeps).isBetween((long) hours, hours * 12L + runs * 6L);
    }
}
