package io.neurocache.predict.eviction;

import io.neurocache.base.FetchCost;
import java.util.Optional;

/**
 * Decides which objects a cache admits and which it evicts.
 *
 * <p>Cached objects are identified by small integer IDs, which may be reused after an object leaves
 * the cache. Uncached objects are identified by a well-distributed hash of their key, so that a
 * policy can keep a record of them (a ghost entry) for some time.
 *
 * <p>On a hit, the cache calls {@link #hit}. On a miss, it calls {@link #admit}. If the object is
 * admitted, the cache calls {@link #victim} and {@link #removed} until there is enough room, and
 * then calls {@link #added}. Calls for different requests may be interleaved. The cache may also
 * add an object that was not requested, remove an object, or change the capacity at any time.
 *
 * <p>These methods do not allocate, except to grow internal tables. Their running time is
 * independent of the number of objects unless an implementation documents otherwise.
 * Implementations are not thread-safe.
 */
public interface Policy {
    /** Returned by {@link #victim} when there is nothing to evict. */
    int NONE = -1;

    /**
     * Records a miss and returns whether the object should be stored at the expense of the objects
     * it would displace. Because policies learn from misses, this method must be called once for
     * every miss, even if the response cannot be stored.
     *
     * @param hash a well-distributed hash of the object's key
     * @param bytes the space that the object would occupy, which must be positive and must not
     *     exceed the capacity
     * @param priceFactor the {@linkplain FetchCost#priceFactor cost of the fetch relative to the
     *     default}, which is 1 unless the origin has its own prices. The learned policy clamps it
     *     to roughly the range 2^-16 to 2^15, and conventional policies ignore it.
     */
    default boolean admit(long hash, long bytes, float priceFactor) {
        return true;
    }

    /**
     * Notifies the policy that an object has been stored. The ID must not belong to any other
     * cached object.
     */
    void added(int id, long hash, long bytes);

    /** Notifies the policy that a cached object was requested. Unknown IDs are ignored. */
    void hit(int id);

    /** Notifies the policy that an object was evicted or purged. Unknown IDs are ignored. */
    void removed(int id);

    /**
     * Returns the ID of the next object to evict, or {@link #NONE} if there is nothing to evict.
     * The caller is responsible for evicting the object and then calling {@link #removed}.
     */
    int victim();

    /**
     * Changes the capacity, for example after the estimate of storage overhead has been refined. If
     * the cached objects no longer fit, the caller must evict the excess, either immediately or
     * before it adds the next object. The policy retains everything that it has learned. Shrinking
     * takes time proportional to the number of ghost entries that have to be dropped.
     *
     * @param bytes the new capacity, which must be positive and in the same unit as {@link
     *     PolicyConfig#capacity}
     */
    default void setCapacity(long bytes) {}

    /**
     * Returns statistics from the policy's {@link Guard}, or an empty optional if the policy is not
     * guarded.
     */
    default Optional<GuardStats> guardStats() {
        return Optional.empty();
    }
}
