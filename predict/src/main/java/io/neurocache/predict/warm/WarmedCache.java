package io.neurocache.predict.warm;

/**
 * The interface through which the {@link Warmer} inspects the cache and starts prefetches.
 * Implementations must not block or call back into the warmer.
 */
public interface WarmedCache {
    /** The state of an object in the cache. */
    enum State {
        /** The object is stored and may be served. */
        FRESH,
        /** The object is stored but must be revalidated. */
        STALE,

        /**
         * The object is unavailable because it was evicted, purged or stored under a different
         * configuration.
         */
        ABSENT,
        /**
         * The object must not be prefetched now, because its route forbids prefetching, its origin
         * is failing, or the node is too busy.
         */
        FORBIDDEN
    }

    /** The reason for a prefetch. */
    enum Reason {
        /** The object is about to expire. */
        EXPIRY,
        /** A client requested a page that uses the object. */
        PAGE,
        /** The object was purged, or its route configuration changed. */
        PURGE
    }

    /** Returns the hash that identifies the object's visit history. */
    long hash(String key);

    /** Returns the state of an object's {@linkplain Response#variant variant}. */
    State state(String key, long variant);

    /** Returns the size of a stored variant's body, or 0 if the size is not available. */
    long bodyBytes(String key, long variant);

    /**
     * Starts fetching or revalidating an object in the background. The cache must later call {@link
     * Warmer#fetched} exactly once, even if the fetch fails.
     *
     * @param chance the probability that a client requests the object before it expires again
     */
    void fetch(String key, long variant, Reason reason, double chance);

    /**
     * Asks the cache to report requests for a page immediately, starting at the given time, because
     * those requests will trigger prefetches. Only caches that normally report events in batches
     * need to implement this method.
     *
     * @param from the start time in seconds, or infinity if the page does not need to be watched
     */
    default void watch(String page, double from) {}

    /**
     * Reports that a prefetch has spared a client a wait. The number is negative if the client had
     * to wait only because a prefetch shifted the object's expiration time.
     */
    default void avoided(Reason reason, long waits) {}
}
