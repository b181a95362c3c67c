package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.Event;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Linearizable reads. All reads of one event loop iteration are confirmed by the core together.
 *
 * <p>Bounded by the number of requests that each connection may have in flight.
 */
final class PendingReads {
    private static final ErrorReply NOT_CONFIRMED =
            new ErrorReply(ErrorCode.TIMEOUT, "no majority confirmed the leader in time");

    private List<Confirmation> batch = new ArrayList<>();
    private final Deque<Batch> submitted = new ArrayDeque<>();

    private boolean hasUrgentRead;

    private record Batch(long readId, List<Confirmation> reads) {}

    void add(Confirmation read) {
        batch.add(read);
        hasUrgentRead = true;
    }

    /** Adds a read that can wait for the next heartbeat. */
    void addLazily(Confirmation read) {
        batch.add(read);
    }

    boolean hasBatch() {
        return !batch.isEmpty();
    }

    /** Starts a batch with all reads added so far; {@link #ready} or {@link #rejected} ends it. */
    Event submit(long id) {
        Event read = hasUrgentRead ? new Event.ReadRequested(id) : new Event.LazyReadRequested(id);
        submitted.addLast(new Batch(id, batch));
        batch = new ArrayList<>();
        hasUrgentRead = false;
        return read;
    }

    /** Confirms all reads of a batch, as the state machine has reached their read index. */
    void ready(long readId, long readIndex) {
        take(readId).forEach(read -> read.confirmed(readIndex));
    }

    void rejected(long readId, ErrorReply reason) {
        take(readId).forEach(read -> read.failed(reason));
    }

    private List<Confirmation> take(long readId) {
        for (var batches = submitted.iterator(); batches.hasNext(); ) {
            Batch next = batches.next();
            if (next.readId() == readId) {
                batches.remove();
                return next.reads();
            }
        }
        // The deadline passed before the core replied.
        return List.of();
    }

    void expire(long nowNanos) {
        while (!submitted.isEmpty() && isOver(submitted.getFirst(), nowNanos)) {
            submitted.removeFirst().reads().forEach(read -> read.failed(NOT_CONFIRMED));
        }
    }

    /** All reads of a batch arrived in the same iteration, so the first deadline applies to all. */
    private static boolean isOver(Batch batch, long nowNanos) {
        Check.invariant(!batch.reads().isEmpty(), "an empty batch of reads was submitted");
        return batch.reads().getFirst().deadlineNanos() - nowNanos <= 0;
    }
}
