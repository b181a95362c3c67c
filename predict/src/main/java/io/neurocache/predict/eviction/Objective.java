package io.neurocache.predict.eviction;

/** What a policy maximizes: the values of {@code --objective}. */
public enum Objective {
    /** The share of requests served from the cache. */
    HITS,
    /** The share of requested bytes served from the cache. */
    BYTES,
    /** The time that visitors do not have to wait for origins. */
    TIME,
    /** What origins charge for requests and traffic. */
    MONEY;

    /**
     * Brings prices into the range of a policy: both 100 bytes at .01 per gigabyte and 20 GB at .1.
     */
    private static final double PRICE_SCALE = 1.0 / 64;

    /** Returns whether misses differ by their {@linkplain #missCost cost}. */
    public boolean hasCosts() {
        return this == TIME || this == MONEY;
    }

    /**
     * Returns what a miss costs, for {@link Policy#admit}.
     *
     * @param fetchPrice what the origins charge for a million such fetches
     */
    public float missCost(double fetchMillis, double fetchPrice) {
        return (float) (this == MONEY ? fetchPrice * PRICE_SCALE : this == TIME ? fetchMillis : 1);
    }
}
