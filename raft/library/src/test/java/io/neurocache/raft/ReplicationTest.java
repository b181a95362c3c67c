package io.neurocache.raft;

import static io.neurocache.raft.Driver.sent;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests log replication by a leader (§5.3), and the entries that it retains for members. */
class ReplicationTest {
    private static final int TIMEOUT_TICKS = Driver.CONFIG.electionTimeoutTicks();

    private static RaftConfig config(int maxAppendBytes, int maxInflightMessages) {
        return new RaftConfig(10, 2, maxAppendBytes, maxInflightMessages, 100_000, 100, 10, 2);
    }

    private static Driver leader(RaftConfig config, MemoryLog log) {
        HardState hardState = new HardState(log.term(log.lastIndex()), HardState.NONE);
        Configuration members = Configuration.of(List.of(1, 2, 3));
        return new Driver(1, config, hardState, log, members).elected();
    }

    private static List<Message.AppendEntries> appendsTo(int to, List<Effect> effects) {
        return sent(Message.AppendEntries.class, effects).stream()
                .filter(message -> message.to() == to && !message.entries().isEmpty())
                .toList();
    }

    @ParameterizedTest
    @DisplayName("End of §5.3: A rejection names a term, and the leader skips all of it at once")
    @CsvSource({
        // The leader has 1 1 1 4 4 5 5 6 6 6 and was rejected at index 10. Columns: conflictTerm,
        // conflictIndex, and the index where the leader continues.
        "0, 8, 8", // a log that ends at 7
        "4, 4, 6", // 1 1 1 4 4 4 4 4 4 4: after the leader's last entry of the same term
        "5, 6, 8", // 1 1 1 4 4 5 5 5 5 5
        "3, 7, 4", // 1 1 1 2 2 2 3 3 3 3: none of the member's terms from index 4 on is in the
        // leader's log
        "2, 2, 2", // 1 2 2 2 2 2 2 2 2 2: the member has no entry of the previous term
        "7, 9, 9", // 1 1 1 4 4 5 5 6 7 7
        "7, 11, 10" // never after the rejected index
    })
    void aRefusalSkipsWholeTerms(long conflictTerm, long conflictIndex, long next) {
        MemoryLog log = MemoryLog.ofTerms(1, 1, 1, 4, 4, 5, 5, 6, 6, 6);
        Driver leader = leader(Driver.CONFIG, log);
        long term = leader.node.currentTerm();
        List<Effect> effects =
                leader.receive(
                        new Message.AppendEntriesRejected(
                                2, 1, term, 10, conflictTerm, conflictIndex, 1));
        PeerStatus status = leader.node.peers().get(0);
        assertEquals(PeerStatus.State.PROBE, status.state());
        assertEquals(next, status.nextIndex());
        assertEquals(next - 1, appendsTo(2, effects).get(0).prevLogIndex());
    }

    @Test
    void memberThatLostItsLogReceivesItAgain() {
        Driver leader = leader(Driver.CONFIG, new MemoryLog());
        leader.propose(1, "x");
        leader.acknowledge(2, 2);
        List<Message.AppendEntries> heartbeats = List.of();
        while (heartbeats.isEmpty()) {
            heartbeats = sent(Message.AppendEntries.class, leader.tick());
        }
        long round = heartbeats.get(0).round();
        List<Effect> effects = leader.receive(rejected(leader, 2, round));
        assertEquals(List.of(1L), firstIndices(appendsTo(2, effects)));
        assertEquals(0, leader.node.peers().get(0).matchIndex());
        assertEquals(2, leader.node.commitIndex());
    }

    @Test
    void lateRejectionOfAcknowledgedEntriesIsIgnored() {
        Driver leader = leader(Driver.CONFIG, new MemoryLog());
        leader.propose(1, "x");
        leader.acknowledge(2, 2);
        assertEquals(List.of(), appendsTo(2, leader.receive(rejected(leader, 2, 0))));
        assertEquals(2, leader.node.peers().get(0).matchIndex());
    }

    /** Returns a leader whose member 2 has an empty log. */
    private static Message rejected(Driver leader, long prevLogIndex, long round) {
        return new Message.AppendEntriesRejected(
                2, 1, leader.node.currentTerm(), prevLogIndex, 0, 1, round);
    }

    @Test
    void messagesToOneMemberPerStepAreLimited() {
        Driver leader = leader(config(100, 64), new MemoryLog());
        proposeFullMessages(leader, 20);
        List<Message.AppendEntries> sent = appendsTo(2, leader.acknowledge(2, 1));
        assertEquals(List.of(2L, 3L, 4L, 5L), firstIndices(sent));
        assertEquals(List.of(6L, 7L, 8L, 9L), firstIndices(appendsTo(2, leader.tick())));
    }

    @Test
    void windowIsAlsoLimitedInBytes() {
        Driver leader = leader(config(100, 64), new MemoryLog());
        proposeFullMessages(leader, 20);
        leader.acknowledge(2, 1);
        leader.tick();
        assertEquals(8, leader.node.peers().get(0).inflightMessages());
        assertEquals(List.of(), appendsTo(2, leader.tick()));
        assertEquals(List.of(10L, 11L), firstIndices(appendsTo(2, leader.acknowledge(2, 3))));
    }

    /** Returns commands that result in entries of 100 bytes each. */
    private static void proposeFullMessages(Driver leader, int count) {
        for (int i = 0; i < count; i++) {
            leader.propose(i, "x".repeat(68));
        }
    }

    private static List<Long> firstIndices(List<Message.AppendEntries> messages) {
        return messages.stream().map(message -> message.entries().get(0).index()).toList();
    }

    @Test
    void entriesReadForOneMemberAreReadAgainAfterTheLogHasGrown() {
        Driver leader = leader(config(1_000, 1), new MemoryLog());
        leader.acknowledge(2, 1);
        assertEquals(1, appendsTo(2, leader.propose(1, "x")).size());
        assertEquals(List.of(), sent(leader.propose(2, "y")));
        List<Message.AppendEntries> sent = appendsTo(3, leader.acknowledge(3, 1));
        assertEquals(List.of(2L), firstIndices(sent));
        assertEquals(2, sent.get(0).entries().size());
    }

    @Test
    void slightlyLaggingMemberIsServedFromMemory() {
        MemoryLog log = new MemoryLog();
        Driver leader = leader(Driver.CONFIG, log);
        leader.acknowledge(2, 1);
        for (int i = 2; i <= 20; i++) {
            leader.propose(i, "x");
            leader.acknowledge(2, i);
        }
        assertEquals(20, leader.node.lastApplied());
        int before = log.reads;
        assertEquals(List.of(2L), firstIndices(appendsTo(3, leader.acknowledge(3, 1))));
        assertEquals(before, log.reads);
    }

    /** Returns a leader's view of voters 2 and 3 and learner 4, with a snapshot up to index 5. */
    @Nested
    class Members {
        private final ServerState serverState = server();
        private final Replication replication = new Replication(serverState);

        private static ServerState server() {
            Configuration members =
                    new Configuration(
                            new TreeSet<>(List.of(1, 2, 3)),
                            new TreeSet<>(),
                            new TreeSet<>(List.of(4)));
            MemoryLog log = new MemoryLog();
            log.restore(new SnapshotMeta(5, 1, members));
            HardState hardState = new HardState(1, HardState.NONE);
            return new ServerState(
                    1, Driver.CONFIG, hardState, log, members, new SplittableRandom(1));
        }

        private Progress member(int id) {
            return Objects.requireNonNull(replication.get(id));
        }

        @BeforeEach
        void someTimeHasPassed() {
            tick(3 * TIMEOUT_TICKS);
        }

        private void tick(int ticks) {
            for (int i = 0; i < ticks; i++) {
                serverState.tick();
            }
        }

        private void hear(int id) {
            member(id).recordReply(1, serverState.now());
        }

        @Test
        void mostUpToDateVoterMustHaveRepliedWithinATimeout() {
            hear(2);
            replication.acknowledged(member(2), 5);
            tick(1);
            hear(3);
            tick(TIMEOUT_TICKS - 1);
            assertEquals(2, replication.mostUpToDateVoter());
            tick(1);
            assertEquals(3, replication.mostUpToDateVoter());
            tick(1);
            assertEquals(HardState.NONE, replication.mostUpToDateVoter());
        }

        @Test
        void firstOfEquallyUpToDateVotersIsSelected() {
            hear(2);
            hear(3);
            assertEquals(2, replication.mostUpToDateVoter());
            replication.acknowledged(member(3), 5);
            assertEquals(3, replication.mostUpToDateVoter());
        }

        @Test
        void learnerIsNeverSelectedAsASuccessor() {
            hear(4);
            replication.acknowledged(member(4), 5);
            assertEquals(HardState.NONE, replication.mostUpToDateVoter());
        }

        @Test
        void retainsTheLogForATransferUpToTenSilentTimeouts() {
            hear(2);
            member(2).needsSnapshot(new SnapshotSender(serverState, 2));
            tick(10 * TIMEOUT_TICKS - 1);
            assertEquals(5, replication.retainedAbove());
            tick(1);
            assertEquals(Long.MAX_VALUE, replication.retainedAbove());
            hear(2);
            assertEquals(5, replication.retainedAbove());
        }

        /** The member behaves like one with a full disk, which still replies to heartbeats. */
        @Test
        void logIsNotRetainedForAMemberThatStoresNothing() {
            hear(2);
            member(2).needsSnapshot(new SnapshotSender(serverState, 2));
            for (int i = 1; i < 1200; i++) {
                tick(TIMEOUT_TICKS);
                hear(2);
            }
            assertEquals(5, replication.retainedAbove());
            tick(TIMEOUT_TICKS);
            hear(2);
            assertEquals(Long.MAX_VALUE, replication.retainedAbove());
        }
    }
}
