package io.neurocache.predict.warm;

import java.util.List;

/** The cache as seen by the {@link Warmer}. No method may block or call the warmer. */
public interface WarmedCache {
    enum State {
        /** Stored, and may be served. */
        FRESH,
        /** Stored, but must be validated. */
        STALE,
        /** Evicted, purged, or stored for another configuration. */
        ABSENT,
        /** Not to be fetched now: its route forbids it, its origin fails, or the node is busy. */
        FORBIDDEN
    }

    /** Why an object is fetched. */
    enum Reason {
        /** It is about to expire. */
        EXPIRY,
        /** A page that needs it was requested, or the segments before it in a playlist. */
        PAGE,
        /** It was purged, or its route has changed. */
        PURGE
    }

    /** Returns the hash under which an object's history is kept. */
    long hash(String key);

    /** Returns the state of an object's {@linkplain Response#variant variant}. */
    State state(String key, long variant);

    /** Returns the keys of the segments that a stored playlist lists after one. */
    default List<String> segmentsAfter(String playlist, String key, int count) {
        return List.of();
    }

    /**
     * Starts to validate or fetch an object. Exactly one call of {@link Warmer#fetched} must
     * follow, also if that fails.
     *
     * @param worth the visits that are expected during its next lifetime
     */
    void fetch(String key, long variant, Reason reason, double worth);

    /**
     * Notifies a cache that delivers events in batches: from some time on, a request for a page
     * starts fetches, and should be delivered at once.
     *
     * @param from infinite for never
     */
    default void watch(String page, double from) {}
}
