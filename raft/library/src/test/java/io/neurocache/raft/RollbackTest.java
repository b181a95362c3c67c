package io.neurocache.raft;

import static io.neurocache.raft.Driver.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A voter that returns with an older copy of its data must not cause later writes to be lost. */
class RollbackTest {
    private static final int LONG = 20 * Driver.CONFIG.electionTimeoutTicks();

    private final Cluster cluster = Cluster.of(3);
    private int leader;
    private int restored;
    private int late;
    private Driver backup;

    @BeforeEach
    void electAndBackUp() {
        connect(1, 2, 3);
        leader = cluster.leader().id;
        restored = leader % 3 + 1;
        late = restored % 3 + 1;
        cluster.propose(1, "first");
        connect(1, 2, 3);
        backup = cluster.get(restored).copy();
    }

    /** Exchanges Hellos between these servers, and lets them write their checkpoints. */
    private void connect(int... ids) {
        for (int to : ids) {
            for (int from : ids) {
                cluster.run(to, cluster.get(from).node.identity(10L + from));
            }
        }
        for (int to : ids) {
            for (int from : ids) {
                if (from != to) {
                    cluster.run(to, new Event.Reported(from, cluster.get(from).node.reportTo(to)));
                }
            }
            cluster.run(to, new Event.CheckpointDue());
        }
    }

    /**
     * Replicates one more write to two servers. Then restarts all servers, restoring one of those
     * two from its backup.
     */
    private void writeAndRestore() {
        cluster.isolate(late);
        cluster.propose(3, "last");
        connect(leader, restored);
        cluster.drivers.put(restored, backup);
        cluster.drivers.values().forEach(Driver::crash);
        cluster.isolate(leader);
        connect(restored, late);
        cluster.tick(LONG);
    }

    @Test
    void rolledBackVoterWaitsForTheOthers() {
        cluster.propose(2, "second");
        connect(1, 2, 3);
        writeAndRestore();
        assertEquals(List.of(), cluster.leaders());

        cluster.get(restored).crash();
        assertTrue(cluster.get(restored).node.isRolledBack(), "also after a restart");

        connect(1, 2, 3);
        assertFalse(cluster.get(restored).node.isRolledBack());
        assertTrue(cluster.get(restored).node.wasRolledBack());
        assertFalse(cluster.get(leader).node.wasRolledBack());
        cluster.tick(LONG);
        assertEquals(List.of(), cluster.leaders(), "it votes as if it had the last write");

        cluster.heal();
        cluster.tick(LONG);
        assertEquals(List.of("first", "second", "last"), cluster.get(restored).commands());
        assertFalse(cluster.get(restored).node.isRepairing());
    }

    @Test
    void stopsRatherThanLoseWritesTheLeaderLacks() {
        writeAndRestore();
        int forked = cluster.leader().id;

        cluster.heal();
        connect(1, 2, 3);
        cluster.tick(Driver.CONFIG.heartbeatTicks());
        cluster.drivers.values().forEach(each -> each.effects.clear());
        cluster.tick(LONG);

        Driver witness = cluster.get(leader);
        assertEquals(
                new Effect.Diverged(forked),
                only(Effect.Diverged.class, witness.effects).getFirst());
        assertEquals(List.of("first", "last"), witness.commands());
    }

    @Test
    void snapshotDoesNotReplaceCommittedEntries() {
        Driver follower = cluster.get(late);
        long term = follower.node.currentTerm() + 1;
        SnapshotMeta other =
                new SnapshotMeta(follower.node.commitIndex(), term, follower.node.configuration());
        List<Effect> effects =
                follower.receive(
                        new Message.InstallSnapshot(
                                leader, late, term, other, 0, ByteString.EMPTY, true, 1));
        assertEquals(List.of(new Effect.Diverged(leader)), only(Effect.Diverged.class, effects));
    }

    @Test
    void recoveredVoterNeverVotesTwiceInATerm() {
        cluster.propose(2, "second");
        connect(1, 2, 3);
        cluster.run(leader, new Event.TransferRequested(7, late));
        long term = cluster.get(late).node.currentTerm();
        cluster.drivers.put(restored, backup);
        connect(1, 2, 3);

        List<Effect> effects =
                backup.receive(new Message.RequestVote(leader, restored, term, 100, term, true));
        assertFalse(Driver.sent(Message.RequestVoteReply.class, effects).getFirst().voteGranted());
    }

    @Test
    void restartIsNotARollback() {
        cluster.drivers.values().forEach(Driver::crash);
        cluster.isolate(leader);
        connect(restored, late);
        cluster.tick(LONG);
        assertEquals(1, cluster.leaders().size());
    }

    @Test
    void aCheckpointDelaysNoAcknowledgement() {
        Driver follower = cluster.get(late);
        cluster.propose(2, "second");
        follower.syncAtOnce = false;
        assertEquals(
                1, only(Effect.Persist.class, follower.step(new Event.CheckpointDue())).size());
        assertEquals(List.of(), follower.step(new Event.CheckpointDue()));
        follower.effects.clear();
        cluster.tick(Driver.CONFIG.heartbeatTicks());
        assertEquals(1, Driver.sent(Message.AppendEntriesReply.class, follower.effects).size());
    }
}
