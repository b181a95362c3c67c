package io.neurocache.predict.replay;

/**
 * The settings that determine when a replay's responses expire and what happens afterward.
 *
 * @param seconds how long a response stays fresh, or infinity if responses never expire
 * @param budget the extra origin load that prefetching may cause, as a fraction of the load without
 *     prefetching
 * @param staleSeconds how long an expired response is served while it is revalidated
 */
record Lifetime(double seconds, double budget, long staleSeconds) {
    static final Lifetime FOREVER = new Lifetime(Double.POSITIVE_INFINITY, 0, 0);

    /**
     * The settings to assume if the user gives no lifetime. Prefetching is off because simulating
     * it is slow.
     */
    static final Lifetime TYPICAL = new Lifetime(600, 0, 0);

    boolean expires() {
        return Double.isFinite(seconds);
    }
}
