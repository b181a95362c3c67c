package io.neurocache.neurod.config;

import io.neurocache.predict.eviction.Objective;

/** What the learned eviction policy maximizes: the values of {@code --objective}. */
public enum CacheObjective {
    /** The share of requests served from the cache. */
    HITS(Objective.HITS),
    /** The share of bytes served from the cache, which reduces the traffic of origins. */
    BYTES(Objective.BYTES),
    /** The time that visitors do not have to wait for origins. */
    TIME(Objective.COST),
    /** What origins charge for requests and traffic. */
    MONEY(Objective.COST);

    private static final float NANOS_PER_MILLI = 1e6f;

    /**
     * Brings prices into the range of a policy: both 100 bytes at .01 per gigabyte and 20 GB at .1.
     */
    private static final double PRICE_SCALE = 1.0 / 64;

    private final Objective objective;

    CacheObjective(Objective objective) {
        this.objective = objective;
    }

    public Objective objective() {
        return objective;
    }

    /**
     * Returns what a miss costs, for {@link io.neurocache.predict.eviction.Policy#admit}.
     *
     * @param fetchNanos how long the fetch took
     * @param fetchPrice what the origins charge for a million such fetches
     */
    public float missCost(long fetchNanos, double fetchPrice) {
        return this == MONEY ? (float) (fetchPrice * PRICE_SCALE) : fetchNanos / NANOS_PER_MILLI;
    }
}
