package io.neurocache.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.sim.SimulationPlan;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests a server that has lost entries to disk corruption. Its log used to end at entry 5 of term
 * 2.
 */
class RaftRepairTest {
    private static final HardState DAMAGED = new HardState(2, HardState.NONE).repairing(5, 2);

    private final Driver server = Driver.of(1, DAMAGED, MemoryLog.ofTerms(1, 1), 1, 2, 3);

    private boolean votesFor(long lastLogIndex, long lastLogTerm) {
        List<Effect> effects =
                server.receive(new Message.RequestVote(2, 1, 3, lastLogIndex, lastLogTerm, false));
        return Driver.sent(Message.RequestVoteReply.class, effects).getFirst().voteGranted();
    }

    private static Message.AppendEntries entries(int from, long term, int first, long... terms) {
        List<Entry> entries =
                IntStream.range(0, terms.length)
                        .mapToObj(i -> new Entry(terms[i], first + i, new Payload.Noop()))
                        .toList();
        return new Message.AppendEntries(
                from, 1, term, first - 1, first == 1 ? 0 : 1, entries, 0, 1);
    }

    @Test
    void votesAsIfItStillHadItsLog() {
        assertFalse(votesFor(4, 2));
        assertTrue(votesFor(5, 2));
    }

    @Test
    void votesForALogWithALaterTerm() {
        assertTrue(votesFor(3, 3));
    }

    @Test
    void doesNotCampaign() {
        server.tick(200);
        assertInstanceOf(Follower.class, server.node.role());
        server.receive(new Message.TimeoutNow(2, 1, 2));
        assertInstanceOf(Follower.class, server.node.role());
        assertEquals(2, server.node.currentTerm());
    }

    @Test
    void isRepairedOnceItHasItsLastEntryAgain() {
        server.receive(entries(2, 2, 3, 1, 2));
        assertTrue(server.node.isRepairing());
        server.receive(entries(2, 2, 3, 1, 2, 2));
        assertFalse(server.node.isRepairing());
        assertEquals(new HardState(2, HardState.NONE), server.hardState());
        server.elected();
    }

    @Test
    void isRepairedByTheFirstEntryOfALaterTerm() {
        server.receive(entries(2, 4, 3, 4));
        assertFalse(server.node.isRepairing());
        assertEquals(4, server.hardState().currentTerm());
        assertFalse(server.hardState().isRepairing());
    }

    @Test
    void persistsTheCorruptionFlagWithTermAndVote() {
        assertTrue(votesFor(9, 2));
        assertEquals(new HardState(3, 2, 5, 2, HardState.Checkpoint.NONE), server.hardState());
        server.crash();
        assertTrue(server.node.isRepairing());
    }

    @Test
    void aSnapshotMayReplaceEntriesThatAreStillBeingWritten() {
        MemoryLog log = new MemoryLog();
        Configuration members = Configuration.of(List.of(1, 2, 3));
        RaftNode node =
                new RaftNode(
                        1,
                        SimulationPlan.QUICK_RAFT,
                        DAMAGED,
                        log,
                        members,
                        new SplittableRandom(1));
        node.step(new Event.Received(entries(2, 3, 1, 1)));
        SnapshotMeta meta = new SnapshotMeta(1_000, 2, members);
        ByteString data = ByteString.utf8("state");
        node.step(new Event.Received(new Message.InstallSnapshot(2, 1, 3, meta, 0, data, true, 1)));
        node.step(new Event.SnapshotWritten(1_000, data.length()));
        log.restore(meta);
        node.step(new Event.Ticked());
        node.step(new Event.SnapshotRestored(meta));
        assertFalse(node.isRepairing());
    }

    @Test
    void repeatedCorruptionKeepsTheMostUpToDateLog() {
        assertEquals(DAMAGED, DAMAGED.repairing(4, 2));
        assertEquals(DAMAGED, DAMAGED.repairing(9, 1));
        assertEquals(
                new HardState(2, HardState.NONE, 3, 3, HardState.Checkpoint.NONE),
                DAMAGED.repairing(3, 3));
    }

    @Test
    void followerGetsASnapshotInsteadOfACorruptEntry() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        leader.acknowledge(2, 1);
        for (int i = 0; i < 40; i++) {
            leader.propose(i, "a".repeat(500));
            leader.acknowledge(2, leader.node.lastIndex());
        }
        long last = leader.node.lastIndex();
        assertEquals(last, leader.node.commitIndex());
        leader.log.damage(2);
        assertEquals(
                List.of(new Effect.EntryCorrupt(2)),
                Driver.only(Effect.EntryCorrupt.class, leader.acknowledge(3, 1)));
        assertEquals(PeerStatus.State.REPLICATE, leader.node.peers().getLast().state());

        leader.takeSnapshot(8);
        assertEquals(PeerStatus.State.SNAPSHOT, leader.node.peers().getLast().state());
        leader.acknowledge(3, 1);
        assertEquals(PeerStatus.State.SNAPSHOT, leader.node.peers().getLast().state());
        leader.acknowledge(3, last);
        assertEquals(PeerStatus.State.REPLICATE, leader.node.peers().getLast().state());
    }
}
