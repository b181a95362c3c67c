package io.neurocache.edge.model.insight;

import io.neurocache.edge.model.config.OriginCost;

/**
 * Decides which objects are cached: which may enter, and which leave when space is needed.
 *
 * <p>Objects are identified by the small IDs of the slab, which are reused after an object has
 * left. An object that is not cached is identified by a hash of its key. A policy has no heap
 * object per cached object: its state is in {@link ObjectWords} or in arrays of its own.
 *
 * <p>Safe from any thread. {@link #hit} is called on event loops for every hit. It must not block,
 * allocate or take a contended lock, and may lose hits under load.
 */
public interface EvictionPolicy {
    /** Returned by {@link #victim} if there is nothing to evict. */
    int NONE = -1;

    /**
     * Returns whether to admit an object that was fetched, given what would be evicted for it.
     * Called once per fetch, before {@link #added}.
     *
     * @param bytes of its body
     * @param fetchNanos how long the fetch took, which is what a hit saves
     * @param cost of fetches from its origins, which a hit saves, too
     */
    boolean admit(long keyHash, long bytes, long fetchNanos, OriginCost cost);

    /**
     * Records that an object entered the cache.
     *
     * @param bytes that it occupies in the slab
     */
    void added(int id, long keyHash, long bytes);

    /** Records that an object was served. */
    void hit(int id);

    /** Records that an object was evicted or purged. Ignores unknown IDs. */
    void removed(int id);

    /**
     * Returns the object to evict next, or {@link #NONE}. The caller removes it and then calls
     * {@link #removed}.
     */
    int victim();

    /**
     * Returns an object to evict for one that is admitted, even though the slab is not full. A
     * policy that keeps some space free prevents objects that are being received from evicting
     * others before they are admitted. Called until it returns {@link #NONE} or the caller reaches
     * its limit; the caller removes the object and then calls {@link #removed}.
     *
     * @param keyHash of the admitted object
     * @param bytes of its body
     */
    default int surplus(long keyHash, long bytes) {
        return NONE;
    }
}
