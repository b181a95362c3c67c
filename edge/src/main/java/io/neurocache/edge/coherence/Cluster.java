package io.neurocache.edge.coherence;

import java.util.List;
import java.util.function.Consumer;

/**
 * The edge's view of its cluster: purges and the lease (docs/internals/decisions/0009).
 *
 * <p>Safe from any thread; no method blocks.
 */
public interface Cluster {

    /**
     * Returns whether a stored response may be served. Reads the clock, so call it after the lookup
     * and before the response starts.
     *
     * @param seenIndex the {@link #appliedIndex} before the lookup. A lease that was lost and
     *     renewed since then does not cover the lookup
     * @param staleNanos for how long after the lease the response's route allows it. The cluster
     *     may allow less
     */
    boolean mayServe(long seenIndex, long staleNanos);

    /** Returns whether there is a lease, so that any stored response {@link #mayServe}. */
    default boolean isLeased(long seenIndex) {
        return mayServe(seenIndex, 0);
    }

    /**
     * Returns for how many nanoseconds there has been no lease: 0 if there is one, {@link
     * Long#MAX_VALUE} if there never was .
     */
    long lostForNanos();

    /**
     * Returns the index up to which the log has been applied here, including purges. A fetched
     * response is stored as of the index that was read before the fetch.
     */
    long appliedIndex();

    /**
     * Returns the index of the last purge applied here, at most {@link #appliedIndex}. A peer that
     * serves this edge must have applied as much.
     */
    long lastPurgeIndex();

    ActivePurges activePurges();

    /**
     * Submits a purge. When the outcome is {@link Outcome.Done}, every edge of the cluster has
     * applied it or serves nothing from its cache.
     *
     * @param callback called once, on any thread, within a bounded time
     */
    void purge(Purge purge, Consumer<Outcome> callback);

    /**
     * Asks whether the purges up to a log index are confirmed. Calls back like {@link #purge};
     * {@link Reason#REJECTED} means that the log has no such index.
     */
    void findPending(long index, Consumer<Outcome> callback);

    /** The outcome of a purge. */
    sealed interface Outcome {
        /**
         * Every edge has applied it.
         *
         * @param index of its log entry; objects as of this index are not covered
         * @param isFound whether any edge had one of its keys; false for other purges
         */
        record Done(long index, boolean isFound) implements Outcome {}

        /**
         * It is committed, and every edge applies it when it is reached. Until then, some may serve
         * the old content.
         *
         * @param isFound as for {@link Done}, of the edges that have applied it
         * @param nodes at least one, ordered by id
         */
        record Pending(long index, boolean isFound, List<PendingNode> nodes) implements Outcome {
            /** Returns the outcome for uploads, which no edge serves without a lease. */
            public Outcome ofUploads() {
                List<PendingNode> leased =
                        nodes.stream()
                                .filter(each -> each.leaseMillis() > 0)
                                .map(each -> new PendingNode(each.node(), each.leaseMillis(), 0))
                                .toList();
                return leased.isEmpty()
                        ? new Done(index, isFound)
                        : new Pending(index, isFound, leased);
            }
        }

        /**
         * It failed or has not been confirmed. It may still take effect later.
         *
         * @param message an explanation for the client
         */
        record Unknown(Reason reason, String message) implements Outcome {}
    }

    /**
     * A node that has not acknowledged a purge.
     *
     * @param leaseMillis for how long it may still hold a lease
     * @param staleMillis for how long after that it may serve responses of origins
     */
    record PendingNode(int node, long leaseMillis, long staleMillis) {}

    /** Why a purge was not confirmed. */
    enum Reason {
        /** There is no known leader. */
        NO_LEADER,
        /** The cluster is overloaded. The purge was not executed. */
        OVERLOADED,
        /** There was no reply in time. */
        TIMEOUT,
        /** The cluster rejected the purge. */
        REJECTED
    }
}
