package io.neurocache.raft;

import static io.neurocache.raft.Driver.only;
import static io.neurocache.raft.Driver.sent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.raft.Effect.Rejection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the accessors, and events that are unexpected in the server's current state. */
class RaftNodeTest {
    private static final Configuration MEMBERS = Configuration.of(List.of(1, 2, 3));

    private static Driver started(HardState hardState, MemoryLog log) {
        return Driver.of(1, hardState, log, 1, 2, 3);
    }

    private static Message.AppendEntries heartbeat(
            int from, long term, long prev, long prevTerm, long commit, long round) {
        return new Message.AppendEntries(from, 1, term, prev, prevTerm, List.of(), commit, round);
    }

    /** Returns a follower of server 2 in term 1, whose two entries are committed. */
    private static Driver follower() {
        Driver follower = started(new HardState(1, HardState.NONE), MemoryLog.ofTerms(1, 1));
        follower.receive(heartbeat(2, 1, 2, 1, 2, 1));
        assertEquals(2, follower.node.commitIndex());
        return follower;
    }

    @Test
    void serverStartsWithTheStoredState() {
        MemoryLog log = MemoryLog.ofTerms(1, 1, 2);
        log.write(List.of(new Entry(2, 4, new Payload.Reconfigure(MEMBERS))));
        RaftNode node = started(new HardState(3, 2), log).node;
        assertEquals(3, node.currentTerm());
        assertEquals(2, node.votedFor());
        assertEquals(4, node.lastIndex());
        assertEquals(4, node.persistedIndex());
        assertEquals(1, node.term(2));
        assertEquals(2, node.term(3));
        assertEquals(4, node.configurationIndex());
    }

    @Test
    void followerRejectsAllRequests() {
        Driver follower = follower();
        for (Event request :
                List.of(
                        new Event.ReadRequested(5),
                        new Event.MembersRequested(5, Configuration.of(List.of(1, 2))),
                        new Event.TransferRequested(5, 3))) {
            assertEquals(
                    List.of(new Effect.Refused(5, Rejection.NOT_LEADER, 2)),
                    follower.step(request));
        }
    }

    @Test
    void proposalNeedsACommand() {
        Driver follower = follower();
        assertThrows(
                IllegalArgumentException.class,
                () -> follower.step(new Event.Proposed(5, List.of())));
    }

    @Test
    void repliesFromAnEarlierTermAreIgnored() {
        Driver driver = started(new HardState(5, HardState.NONE), new MemoryLog());
        for (Message late :
                List.of(
                        new Message.PreVoteReply(2, 1, 4, false),
                        new Message.RequestVoteReply(2, 1, 4, true),
                        new Message.AppendEntriesReply(2, 1, 4, 0, 1),
                        new Message.AppendEntriesRejected(2, 1, 4, 0, 0, 1, 1),
                        new Message.InstallSnapshotReply(2, 1, 4, 3, 0, 1),
                        new Message.TimeoutNow(2, 1, 4))) {
            assertEquals(List.of(), driver.receive(late));
        }
    }

    @Test
    void acknowledgementOfEntriesThatWereNeverSentIsIgnored() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        for (long index : new long[] {2, Long.MAX_VALUE}) {
            Message reply = new Message.AppendEntriesReply(2, 1, 1, index, 0);
            assertEquals(
                    List.of(
                            new Effect.Ignored(
                                    reply, "the reply acknowledges entries that were never sent")),
                    leader.receive(reply));
        }
        assertEquals(0, leader.node.commitIndex());
        leader.acknowledge(2, 1);
        assertEquals(1, leader.node.commitIndex());
    }

    @Test
    void replyToAHeartbeatThatWasNeverSentIsIgnored() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        leader.acknowledge(2, 1);
        for (Message reply :
                List.of(
                        new Message.AppendEntriesReply(2, 1, 1, 1, Long.MAX_VALUE),
                        new Message.AppendEntriesRejected(2, 1, 1, 1, 0, 1, Long.MAX_VALUE),
                        new Message.InstallSnapshotReply(2, 1, 1, 1, 1, Long.MAX_VALUE))) {
            assertEquals(
                    List.of(
                            new Effect.Ignored(
                                    reply, "the reply refers to a heartbeat that was never sent")),
                    leader.receive(reply));
        }
        // If any of these replies counted, this read would be confirmed without a majority.
        assertEquals(
                List.of(), only(Effect.ReadReady.class, leader.step(new Event.ReadRequested(5))));
    }

    @Test
    void snapshotThatIsNotNewerIsIgnored() {
        Driver follower = follower();
        assertEquals(List.of(), follower.step(new Event.SnapshotTaken(SnapshotMeta.NONE)));
        assertEquals(0, follower.node.compactedIndex());
    }

    @Test
    void unexpectedRestoredSnapshotIsIgnored() {
        Driver follower = follower();
        SnapshotMeta meta = new SnapshotMeta(30, 1, MEMBERS);
        assertEquals(List.of(), follower.step(new Event.SnapshotRestored(meta)));
        assertEquals(2, follower.node.lastIndex());
    }

    @Test
    void heartbeatsAreAcknowledgedDuringASnapshotInstallation() {
        RaftNode node = follower().node;
        SnapshotMeta meta = new SnapshotMeta(30, 1, MEMBERS);
        node.step(
                new Event.Received(
                        new Message.InstallSnapshot(
                                2, 1, 1, meta, 0, ByteString.utf8("0123456789"), true, 1)));
        List<Effect> written = node.step(new Event.SnapshotWritten(30, 10));
        assertEquals(List.of(new Effect.Restore(meta)), written);
        assertEquals(
                List.of(new Message.AppendEntriesReply(1, 2, 1, 2, 2)),
                sent(node.step(new Event.Received(heartbeat(2, 1, 2, 1, 2, 2)))));
        // Another leader also receives the commit index, once its term is persisted.
        List<Effect> next = node.step(new Event.Received(heartbeat(3, 2, 2, 1, 2, 1)));
        long ticket = only(Effect.Persist.class, next).get(0).ticket();
        assertEquals(
                List.of(new Message.AppendEntriesReply(1, 3, 2, 2, 1)),
                sent(node.step(new Event.Persisted(ticket))));
    }
}
