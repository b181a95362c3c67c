package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.LocalCache;
import io.neurocache.edge.coherence.NameHashes;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.raft.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheUpdatesTest {
    private final FakeClusterAccess access = new FakeClusterAccess();
    private final RaftCluster cluster =
            new RaftCluster(access, Duration.ofSeconds(1), System::nanoTime);
    private final List<String> applied = new ArrayList<>();
    private int comparisons;

    /** A slab in which only the object "there" exists. */
    private final class OneObject implements LocalCache {
        @Override
        public int apply(long index, Purge purge) {
            applied.add(index + " " + purge.names());
            return purge.names().contains("there") ? 1 : 0;
        }

        @Override
        public void prefetch(List<String> names) {}

        @Override
        public void requestComparison() {
            comparisons++;
        }
    }

    private CacheUpdates updates(long reconciledIndex) {
        EdgeMembership edgeMembership = new EdgeMembership(access, 1, _ -> {});
        return new CacheUpdates(
                cluster, edgeMembership, new OneObject(), reconciledIndex, (_, _, _) -> {});
    }

    private static KvPurge purge(long index, EdgeRequest.Purge.Target target, String... names) {
        List<ByteString> bytes = List.of(names).stream().map(ByteString::utf8).toList();
        return new KvPurge(index, new EdgeRequest.Purge(1, target, bytes, false));
    }

    @Test
    void anAppliedPurgeIsActiveAndReportsWhetherItRemovedAnything() {
        CacheUpdates updates = updates(0);
        assertTrue(updates.purged(purge(3, EdgeRequest.Purge.Target.KEYS, "a", "there")));
        assertFalse(updates.purged(purge(4, EdgeRequest.Purge.Target.TAGS, "t")));
        assertEquals(List.of("3 [a, there]", "4 [t]"), applied);
        long[] tags = NameHashes.tags(List.of("t"));
        assertEquals(Verdict.PURGED, cluster.activePurges().verdict(3, "k", tags));
        assertEquals(Verdict.CURRENT, cluster.activePurges().verdict(4, "k", tags));
    }

    @Test
    void appliesOnlyMissedPurgesAtTheStart() {
        CacheUpdates updates = updates(5);
        updates.restored(
                9,
                List.of(
                        purge(4, EdgeRequest.Purge.Target.TAGS, "t"),
                        purge(5, EdgeRequest.Purge.Target.KEYS, "b"),
                        purge(8, EdgeRequest.Purge.Target.KEYS, "c")),
                2);
        assertEquals(List.of("8 [c]"), applied);
        // The purge of the tag is active, although it was already applied to the slab.
        assertEquals(
                Verdict.PURGED,
                cluster.activePurges().verdict(3, "k", NameHashes.tags(List.of("t"))));
        assertEquals(9, cluster.appliedIndex());
    }

    @Test
    void anUnknownPurgeMayCoverAnythingOlder() {
        CacheUpdates updates = updates(5);
        updates.restored(9, List.of(), 7);
        assertEquals(Verdict.PURGED, cluster.activePurges().verdict(6, "k", new long[0]));
        assertEquals(Verdict.CURRENT, cluster.activePurges().verdict(7, "k", new long[0]));
    }

    @Test
    void aSnapshotFromTheLeaderAppliesSkippedPurges() {
        CacheUpdates updates = updates(0);
        updates.purged(purge(3, EdgeRequest.Purge.Target.TAGS, "t"));
        updates.applied(3);
        applied.clear();
        updates.restored(
                20,
                List.of(
                        purge(3, EdgeRequest.Purge.Target.TAGS, "t"),
                        purge(11, EdgeRequest.Purge.Target.KEYS, "k")),
                0);
        assertEquals(List.of("11 [k]"), applied);
        assertEquals(20, cluster.appliedIndex());
    }

    @Test
    void reconcilesOnlyAfterASnapshotFromAnotherServer() {
        CacheUpdates updates = updates(0);
        updates.restored(3, List.of(), 0);
        assertEquals(0, comparisons, "the server's own snapshot at the start");
        updates.restored(20, List.of(), 0);
        assertEquals(1, comparisons);
    }

    /** A lagging peer may have sent an object that an earlier process had already purged. */
    @Test
    void objectsStoredSinceTheStartAreSubjectToOlderPurges() {
        CacheUpdates updates = updates(9);
        updates.restored(3, List.of(), 0);
        assertTrue(updates.purged(purge(4, EdgeRequest.Purge.Target.KEYS, "there")));
        updates.restored(9, List.of(purge(6, EdgeRequest.Purge.Target.KEYS, "b")), 5);
        assertEquals(List.of("4 [there]", "6 [b]"), applied);
        assertEquals(Verdict.PURGED, cluster.activePurges().verdict(4, "k", new long[0]));
    }
}
