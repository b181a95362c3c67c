package io.neurocache.edge.model.insight;

/**
 * Receives evictions. Called by the thread that needs space, which may be an event loop, so
 * implementations must return immediately.
 */
public interface EvictionListener {

    /** Returns whether to report the next eviction. */
    boolean isWanted();

    /**
     * An object was evicted after {@link #isWanted} returned true for it.
     *
     * @param key its cache key, each char one byte
     * @param bytes of its body
     */
    void evicted(String key, long bytes);
}
