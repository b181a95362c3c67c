package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.wire.ErrorReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes and linearizable reads that this server has passed to the core. Those of one event
 * loop iteration go there together.
 */
final class Proposals {
    private final Consumer<Event> core;
    private final PendingWrites writes;
    private final PendingReads reads = new PendingReads();
    private long lastId;
    private boolean hasUrgentRead;

    /**
     * Creates an instance without requests.
     *
     * @param maxBatchBytes the size of commands at which they are proposed at once
     * @param lastId all ids are higher than this
     * @param core gets the events
     */
    Proposals(int maxBatchBytes, long lastId, Consumer<Event> core) {
        this.writes = new PendingWrites(maxBatchBytes);
        this.lastId = lastId;
        this.core = core;
    }

    /** Returns an id for an event. */
    long nextId() {
        return ++lastId;
    }

    /** Adds a write to the current batch. */
    void write(ByteString command, PendingOperation proposal) {
        if (writes.add(proposal, command)) {
            propose();
        }
    }

    /** Adds a read to the current batch. */
    void read(Confirmation read) {
        reads.add(read);
        hasUrgentRead = true;
    }

    /** Adds a read to the current batch that can wait for the next heartbeat. */
    void readLazily(Confirmation read) {
        reads.add(read);
    }

    /** Passes the current batches to the core. */
    void submit() {
        propose();
        if (reads.hasBatch()) {
            long id = nextId();
            reads.submit(id);
            Event read =
                    hasUrgentRead ? new Event.ReadRequested(id) : new Event.LazyReadRequested(id);
            hasUrgentRead = false;
            core.accept(read);
        }
    }

    private void propose() {
        if (writes.hasBatch()) {
            Event.Proposed batch = writes.batch(nextId());
            lastId += batch.commands().size() - 1;
            core.accept(batch);
        }
    }

    /** Handles the position of a batch of writes in the log. */
    void accepted(Effect.Accepted accepted) {
        writes.accepted(accepted);
    }

    /** Handles a rejected batch. */
    void rejected(long id, ErrorReply reason) {
        reads.rejected(id, reason);
        writes.rejected(id, reason);
    }

    /** Confirms a batch of reads, whose index the state machine has applied. */
    void ready(Effect.ReadReady ready) {
        reads.ready(ready.readId(), ready.readIndex());
    }

    /** Returns the proposal that a committed entry comes from, or null. */
    @Nullable PendingOperation of(Entry entry) {
        return writes.of(entry.index(), entry.term());
    }

    /** Removes the proposal of an entry that has been applied. */
    void applied(Entry entry) {
        writes.applied(entry.index());
    }

    /** Ends the requests whose deadline has passed. */
    void expire(long nowNanos) {
        writes.expire(nowNanos);
        reads.expire(nowNanos);
    }
}
