package io.neurocache.edge.model.eviction;

/**
 * Receives notifications about evicted objects. The listener runs on whichever thread needs to free
 * space. That thread may be an event loop, so implementations must return quickly.
 */
public interface EvictionListener {

    /** Returns whether the listener wants to be notified of the next eviction. */
    boolean isWanted();

    /**
     * Called when an object has been evicted, provided that {@link #isWanted} returned true for it.
     *
     * @param key the object's cache key, with one character per byte
     * @param bytes the size of the object's body
     */
    void evicted(String key, long bytes);
}
