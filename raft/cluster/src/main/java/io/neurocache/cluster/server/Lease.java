package io.neurocache.cluster.server;

/**
 * A node's time-limited permission to serve from its cache (see docs/internals/design.md). All
 * times refer to the node's own monotonic clock.
 *
 * @param staleNanos the grace period after the lease expires, during which the node may still serve
 *     cached origin responses
 * @param index the log index that the node must have applied, or 0 if it has never held a lease
 */
public record Lease(long endNanos, long staleNanos, long index) {
    /** Returns an expired lease, for a node that has never been granted one. */
    public static Lease none(long nowNanos) {
        return new Lease(nowNanos, 0, 0);
    }

    /**
     * Returns whether this lease allows a stored response to be served.
     *
     * @param nowNanos the current time, which must be read after the cache lookup
     * @param seenIndex the log index that had been applied before the lookup. This index reveals
     *     whether the lease was lost and renewed since the lookup began, in which case the lookup
     *     may have missed a purge.
     * @param allowedNanos the grace period that the response's route allows after the lease expires
     */
    public boolean covers(long nowNanos, long seenIndex, long allowedNanos) {
        return nowNanos - endNanos < Math.min(staleNanos, allowedNanos) && seenIndex >= index;
    }

    /**
     * Returns a copy of this lease with its end time and grace period capped at the given values.
     */
    Lease atMost(long latestEndNanos, long maxStaleNanos) {
        long end = latestEndNanos - endNanos < 0 ? latestEndNanos : endNanos;
        return new Lease(end, Math.min(staleNanos, maxStaleNanos), index);
    }
}
