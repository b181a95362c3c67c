package io.neurocache.edge.cache.upstream;

import java.time.Duration;
import java.util.Set;

/**
 * Decides whether a cache miss should look for the object on the nodes that used to own its key.
 * Keys move whenever the nodes in a zone or their weights change, and these lookups keep the new
 * owners from fetching everything from the origin again.
 *
 * <p>A node that was still empty when the keys moved is never asked, so a new cluster performs no
 * lookups. A lookup that finds nothing only delays the response. After many consecutive failures,
 * the node therefore performs lookups for only a sample of its misses, until a lookup succeeds.
 *
 * <p>This class is thread-safe.
 */
final class Handover {
    private static final Duration DURATION = Duration.ofHours(1);

    /** The number of consecutive unsuccessful peer requests after which misses are sampled. */
    private static final int MAX_FAILURES = 512;

    private static final int SAMPLE_INTERVAL = 16;

    private Set<Integer> holders = Set.of();
    private long startNanos;
    private long failures;
    private long misses;

    /**
     * Starts a new handover period, because keys have moved.
     *
     * @param mayHold the IDs of the peers in this zone that may hold objects at this time
     */
    synchronized void start(long nowNanos, Set<Integer> mayHold) {
        holders = mayHold;
        startNanos = nowNanos;
        failures = 0;
    }

    /**
     * Returns the IDs of the peers that may be asked as previous owners. Call this once for each
     * miss.
     */
    synchronized Set<Integer> candidates(long nowNanos) {
        boolean shouldAsk =
                nowNanos - startNanos < DURATION.toNanos()
                        && (failures < MAX_FAILURES || ++misses % SAMPLE_INTERVAL == 0);
        return shouldAsk ? holders : Set.of();
    }

    /** Records whether a previous owner was able to supply the requested object. */
    synchronized void record(boolean wasFound) {
        failures = wasFound ? 0 : failures + 1;
    }
}
