package io.neurocache.predict.warm;

/** The cache as the {@link Warmer} sees it. Only {@link #save} may call back into the warmer. */
public interface WarmedCache {
    /** The state of a URL in the cache. */
    enum State {
        /** A copy is stored, although it may have expired. */
        STORED,
        /** The copy has been evicted or purged, or was stored under another configuration. */
        ABSENT,
        /** The URL must not be refreshed now, because of its route or because its origin fails. */
        FORBIDDEN
    }

    /**
     * What the cache knows about a URL.
     *
     * @param secondsLeft how much longer clients get the stored copy without waiting
     * @param warmFromSeconds the shortest lifetime with which a page is kept warm, or infinity if
     *     the route keeps none warm
     * @param isOriginBusy whether a refresh would take a slot that is meant for visitors
     */
    record Copy(State state, double secondsLeft, double warmFromSeconds, boolean isOriginBusy) {}

    /** The reason for a refresh. */
    enum Reason {
        /** The copy is about to become too old to be served. */
        EXPIRY,
        /** An edit, a purge or a change to the configuration has ended the copy early. */
        PURGE
    }

    /** Returns the number of nodes in the cluster, which is at least 1. */
    int nodes();

    /** Returns whether this node fetches a URL from the origin, rather than from a peer. */
    boolean owns(String key, String variant);

    /** Returns false while the node is too busy for refreshes or has lost its cluster. */
    boolean isReady();

    /** Looks up one {@linkplain Response#variant variant} of a URL. */
    Copy inspect(String key, String variant);

    /**
     * Starts a refresh in the background. The cache must later call {@link Warmer#refreshed}
     * exactly once, even if the refresh fails.
     *
     * @param chance the probability of a visit before the new copy expires
     */
    void refresh(String key, String variant, Reason reason, double chance);

    /**
     * Stores what {@link Warmer#write} writes, so that it survives a crash from now on. A cache
     * that is never restarted does not have to implement this method.
     */
    default void save() {}
}
