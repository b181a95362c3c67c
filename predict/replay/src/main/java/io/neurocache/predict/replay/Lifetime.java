package io.neurocache.predict.replay;

/**
 * The settings that determine when a replay's responses expire and what happens afterward.
 *
 * @param seconds how long a response stays fresh, or infinity if responses never expire
 * @param prefetchSeconds the time that refreshes may take from the origin in a day
 * @param staleSeconds how long an expired response is served while it is revalidated
 */
record Lifetime(double seconds, long prefetchSeconds, long staleSeconds) {
    static final Lifetime FOREVER = new Lifetime(Double.POSITIVE_INFINITY, 0, 0);

    /**
     * The settings to assume if the user gives no lifetime. Prefetching is off because simulating
     * it is slow.
     */
    static final Lifetime TYPICAL = new Lifetime(600, 0, 0);

    boolean prefetches() {
        return prefetchSeconds > 0;
    }

    boolean expires() {
        return Double.isFinite(seconds);
    }
}
