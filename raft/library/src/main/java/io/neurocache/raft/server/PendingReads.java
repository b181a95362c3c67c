package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.Event;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Linearizable reads. All reads of one event loop iteration are confirmed by the core together.
 *
 * <p>Bounded by the number of requests that each connection may have in flight.
 */
final class PendingReads {
    private static final ErrorReply NOT_CONFIRMED =
            new ErrorReply(ErrorCode.TIMEOUT, "no majority confirmed the leader in time");

    private List<Confirmation> batch = new ArrayList<>();
    private boolean hasUrgentRead;

    /** The batches that the core has yet to confirm, by their id and oldest first. */
    private final SequencedMap<Long, List<Confirmation>> submitted = new LinkedHashMap<>();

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
        submitted.put(id, batch);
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

    /** Returns no reads if their deadline passed before the core replied. */
    private List<Confirmation> take(long readId) {
        return Objects.requireNonNullElse(submitted.remove(readId), List.of());
    }

    void expire(long nowNanos) {
        while (!submitted.isEmpty() && isOver(submitted.firstEntry().getValue(), nowNanos)) {
            submitted.pollFirstEntry().getValue().forEach(read -> read.failed(NOT_CONFIRMED));
        }
    }

    /** All reads of a batch arrived in the same iteration, so the first deadline applies to all. */
    private static boolean isOver(List<Confirmation> batch, long nowNanos) {
        Check.invariant(!batch.isEmpty(), "an empty batch of reads was submitted");
        return batch.getFirst().deadlineNanos() - nowNanos <= 0;
    }
}
