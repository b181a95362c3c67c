package io.neurocache.cluster.server;

/**
 * A node's right to serve from its cache (docs/internals/decisions/0009). Times are on its own
 * monotonic clock.
 *
 * @param staleNanos how long after its end responses of origins may still be served
 * @param index the log index that must have been applied; 0 if there never was a lease
 */
public record Lease(long endNanos, long staleNanos, long index) {
    /** Returns the lease of a node that never had one. */
    public static Lease none(long nowNanos) {
        return new Lease(nowNanos, 0, 0);
    }

    /**
     * Returns whether a stored response may be served.
     *
     * @param nowNanos the clock, read after the lookup
     * @param seenIndex the applied log index before the lookup. It detects a lease that was lost
     *     and renewed since then, with a purge that the lookup may have missed
     * @param allowedNanos how long after the end the response's route allows it
     */
    public boolean covers(long nowNanos, long seenIndex, long allowedNanos) {
        return nowNanos - endNanos < Math.min(staleNanos, allowedNanos) && seenIndex >= index;
    }

    /** Returns this lease, but with no later end and no longer time after it than given. */
    Lease atMost(long latestEndNanos, long maxStaleNanos) {
        long end = latestEndNanos - endNanos < 0 ? latestEndNanos : endNanos;
        return new Lease(end, Math.min(staleNanos, maxStaleNanos), index);
    }
}
