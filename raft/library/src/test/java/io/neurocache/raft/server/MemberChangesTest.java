package io.neurocache.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.MemoryLog;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.sim.SimulationPlan;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests membership changes and leadership transfers from the leader's point of view. */
class MemberChangesTest {
    private final List<Event> events = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();

    private final MemberChanges changes = changes(Configuration.of(List.of(1, 2, 3)));

    private long lastId;

    private MemberChanges changes(Configuration members) {
        RaftNode node =
                new RaftNode(
                        1,
                        SimulationPlan.QUICK_RAFT,
                        HardState.INITIAL,
                        new MemoryLog(),
                        members,
                        new SplittableRandom(1));
        return new MemberChanges(node, TreeMap::new, _ -> "", this::nextId, events::add);
    }

    private long nextId() {
        return ++lastId;
    }

    private void transfer(int to) {
        changes.transferLeadership(to, new Outcome.Request(1, Long.MAX_VALUE, outcomes));
        changes.accepted(new Effect.Accepted(lastId, 0, 0, 1));
        changes.steppedDown(StepDownCause.HIGHER_TERM);
        changes.leaderChanged(HardState.NONE);
        assertEquals(List.of(), outcomes);
    }

    @Test
    void transferIsConfirmedWhenTheNextLeaderIsKnown() {
        transfer(2);
        changes.leaderChanged(2);
        assertTrue(outcomes.getFirst().isSuccess());
    }

    @Test
    void aTransferToANonVoterIsRejectedWithTheReason() {
        changes.transferLeadership(4, new Outcome.Request(1, Long.MAX_VALUE, outcomes));
        changes.rejected(
                lastId, new ErrorReply(ErrorCode.INVALID_REQUEST, "invalid membership change"));
        outcomes.getFirst()
                .assertFailed(ErrorCode.INVALID_REQUEST, "only be transferred to another voter");
    }

    @Test
    void transferFailsIfAnotherServerIsElected() {
        transfer(2);
        changes.leaderChanged(3);
        outcomes.getFirst().assertFailed(ErrorCode.TIMEOUT, "not confirmed");
    }

    @Test
    void untargetedTransferSucceedsWithAnyNewLeader() {
        transfer(HardState.NONE);
        changes.leaderChanged(3);
        assertTrue(outcomes.getFirst().isSuccess());
    }

    @Test
    void untargetedTransferFailsIfTheLeaderIsReelected() {
        transfer(HardState.NONE);
        changes.leaderChanged(1);
        outcomes.getFirst().assertFailed(ErrorCode.TIMEOUT, "not confirmed");
    }

    @Test
    void overlappingChangeBuildsOnThePreviousChange() {
        Configuration target = Configuration.of(List.of(1, 2));
        Configuration joint = target.jointFrom(Configuration.of(List.of(1, 2, 3)));
        changes(joint).remove(2, new Outcome.Request(1, Long.MAX_VALUE, outcomes));
        assertEquals(
                List.of(new Event.MembersRequested(lastId, Configuration.of(List.of(1)))), events);
    }

    @Test
    void rejectsAChangeTooLargeToStore() {
        List<Integer> voters = IntStream.rangeClosed(1, Configuration.MAX_VOTERS).boxed().toList();
        Configuration full = Configuration.of(voters).withLearner(100);
        MemberEndpoints longest =
                new MemberEndpoints("\u00e4".repeat(250) + ":1", "\u00e4".repeat(250) + ":2");
        Map<Integer, MemberEndpoints> addresses = new TreeMap<>();
        voters.forEach(id -> addresses.put(id, longest));

        changes(full).promote(100, new Outcome.Request(1, Long.MAX_VALUE, outcomes));
        changes(full).add(101, longest, false, new Outcome.Request(2, Long.MAX_VALUE, outcomes));
        changes(full)
                .change(
                        full.withAddresses(addresses),
                        new Outcome.Request(3, Long.MAX_VALUE, outcomes));

        outcomes.get(0).assertFailed(ErrorCode.INVALID_REQUEST, "at most 64 voters");
        outcomes.get(1).assertFailed(ErrorCode.INVALID_REQUEST, "at most 64 voters");
        outcomes.get(2).assertFailed(ErrorCode.INVALID_REQUEST, "use shorter host names");
        assertEquals(List.of(), events);
        changes(full).add(101, longest, true, new Outcome.Request(4, Long.MAX_VALUE, outcomes));
        assertEquals(1, events.size(), "a learner is added");
    }

    @Test
    void leaderWithAFullDiskTriesEachSuccessor() {
        Set<Integer> asked = new TreeSet<>();
        for (int i = 0; i < 2; i++) {
            changes.passLeadership(0);
            changes.leaderChanged(1);
            if (events.getLast() instanceof Event.TransferRequested request) {
                asked.add(request.to());
            }
        }
        assertEquals(Set.of(2, 3), asked);
    }
}
