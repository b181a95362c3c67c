package io.neurocache.predict.prefetch;

/** The cache as seen by the prefetch planner. */
public interface PrefetchCache {

    /** Returns whether the key is stored and fresh, or being fetched. */
    boolean holds(String key);

    /** Returns whether the key's route allows prefetching. */
    default boolean mayPrefetch(String key) {
        return true;
    }

    /** Treats a stored object as if it had just been requested. */
    void touch(String key);

    /** Returns whether the node or its origins are too busy for prefetching. */
    default boolean isBusy() {
        return false;
    }

    /** Starts to fetch a key. The cache must then report whether it has arrived or failed. */
    void prefetch(String key);

    /**
     * Notifies observers of a prefetch.
     *
     * @param odds probability that the key will be requested, or NaN for the refresh of an object
     */
    default void prefetchStarted(String key, float odds) {}

    /**
     * Notifies observers of the outcome of a prefetch.
     *
     * @param end the outcome
     */
    default void prefetchEnded(String key, End end) {}

    /** The outcome of a prefetch. */
    enum End {
        /** Requested after it had arrived. */
        USED,
        /** Requested while it was being fetched. */
        LATE,
        /** Not requested before it was evicted or no longer tracked. */
        UNUSED
    }
}
