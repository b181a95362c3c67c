package io.neurocache.edge.model.coherence;

import java.util.List;
import java.util.function.Consumer;

/**
 * The interface through which the node submits purges to its cluster and checks its lease. The
 * lease is the node's time-limited permission to serve from its cache, and expires if the node
 * loses contact with the cluster (see docs/internals/design.md).
 *
 * <p>Implementations must be thread-safe and must not block.
 */
public interface Cluster {

    /**
     * Returns whether the node may currently serve a stored response. The result depends on the
     * time, so call this after the cache lookup and just before starting the response.
     *
     * @param seenIndex the value of {@link #appliedIndex} before the lookup. If the lease has been
     *     lost and renewed since then, the new lease is not valid for this lookup.
     * @param staleNanos how long the route allows responses to be served after the lease has
     *     expired. The cluster may impose a shorter limit.
     */
    boolean mayServe(long seenIndex, long staleNanos);

    /**
     * Returns whether the node holds a valid lease, which allows it to serve any stored response.
     *
     * @see #mayServe
     */
    default boolean isLeased(long seenIndex) {
        return mayServe(seenIndex, 0);
    }

    /**
     * Returns how long the node has been without a lease, in nanoseconds. The result is 0 if it
     * holds a lease, and {@link Long#MAX_VALUE} if it has never held one.
     */
    long lostForNanos();

    /**
     * Returns the index of the last log entry that this node has applied. The node reads this index
     * before each fetch and stores it with the response, so that it can tell which purges came
     * later.
     */
    long appliedIndex();

    /**
     * Returns the index of the last purge that this node has applied. The result is at most {@link
     * #appliedIndex}. A peer must have applied that purge too before it may send content to this
     * node.
     */
    long lastPurgeIndex();

    ActivePurges activePurges();

    /**
     * Submits a purge to the cluster.
     *
     * @param callback receives the outcome. It is called exactly once within a bounded time, and
     *     may run on any thread.
     */
    void purge(Purge purge, Consumer<Outcome> callback);

    /**
     * Checks whether all purges up to the given log index have been confirmed. The callback is
     * invoked as for {@link #purge}, and receives {@link Reason#REJECTED} if the log does not
     * contain that index.
     */
    void findPending(long index, Consumer<Outcome> callback);

    /** The result of submitting a purge or checking its progress. */
    sealed interface Outcome {
        /**
         * Returns this outcome as it applies to uploaded objects. These objects are never served
         * without a lease, so nodes whose lease has expired do not count as pending.
         */
        default Outcome ofUploads() {
            return this;
        }

        /**
         * Indicates that the purge is committed to the log, so every node will eventually apply it.
         *
         * @param index the index of the purge's log entry. Objects fetched after that entry was
         *     applied are not affected.
         * @param isFound whether any node that has applied the purge had one of its keys in the
         *     cache
         * @param pending the nodes that may still serve the old content, ordered by ID
         */
        record Committed(long index, boolean isFound, List<PendingNode> pending)
                implements Outcome {
            /**
             * Returns whether every node has either applied the purge or stopped serving from its
             * cache.
             */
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
         * Indicates that the purge failed or could not be confirmed. It may still take effect
         * later.
         *
         * @param message an explanation for the client
         */
        record Unknown(Reason reason, String message) implements Outcome {}
    }

    /**
     * A node that has not yet acknowledged a purge.
     *
     * @param leaseMillis how much longer the node may hold its lease
     * @param staleMillis how long the node may continue to serve cached origin responses after its
     *     lease expires
     */
    record PendingNode(int node, long leaseMillis, long staleMillis) {}

    /** The reason why a purge was not confirmed. */
    enum Reason {
        NO_LEADER,
        /** The purge was not executed because the cluster is overloaded. */
        OVERLOADED,
        TIMEOUT,
        REJECTED
    }
}
