package io.neurocache.edge.cache.purging;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of a purge that has been queued in the {@link Invalidator}. Callers poll the
 * ticket instead of registering a callback, so that a purge that is stuck for hours does not keep
 * timed-out requests in memory.
 *
 * <p>This class is thread-safe.
 */
final class PurgeTicket {
    /** The progress of a purge. Every state other than {@link #WAITING} is final. */
    enum State {
        WAITING,
        /** The purge will be submitted later, and the client should not wait for it. */
        DEFERRED,
        /** No node serves the old content anymore. */
        CONFIRMED,
        /** The purge is in the cluster's log, but some nodes had not applied it in time. */
        COMMITTED,
        /** The purge was dropped from a full queue or rejected by the cluster. */
        FAILED
    }

    private volatile State state = State.WAITING;
    private volatile @Nullable PurgeTicket successor;

    State state() {
        PurgeTicket last = this;
        for (PurgeTicket next = successor; next != null; next = next.successor) {
            last = next;
        }
        return last.state;
    }

    void complete(State outcome) {
        state = outcome;
    }

    /** Links this ticket to an identical queued purge, whose state it reports from now on. */
    void mergeInto(PurgeTicket other) {
        successor = other;
    }
}
