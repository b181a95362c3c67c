package io.neurocache.edge.model.coherence;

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
     * Long#MAX_VALUE} if there never was.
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
     * Submits a purge.
     *
     * @param callback called once, on any thread, within a bounded time
     */
    void purge(Purge purge, Consumer<Outcome> callback);

    /**
     * Asks whether the purges up to a log index are confirmed. Calls back like {@link #purge};
     * {@link Reason#REJECTED} means that the log has no such index.
     */
    void findPending(long index, Consumer<Outcome> callback);

    sealed interface Outcome {
        /** Returns the outcome for uploads, which no edge serves without a lease. */
        default Outcome ofUploads() {
            return this;
        }

        /**
         * It is in the log, and every edge applies it when it is reached.
         *
         * @param index of its log entry; objects as of this index are not covered
         * @param isFound whether an edge that has applied it had one of its keys
         * @param pending the nodes that may still serve the old content, ordered by id
         */
        record Committed(long index, boolean isFound, List<PendingNode> pending)
                implements Outcome {
            /** Returns whether every edge has applied it or serves nothing from its cache. */
            public boolean isConfirmed() {
                return pending.isEmpty();
            }

            @Override
            public Outcome ofUploads() {
                List<PendingNode> leased =
                        pending.stream()
                                .filter(each -> each.leaseMillis() > 0)
                                .map(each -> new PendingNode(each.node(), each.leaseMillis(), 0))
                                .toList();
                return new Committed(index, isFound, leased);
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
        NO_LEADER,
        /** The cluster is overloaded. The purge was not executed. */
        OVERLOADED,
        TIMEOUT,
        REJECTED
    }
}
