package io.neurocache.raft;

import static io.neurocache.raft.Driver.only;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no numeric value in a peer's message can crash a server or prevent elections. */
class PeerMessageLimitsTest {
    private static final long ADVANCE = MessageHandler.MAX_TERM_ADVANCE;

    private static Message heartbeat(long term) {
        return new Message.AppendEntries(2, 1, term, 0, 0, List.of(), 0, 1);
    }

    @Test
    void termIsAdoptedUpToTheLimit() {
        Driver follower = Driver.of(1, 1, 2, 3);
        assertEquals(List.of(), only(Effect.Ignored.class, follower.receive(heartbeat(ADVANCE))));
        assertEquals(ADVANCE, follower.node.currentTerm());
        assertEquals(2, follower.node.leader());
    }

    @Test
    void termBeyondTheLimitIsApproachedInSteps() {
        Driver follower = Driver.of(1, 1, 2, 3);
        Message message = heartbeat(ADVANCE + 1);
        assertEquals(
                List.of(new Effect.Ignored(message, "the sender's term is too far ahead")),
                only(Effect.Ignored.class, follower.receive(message)));
        assertEquals(ADVANCE, follower.node.currentTerm());
        assertEquals(HardState.NONE, follower.node.leader());
        follower.receive(message);
        assertEquals(ADVANCE + 1, follower.node.currentTerm());
        assertEquals(2, follower.node.leader());
    }

    @Test
    void clusterElectsALeaderAfterTheHighestTerm() {
        Cluster cluster = Cluster.of(3);
        Driver old = cluster.leader();
        for (int i = 0; i < 3; i++) {
            cluster.run(old.id, new Event.Received(refusal(old.id, Long.MAX_VALUE)));
        }
        cluster.propose(1, "x");
        cluster.tick(5);
        assertThat(cluster.leader().node.currentTerm()).isGreaterThan(3 * ADVANCE);
        cluster.drivers.values().forEach(each -> assertEquals(List.of("x"), each.commands()));
    }

    private static Message refusal(int to, long term) {
        return new Message.RequestVoteReply(to % 3 + 1, to, term, false);
    }

    @Test
    @Tag("long")
    void noNumberStopsAServerOrPreventsElections() {
        for (int target : new int[] {1, 2}) {
            for (long term : new long[] {1, 2, Long.MAX_VALUE}) {
                for (Message message : messages(target % 3 + 1, target, term, Long.MAX_VALUE)) {
                    survive(target, message);
                }
            }
        }
    }

    private static void survive(int target, Message message) {
        Cluster cluster = Cluster.of(3);
        cluster.propose(1, "a", "b");
        cluster.tick(5);
        cluster.run(target, new Event.Received(message));
        cluster.tick(40);
        cluster.propose(2, "c");
        cluster.tick(5);
        for (Driver each : cluster.drivers.values()) {
            assertEquals(List.of("a", "b", "c"), each.commands(), message.toString());
        }
    }

    /** Returns messages of each kind, each with one field set to {@code number}. */
    private static List<Message> messages(int from, int to, long term, long number) {
        Configuration members = Configuration.of(List.of(1, 2, 3));
        ByteString data = ByteString.utf8("x");
        List<Message> all = new ArrayList<>();
        all.add(new Message.PreVote(from, to, term, number, 1));
        all.add(new Message.PreVote(from, to, term, 3, number));
        all.add(new Message.PreVoteReply(from, to, term, true));
        all.add(new Message.PreVoteReply(from, to, term, false));
        all.add(new Message.RequestVote(from, to, term, number, 1, true));
        all.add(new Message.RequestVote(from, to, term, 3, number, true));
        all.add(new Message.RequestVoteReply(from, to, term, true));
        all.add(new Message.RequestVoteReply(from, to, term, false));
        all.add(new Message.AppendEntries(from, to, term, number, 1, List.of(), 0, 1));
        all.add(new Message.AppendEntries(from, to, term, 3, number, List.of(), 0, 1));
        all.add(new Message.AppendEntries(from, to, term, 3, 1, List.of(), number, 1));
        all.add(new Message.AppendEntries(from, to, term, 3, 1, List.of(), 0, number));
        all.add(new Message.AppendEntriesReply(from, to, term, number, 0));
        all.add(new Message.AppendEntriesReply(from, to, term, 1, number));
        all.add(new Message.AppendEntriesRejected(from, to, term, number, 0, 1, 1));
        all.add(new Message.AppendEntriesRejected(from, to, term, 3, number, 1, 1));
        all.add(new Message.AppendEntriesRejected(from, to, term, 3, 0, number, 1));
        all.add(new Message.AppendEntriesRejected(from, to, term, 3, 0, 1, number));
        all.add(new Message.InstallSnapshotReply(from, to, term, number, 0, 1));
        all.add(new Message.InstallSnapshotReply(from, to, term, 1, number, 1));
        all.add(new Message.InstallSnapshotReply(from, to, term, 1, 0, number));
        SnapshotMeta unknown = new SnapshotMeta(Long.MAX_VALUE, 1, members);
        SnapshotMeta later = new SnapshotMeta(9, Long.MAX_VALUE, members);
        all.add(new Message.InstallSnapshot(from, to, term, unknown, 0, data, true, 1));
        all.add(new Message.InstallSnapshot(from, to, term, later, number, data, true, 1));
        all.add(new Message.InstallSnapshot(from, to, term, SnapshotMeta.NONE, 0, data, true, 1));
        all.add(new Message.TimeoutNow(from, to, term));
        return all;
    }

    @Test
    void requestThatContradictsCommittedEntriesIsIgnored() {
        Driver follower = Driver.of(1, new HardState(1, 0), MemoryLog.ofTerms(1, 1), 1, 2, 3);
        follower.receive(new Message.AppendEntries(2, 1, 1, 2, 1, List.of(), 2, 1));
        assertEquals(2, follower.node.commitIndex());
        Entry other = new Entry(2, 1, new Payload.Noop());
        for (Message request :
                List.of(
                        new Message.AppendEntries(3, 1, 2, 2, 2, List.of(), 2, 1),
                        new Message.AppendEntries(3, 1, 2, 0, 0, List.of(other), 2, 1))) {
            assertEquals(
                    List.of(
                            new Effect.Ignored(
                                    request, "the message conflicts with committed entries")),
                    only(Effect.Ignored.class, follower.receive(request)));
        }
        assertEquals(2, follower.node.lastIndex());
        assertEquals(1, follower.node.term(1));
    }
}
