package io.neurocache.edge.model.eviction;

import io.neurocache.base.FetchCost;

/**
 * Decides which objects are admitted to the cache and which are evicted when space runs out.
 *
 * <p>Cached objects are identified by small integer IDs, which are reused after an object is
 * removed. Objects that are not cached are identified by a hash of their key. To avoid a heap
 * allocation per cached object, a policy keeps its state in {@link ObjectWords} or in its own
 * arrays.
 *
 * <p>Implementations must be thread-safe. Because {@link #hit} is called on an event loop for every
 * cache hit, it must not block, allocate or take a contended lock. It may drop hits under load.
 */
public interface EvictionPolicy {
    /** Returned by {@link #victim} if there is nothing to evict. */
    int NONE = -1;

    /**
     * Returns whether a fetched object should be cached, considering what would have to be evicted
     * to make room. This is called once per fetch, before {@link #added}. It may run on an event
     * loop, so it must not do I/O.
     *
     * @param bytes the combined size of the object's key, metadata and body, which is positive
     * @param cost the cost of fetching from the object's origin, which each hit would save
     */
    boolean admit(long keyHash, long bytes, FetchCost cost);

    /**
     * Records that an object was added to the cache.
     *
     * @param bytes the amount of storage that the object occupies
     */
    void added(int id, long keyHash, long bytes);

    /** Records that an object was served. */
    void hit(int id);

    /** Records that an object was evicted or purged. Unknown IDs are ignored. */
    void removed(int id);

    /**
     * Returns the ID of the next object to evict, or {@link #NONE}. The caller removes that object
     * and then calls {@link #removed}.
     */
    int victim();

    /**
     * Returns an object to evict in exchange for a newly admitted object, even though the cache is
     * not full. This lets a policy keep some space free, so that downloads in progress do not evict
     * anything before they have been admitted.
     *
     * <p>The caller removes the returned object and calls {@link #removed}. It repeats this until
     * the method returns {@link #NONE} or the caller reaches its own limit.
     *
     * @param keyHash the key hash of the admitted object
     * @param bytes the size that was passed to {@link #admit}
     */
    default int surplus(long keyHash, long bytes) {
        return NONE;
    }

    /**
     * Sets space aside for a stored object that the policy has not been told about yet.
     *
     * @param bytes the object's size, or its negative to release the space
     */
    default void reserve(long keyHash, long bytes) {}
}
