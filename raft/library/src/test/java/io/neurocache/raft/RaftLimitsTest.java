package io.neurocache.raft;

import static io.neurocache.raft.Driver.only;
import static io.neurocache.raft.Driver.sent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.InvariantViolation;
import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Effect.StepDownCause;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the limits of the core: windows, bytes, timeouts, and a stalled disk. */
class RaftLimitsTest {
    private static final int ELECTION_TICKS = Driver.CONFIG.electionTimeoutTicks();

    /** Returns the leader of three servers. Follower 2 has all entries, follower 3 is silent. */
    private static Driver leader() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        leader.acknowledge(2, 1);
        return leader;
    }

    private static List<Message.AppendEntries> appendsTo(int to, List<Effect> effects) {
        return sent(Message.AppendEntries.class, effects).stream()
                .filter(message -> message.to() == to && !message.entries().isEmpty())
                .toList();
    }

    @Test
    void aFollowerIsSentNoMoreThanItsWindow() {
        Driver leader = leader();
        int sent = 0;
        for (int i = 0; i < 10; i++) {
            sent += appendsTo(2, leader.propose(i, "x")).size();
        }
        assertEquals(Driver.CONFIG.maxInflightMessages(), sent);
        List<Message.AppendEntries> next = appendsTo(2, leader.acknowledge(2, 3));
        // Two slots are free. The first message takes all waiting entries.
        assertEquals(1, next.size());
        assertEquals(6, next.get(0).entries().size());
    }

    @Test
    void messageSizeIsLimitedExceptForASingleEntry() {
        Driver leader = leader();
        String[] commands =
                IntStream.range(0, 30).mapToObj(i -> "x".repeat(68)).toArray(String[]::new);
        List<Message.AppendEntries> sent = appendsTo(2, leader.propose(1, commands));
        assertEquals(List.of(10, 10, 10), sent.stream().map(m -> m.entries().size()).toList());
        leader.acknowledge(2, 31);
        List<Message.AppendEntries> large = appendsTo(2, leader.propose(1, "x".repeat(5_000), "y"));
        assertEquals(List.of(1, 1), large.stream().map(m -> m.entries().size()).toList());
    }

    @Test
    void onlyOneProbeIsInFlight() {
        Driver leader = leader();
        assertEquals(List.of(), appendsTo(3, leader.propose(1, "x")));
        assertEquals(1, appendsTo(3, leader.acknowledge(3, 1)).size());
    }

    @Test
    void lostEntriesAreDetectedByTheNextRoundAndSentAgain() {
        Driver leader = leader();
        leader.propose(1, "lost");
        List<Effect> round = leader.tick(2);
        Message.AppendEntries heartbeat =
                sent(Message.AppendEntries.class, round).stream()
                        .filter(message -> message.to() == 2)
                        .findFirst()
                        .orElseThrow();
        assertEquals(2, heartbeat.prevLogIndex());
        List<Effect> effects =
                leader.receive(
                        new Message.AppendEntriesRejected(2, 1, 1, 2, 0, 2, heartbeat.round()));
        assertEquals(1, appendsTo(2, effects).size());
        assertEquals(1, appendsTo(2, effects).get(0).prevLogIndex());
        assertEquals(PeerStatus.State.PROBE, leader.node.peers().get(0).state());
    }

    @Test
    void lateRejectionIsIgnored() {
        Driver leader = leader();
        leader.propose(1, "x");
        leader.acknowledge(2, 2);
        leader.receive(new Message.AppendEntriesRejected(2, 1, 1, 2, 0, 1, 0));
        assertEquals(PeerStatus.State.REPLICATE, leader.node.peers().get(0).state());
        assertEquals(3, leader.node.peers().get(0).nextIndex());
    }

    @Test
    void proposalBeyondTheLimitIsRejectedCompletely() {
        Driver leader = leader();
        leader.propose(1, "x".repeat(9_000));
        long last = leader.node.lastIndex();
        List<Effect> effects = leader.propose(2, "a", "x".repeat(1_000));
        assertEquals(List.of(new Effect.Refused(2, Rejection.OVERLOADED, 1)), effects);
        assertEquals(last, leader.node.lastIndex());
        leader.acknowledge(2, last);
        assertEquals(1, only(Effect.Accepted.class, leader.propose(3, "b")).size());
    }

    @Test
    void largeProposalIsAcceptedIfNothingIsUncommitted() {
        Driver leader = leader();
        assertEquals(1, only(Effect.Accepted.class, leader.propose(1, "x".repeat(50_000))).size());
    }

    @Test
    void followerRejectsProposalsAndNamesTheLeader() {
        Driver follower = Driver.of(1, 1, 2, 3);
        assertEquals(
                List.of(new Effect.Refused(4, Rejection.NO_LEADER, 0)), follower.propose(4, "x"));
        follower.receive(new Message.AppendEntries(3, 1, 1, 0, 0, List.of(), 0, 1));
        assertEquals(
                List.of(new Effect.Refused(5, Rejection.NOT_LEADER, 3)), follower.propose(5, "x"));
    }

    @Test
    @DisplayName("Dissertation §6.2: A leader steps down if no majority answers for a timeout")
    void aLeaderWithoutAQuorumStepsDown() {
        Driver leader = leader();
        leader.tick(ELECTION_TICKS);
        assertInstanceOf(Leader.class, leader.node.role());
        assertEquals(
                List.of(new Effect.SteppedDown(1, StepDownCause.NO_QUORUM)),
                only(Effect.SteppedDown.class, leader.tick()));
    }

    @Test
    void leaderWithAStalledDiskStepsDownAndDoesNotCampaign() {
        Driver leader = leader();
        leader.syncAtOnce = false;
        leader.propose(1, "x");
        List<Effect> effects = leader.step(new Event.StorageStalled());
        assertEquals(
                List.of(new Effect.SteppedDown(1, StepDownCause.STORAGE_STALLED)),
                only(Effect.SteppedDown.class, effects));
        assertEquals(List.of(), sent(leader.tick(10 * ELECTION_TICKS)));
        leader.sync();
        assertEquals(2, sent(Message.PreVote.class, leader.tick(2 * ELECTION_TICKS)).size());
    }

    @Test
    void stallThatEndedBeforeItsReportIsIgnored() {
        Driver leader = leader();
        assertEquals(List.of(), leader.step(new Event.StorageStalled()));
        assertInstanceOf(Leader.class, leader.node.role());
    }

    @Test
    void leaderThatCannotApplyStepsDownAndCampaignsLater() {
        Driver leader = leader();
        assertEquals(
                List.of(new Effect.SteppedDown(1, StepDownCause.APPLYING_STALLED)),
                only(Effect.SteppedDown.class, leader.step(new Event.ApplyingStalled())));
        assertEquals(List.of(), sent(leader.tick(10 * ELECTION_TICKS)));
        // The server still does not campaign after an unrelated write has completed.
        leader.receive(new Message.RequestVote(2, 1, 2, 9, 1, false));
        assertEquals(List.of(), sent(leader.tick(10 * ELECTION_TICKS)));
        leader.step(new Event.ApplyingResumed());
        assertEquals(2, sent(Message.PreVote.class, leader.tick(2 * ELECTION_TICKS)).size());
    }

    @Test
    void heartbeatsAreAcknowledgedDuringAWrite() {
        Driver follower = Driver.of(1, 1, 2, 3);
        follower.receive(new Message.AppendEntries(2, 1, 1, 0, 0, List.of(), 0, 1));
        follower.syncAtOnce = false;
        Entry entry = new Entry(1, 1, MemoryLog.command("x"));
        follower.receive(new Message.AppendEntries(2, 1, 1, 0, 0, List.of(entry), 0, 1));
        assertEquals(
                List.of(new Message.AppendEntriesReply(1, 2, 1, 0, 2)),
                sent(follower.receive(new Message.AppendEntries(2, 1, 1, 1, 1, List.of(), 0, 2))));
    }

    @Test
    void followerWithAStalledDiskLimitsItsMemory() {
        Driver follower = Driver.of(1, 1, 2, 3);
        follower.receive(new Message.AppendEntries(2, 1, 1, 0, 0, List.of(), 0, 1));
        follower.syncAtOnce = false;
        for (long prev = 0; prev < 100; prev++) {
            Entry entry = new Entry(1, prev + 1, MemoryLog.command("x".repeat(968)));
            follower.receive(
                    new Message.AppendEntries(
                            2, 1, 1, prev, prev == 0 ? 0 : 1, List.of(entry), 0, 1));
        }
        assertEquals(11, follower.node.lastIndex());
    }

    @Test
    void acknowledgementsWaitUntilTheTermIsPersisted() {
        MemoryLog log = MemoryLog.ofTerms(1, 1);
        Driver follower = Driver.of(1, new HardState(1, HardState.NONE), log, 1, 2, 3);
        follower.syncAtOnce = false;
        Message heartbeat = new Message.AppendEntries(2, 1, 2, 2, 1, List.of(), 0, 1);
        assertEquals(List.of(), sent(follower.receive(heartbeat)));
        assertEquals(List.of(new Message.AppendEntriesReply(1, 2, 2, 2, 1)), sent(follower.sync()));
    }

    @Test
    void candidateRequestsVotesAfterItsOwnVoteIsPersisted() {
        Driver driver = Driver.of(1, 1, 2, 3);
        driver.syncAtOnce = false;
        driver.tick(2 * ELECTION_TICKS);
        driver.receive(new Message.PreVoteReply(2, 1, 1, true));
        assertEquals(List.of(), sent(driver.receive(new Message.PreVoteReply(3, 1, 1, true))));
        assertEquals(List.of(), sent(driver.tick(5 * ELECTION_TICKS)));
        assertEquals(1, driver.node.currentTerm());
        assertEquals(2, sent(Message.RequestVote.class, driver.sync()).size());
    }

    @Test
    void reportOfAnUnknownWriteIsABug() {
        Driver driver = Driver.of(1, 1, 2, 3);
        assertThrows(InvariantViolation.class, () -> driver.step(new Event.Persisted(1)));
    }

    @Test
    void messageForAnotherServerIsIgnored() {
        Driver driver = Driver.of(1, 1, 2, 3);
        assertEquals(
                List.of(),
                driver.receive(new Message.AppendEntries(2, 3, 9, 0, 0, List.of(), 0, 1)));
        assertEquals(0, driver.node.currentTerm());
    }

    @Test
    void transferTargetCampaignsAfterItHasAllEntries() {
        Driver leader = leader();
        leader.propose(1, "x");
        List<Effect> asked = leader.step(new Event.TransferRequested(2, 2));
        assertEquals(1, only(Effect.Accepted.class, asked).size());
        assertEquals(List.of(), sent(Message.TimeoutNow.class, asked));
        assertEquals(
                List.of(new Effect.Refused(3, Rejection.TRANSFERRING, 1)), leader.propose(3, "y"));
        assertEquals(
                List.of(new Message.TimeoutNow(1, 2, 1)),
                sent(Message.TimeoutNow.class, leader.acknowledge(2, 2)));
    }

    @Test
    void slowTransferIsAborted() {
        Driver leader = leader();
        leader.step(new Event.TransferRequested(2, 3));
        for (int i = 0; i < ELECTION_TICKS; i++) {
            for (Message.AppendEntries round : sent(Message.AppendEntries.class, leader.tick())) {
                leader.receive(new Message.AppendEntriesReply(2, 1, 1, 1, round.round()));
            }
        }
        assertEquals(1, only(Effect.Accepted.class, leader.propose(3, "y")).size());
    }

    @Test
    void transferWithoutATargetSelectsTheMostUpToDateVoter() {
        Cluster cluster = Cluster.of(3);
        Driver old = cluster.leader();
        cluster.run(old.id, new Event.TransferRequested(1, HardState.NONE));
        assertEquals(1, cluster.leaders().size());
        assertTrue(cluster.leaders().get(0) != old);
    }

    @Test
    void transferTargetMustBeAnotherVoter() {
        Driver leader = leader();
        for (int to : new int[] {1, 7}) {
            assertEquals(
                    List.of(new Effect.Refused(2, Rejection.INVALID_TARGET, 1)),
                    leader.step(new Event.TransferRequested(2, to)));
        }
    }

    @Test
    void uncommittedBytesCanReachButNotExceedTheLimit() {
        Driver leader = leader();
        leader.propose(1, "x".repeat(968));
        // The leader has already used 1,000 bytes of its limit for a command and the overhead of
        // its entry.
        assertEquals(
                List.of(new Effect.Refused(2, Rejection.OVERLOADED, 1)),
                leader.propose(2, "x".repeat(9_001)));
        assertEquals(1, only(Effect.Accepted.class, leader.propose(3, "x".repeat(9_000))).size());
    }

    @Test
    void followerWithAStalledDiskAcknowledgesHeartbeats() {
        Driver follower = Driver.of(1, 1, 2, 3);
        follower.receive(new Message.AppendEntries(2, 1, 1, 0, 0, List.of(), 0, 1));
        follower.syncAtOnce = false;
        Entry entry = new Entry(1, 1, MemoryLog.command("x".repeat(20_000)));
        follower.receive(new Message.AppendEntries(2, 1, 1, 0, 0, List.of(entry), 0, 1));
        assertEquals(
                List.of(new Message.AppendEntriesReply(1, 2, 1, 0, 2)),
                sent(follower.receive(new Message.AppendEntries(2, 1, 1, 1, 1, List.of(), 0, 2))));
    }
}
