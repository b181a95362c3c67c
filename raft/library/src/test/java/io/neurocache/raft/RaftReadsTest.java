package io.neurocache.raft;

import static io.neurocache.raft.Driver.only;
import static io.neurocache.raft.Driver.sent;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.raft.Effect.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests linearizable reads (§8; §6.4 of the dissertation). */
class RaftReadsTest {
    private static final RaftConfig THREE_READS = new RaftConfig(10, 2, 1000, 4, 10_000, 3, 10, 2);

    private static Driver leader(RaftConfig config) {
        Configuration members = Configuration.of(List.of(1, 2, 3));
        Driver leader =
                new Driver(1, config, HardState.INITIAL, new MemoryLog(), members).elected();
        leader.acknowledge(2, 1);
        return leader;
    }

    private static List<Effect> answerRound(Driver leader, List<Effect> round) {
        Message.AppendEntries heartbeat = sent(Message.AppendEntries.class, round).get(0);
        long term = leader.node.currentTerm();
        return leader.receive(
                new Message.AppendEntriesReply(
                        heartbeat.to(), 1, term, leader.node.lastIndex(), heartbeat.round()));
    }

    @Test
    @DisplayName("§8 A leader exchanges heartbeats with a majority before it answers a read")
    void readWaitsForAHeartbeatRound() {
        Driver leader = leader(Driver.CONFIG);
        List<Effect> asked = leader.step(new Event.ReadRequested(5));
        assertEquals(List.of(), only(Effect.ReadReady.class, asked));
        assertEquals(2, sent(Message.AppendEntries.class, asked).size());
        List<Effect> answered = answerRound(leader, asked);
        assertEquals(List.of(new Effect.ReadReady(5, 1)), only(Effect.ReadReady.class, answered));
    }

    @Test
    void lazyReadWaitsForTheNextHeartbeat() {
        Driver leader = leader(Driver.CONFIG);
        List<Effect> earlier = leader.tick(Driver.CONFIG.heartbeatTicks());
        assertEquals(List.of(), leader.step(new Event.LazyReadRequested(5)));
        assertEquals(List.of(), only(Effect.ReadReady.class, answerRound(leader, earlier)));
        List<Effect> answered = answerRound(leader, leader.tick(Driver.CONFIG.heartbeatTicks()));
        assertEquals(List.of(new Effect.ReadReady(5, 1)), only(Effect.ReadReady.class, answered));
    }

    @Test
    void lazyReadOfANewLeaderWaitsForItsFirstCommit() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        leader.step(new Event.LazyReadRequested(5));
        long round = sent(Message.AppendEntries.class, leader.tick(2)).getFirst().round();
        List<Effect> answered =
                leader.receive(
                        new Message.AppendEntriesReply(2, 1, leader.node.currentTerm(), 0, round));
        assertEquals(List.of(), only(Effect.ReadReady.class, answered));
    }

    @Test
    void earlierRoundDoesNotConfirmARead() {
        Driver leader = leader(Driver.CONFIG);
        List<Effect> heartbeat = leader.tick(Driver.CONFIG.heartbeatTicks());
        leader.step(new Event.ReadRequested(5));
        assertEquals(List.of(), only(Effect.ReadReady.class, answerRound(leader, heartbeat)));
    }

    @Test
    void readsDuringARoundShareTheNextOne() {
        Driver leader = leader(Driver.CONFIG);
        List<Effect> first = leader.step(new Event.ReadRequested(1));
        List<Effect> later = new ArrayList<>(leader.step(new Event.ReadRequested(2)));
        later.addAll(leader.step(new Event.ReadRequested(3)));
        assertEquals(List.of(), sent(later));
        List<Effect> answered = answerRound(leader, first);
        assertEquals(List.of(new Effect.ReadReady(1, 1)), only(Effect.ReadReady.class, answered));
        assertEquals(
                List.of(new Effect.ReadReady(2, 1), new Effect.ReadReady(3, 1)),
                only(Effect.ReadReady.class, answerRound(leader, answered)));
    }

    @Test
    @DisplayName("§8 A leader answers no read before it has committed an entry of its term")
    void newLeaderAnswersReadsAfterItsFirstCommit() {
        Driver leader = Driver.of(1, 1, 2, 3).elected();
        assertEquals(List.of(), sent(leader.step(new Event.ReadRequested(1))));
        List<Effect> committed = leader.acknowledge(2, 1);
        assertEquals(
                List.of(new Effect.ReadReady(1, 1)),
                only(Effect.ReadReady.class, answerRound(leader, committed)));
    }

    @Test
    void singleServerAnswersReadsImmediately() {
        Driver leader = Driver.of(1, 1).elected();
        assertEquals(
                List.of(new Effect.ReadReady(9, 1)),
                only(Effect.ReadReady.class, leader.step(new Event.ReadRequested(9))));
    }

    @Test
    void readsAreRejectedWhenTheLeaderStepsDown() {
        Driver leader = leader(Driver.CONFIG);
        leader.step(new Event.ReadRequested(1));
        leader.step(new Event.ReadRequested(2));
        List<Effect> effects = leader.receive(new Message.RequestVoteReply(2, 1, 9, false));
        assertEquals(
                List.of(
                        new Effect.Refused(1, Rejection.NO_LEADER, HardState.NONE),
                        new Effect.Refused(2, Rejection.NO_LEADER, HardState.NONE)),
                only(Effect.Refused.class, effects));
    }

    @Test
    void tooManyReadsAreRejected() {
        Driver leader = leader(THREE_READS);
        for (int i = 0; i < 3; i++) {
            leader.step(new Event.ReadRequested(i));
        }
        assertEquals(
                List.of(new Effect.Refused(3, Rejection.OVERLOADED, 1)),
                leader.step(new Event.ReadRequested(3)));
    }

    @Test
    void oneRoundConfirmsAllWaitingReads() {
        Driver leader = leader(Driver.CONFIG);
        List<Effect> first = leader.step(new Event.ReadRequested(0));
        List<Effect.ReadReady> expected = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            assertEquals(List.of(), leader.step(new Event.ReadRequested(i)));
            expected.add(new Effect.ReadReady(i, 1));
        }
        List<Effect> second = answerRound(leader, first);
        assertEquals(expected, only(Effect.ReadReady.class, answerRound(leader, second)));
    }

    @Test
    void answeredReadAllowsAnother() {
        Driver leader = leader(THREE_READS);
        for (int i = 0; i < 10; i++) {
            List<Effect> asked = leader.step(new Event.ReadRequested(i));
            assertEquals(
                    List.of(new Effect.ReadReady(i, 1)),
                    only(Effect.ReadReady.class, answerRound(leader, asked)));
        }
    }

    @Test
    void confirmedReadIsRejectedIfItsIndexWasNotApplied() {
        Driver leader = leader(Driver.CONFIG);
        leader.syncAtOnce = false;
        leader.propose(1, "x");
        leader.acknowledge(2, 2);
        leader.acknowledge(3, 2);
        assertEquals(2, leader.node.commitIndex());
        assertEquals(1, leader.node.lastApplied());
        List<Effect> asked = leader.step(new Event.ReadRequested(5));
        assertEquals(List.of(), only(Effect.ReadReady.class, answerRound(leader, asked)));
        List<Effect> effects = leader.receive(new Message.RequestVoteReply(2, 1, 9, false));
        assertEquals(
                List.of(new Effect.Refused(5, Rejection.NO_LEADER, HardState.NONE)),
                only(Effect.Refused.class, effects));
    }
}
