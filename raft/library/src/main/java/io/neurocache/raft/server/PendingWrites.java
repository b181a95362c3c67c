package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.Payload;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proposed writes: those of the current event loop iteration, which are proposed together, and
 * those in the log that have not been applied yet.
 *
 * <p>Bounded by the core's limit for uncommitted entries.
 */
final class PendingWrites {
    private static final ErrorReply NOT_CONFIRMED =
            new ErrorReply(ErrorCode.TIMEOUT, "the write was not confirmed in time");

    /** Another leader's entry was committed at the same index, so the write will never happen. */
    private static final ErrorReply REPLACED =
            new ErrorReply(ErrorCode.NO_LEADER, "another leader replaced the write");

    private final int maxBatchBytes;
    private final List<Payload.Command> commands = new ArrayList<>();
    private final List<PendingOperation> batchProposals = new ArrayList<>();
    private final Deque<Slot> waiting = new ArrayDeque<>();
    private int batchBytes;
    private long batchId;

    /** A write and its position in the log. */
    private record Slot(long index, long term, PendingOperation proposal) {}

    PendingWrites(int maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
    }

    /** Adds a write to the batch; returns true if the batch should be proposed now. */
    boolean add(PendingOperation proposal, ByteString command) {
        commands.add(new Payload.Command(command));
        batchProposals.add(proposal);
        batchBytes += command.length();
        return batchBytes >= maxBatchBytes;
    }

    boolean hasBatch() {
        return !commands.isEmpty();
    }

    /** Returns the number of writes in the log that have not been applied. */
    int waiting() {
        return waiting.size();
    }

    /** Takes the current batch; {@link #accepted} or {@link #rejected} must follow. */
    Event.Proposed batch(long proposalId) {
        batchId = proposalId;
        Event.Proposed batch = new Event.Proposed(proposalId, commands);
        commands.clear();
        batchBytes = 0;
        return batch;
    }

    /**
     * Handles the batch's position in the log. Older writes from that index on are no longer in
     * this log, but another server may still have and commit them (§5.4.2, figure 8).
     */
    void accepted(Effect.Accepted accepted) {
        while (!waiting.isEmpty() && waiting.getLast().index() >= accepted.firstIndex()) {
            waiting.removeLast().proposal().failed(NOT_CONFIRMED);
        }
        long index = accepted.firstIndex();
        for (PendingOperation proposal : batchProposals) {
            waiting.addLast(new Slot(index++, accepted.term(), proposal));
        }
        batchProposals.clear();
    }

    /** Handles a rejected batch; does nothing if the id is not the batch's. */
    void rejected(long proposalId, ErrorReply reason) {
        if (proposalId != batchId) {
            return;
        }
        batchProposals.forEach(proposal -> proposal.failed(reason));
        batchProposals.clear();
    }

    /**
     * Returns the proposal that a committed entry comes from, or null. Proposals for earlier
     * indices fail, and so does one for this index if it was made in another term.
     */
    @Nullable PendingOperation of(long index, long term) {
        while (!waiting.isEmpty() && waiting.getFirst().index() <= index) {
            Slot slot = waiting.getFirst();
            if (slot.index() == index && slot.term() == term) {
                return slot.proposal();
            }
            waiting.removeFirst();
            slot.proposal().failed(slot.index() == index ? REPLACED : NOT_CONFIRMED);
        }
        return null;
    }

    /** Removes the proposal of an entry that has been applied. */
    void applied(long index) {
        if (!waiting.isEmpty() && waiting.getFirst().index() == index) {
            waiting.removeFirst();
        }
    }

    /** Fails writes whose deadline has passed. Their outcome is unknown. */
    void expire(long nowNanos) {
        while (!waiting.isEmpty()
                && waiting.getFirst().proposal().deadlineNanos() - nowNanos <= 0) {
            waiting.removeFirst().proposal().failed(NOT_CONFIRMED);
        }
    }
}
