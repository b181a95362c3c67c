package io.neurocache.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the outcomes of writes when the leader changes. */
class PendingWritesTest {
    private static final ErrorReply NO = new ErrorReply(ErrorCode.OVERLOADED, "no");
    private static final ByteString COMMAND = ByteString.utf8("{}");
    private static final int MAX_BATCH_BYTES = 10;

    private final PendingWrites pendingWrites = new PendingWrites(MAX_BATCH_BYTES);
    private final List<Outcome> outcomes = new ArrayList<>();

    private void add(long id) {
        add(id, Long.MAX_VALUE);
    }

    private void add(long id, long deadlineNanos) {
        pendingWrites.add(new Outcome.Request(id, deadlineNanos, outcomes), COMMAND);
    }

    /** Adds a batch of writes that the core accepts, with consecutive ids. */
    private void accepted(long firstId, int count, long firstIndex, long term) {
        for (long id = firstId; id < firstId + count; id++) {
            add(id);
        }
        pendingWrites.batch(firstId);
        pendingWrites.accepted(new Effect.Accepted(firstId, count, firstIndex, term));
    }

    private void applied(long index, long term) {
        if (pendingWrites.of(index, term) instanceof Outcome.Request own) {
            own.confirmed(index);
        }
        pendingWrites.applied(index);
    }

    /** Returns, for each id with a reply, whether the write may have happened. */
    private Map<Long, Boolean> mayHaveHappened() {
        Map<Long, Boolean> doubts = new TreeMap<>();
        for (Outcome outcome : outcomes) {
            if (outcome.error() != null) {
                doubts.put(outcome.id(), outcome.error().code().mayHaveHappened());
            }
        }
        return doubts;
    }

    @Test
    void batchIsDueAtTheMessageSize() {
        for (int i = 1; i < MAX_BATCH_BYTES / COMMAND.length(); i++) {
            assertFalse(pendingWrites.add(new Outcome.Request(i, 0, outcomes), COMMAND));
        }
        assertTrue(pendingWrites.add(new Outcome.Request(5, 0, outcomes), COMMAND));
        Event.Proposed batch = pendingWrites.batch(1);
        assertEquals(5, batch.commands().size());
        assertFalse(pendingWrites.hasBatch());
    }

    @Test
    void succeedsWhenTheEntryIsApplied() {
        accepted(1, 3, 10, 1);
        applied(10, 1);
        assertEquals(List.of(Outcome.succeeded(1, 10)), outcomes);
        applied(11, 1);
        applied(12, 1);
        assertEquals(
                List.of(
                        Outcome.succeeded(1, 10),
                        Outcome.succeeded(2, 11),
                        Outcome.succeeded(3, 12)),
                outcomes);
        assertEquals(0, pendingWrites.waiting());
    }

    @Test
    void writeIsLostIfAnotherLeadersEntryReplacesIt() {
        accepted(1, 2, 10, 1);
        applied(10, 2);
        assertEquals(Map.of(1L, false), mayHaveHappened());
        applied(11, 2);
        assertEquals(Map.of(1L, false, 2L, false), mayHaveHappened());
    }

    @Test
    void truncatedWriteMayStillHappen() {
        accepted(1, 3, 10, 1);
        // Leader again in term 3: all servers kept the first write, the others were truncated.
        accepted(7, 1, 11, 3);
        assertEquals(Map.of(2L, true, 3L, true), mayHaveHappened());
        applied(10, 1);
        applied(11, 3);
        assertEquals(
                List.of(Outcome.succeeded(1, 10), Outcome.succeeded(7, 11)),
                outcomes.subList(2, 4));
    }

    @Test
    void outcomeIsUnknownIfASnapshotCoversTheEntry() {
        accepted(1, 2, 10, 1);
        applied(11, 1);
        outcomes.getFirst().assertFailed(ErrorCode.TIMEOUT, "not confirmed");
        assertEquals(1, outcomes.getFirst().id());
        assertEquals(Outcome.succeeded(2, 11), outcomes.getLast());
    }

    @Test
    void rejectsOnlyTheRejectedBatch() {
        accepted(1, 1, 10, 1);
        add(2);
        add(3);
        pendingWrites.batch(5);
        pendingWrites.rejected(4, NO);
        assertEquals(List.of(), outcomes, "another proposal was rejected");
        pendingWrites.rejected(5, NO);
        assertEquals(List.of(new Outcome(2, 0, NO), new Outcome(3, 0, NO)), outcomes);
        pendingWrites.rejected(5, NO);
        assertEquals(2, outcomes.size(), "a batch is rejected once");
        applied(10, 1);
        assertEquals(Outcome.succeeded(1, 10), outcomes.getLast());
    }

    @Test
    void outcomeIsUnknownAfterTheDeadline() {
        add(1, 100);
        add(2, 200);
        pendingWrites.batch(1);
        pendingWrites.accepted(new Effect.Accepted(1, 2, 10, 1));
        pendingWrites.expire(99);
        assertEquals(List.of(), outcomes);
        pendingWrites.expire(100);
        assertEquals(1, outcomes.size());
        outcomes.getFirst().assertFailed(ErrorCode.TIMEOUT, "not confirmed");
        applied(10, 1);
        applied(11, 1);
        assertEquals(Outcome.succeeded(2, 11), outcomes.getLast());
        assertEquals(2, outcomes.size());
    }
}
