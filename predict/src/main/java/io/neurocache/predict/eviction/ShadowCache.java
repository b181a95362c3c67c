package io.neurocache.predict.eviction;

import io.neurocache.base.Check;
import io.neurocache.base.HashIndex;
import io.neurocache.base.OffHeapTable;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cache that tracks keys and sizes but stores no content. It measures how many hits a
 * policy would achieve, either on all keys or on a sample of the keys with a proportionally smaller
 * capacity (Waldspurger et al., "Cache modeling and optimization using miniature simulations",
 * USENIX ATC 2017). An object that is larger than the capacity always misses. This class is not
 * thread-safe.
 */
public final class ShadowCache {
    private final Policy policy;
    private final HashIndex index = new HashIndex();

    /** The size of each object, or 0 for an ID that is not in use. */
    private final OffHeapTable bytesOf = new OffHeapTable(Long.BYTES);

    private @Nullable LongConsumer onEviction;
    private long used;
    private long sampleMask;
    private long capacity;

    /**
     * Creates an empty cache with the given capacity in bytes. The cache takes ownership of the
     * policy, which must not contain any objects yet.
     */
    public ShadowCache(Policy policy, long capacity) {
        this.policy = policy;
        this.capacity = capacity;
    }

    /**
     * Simulates a request and returns whether it was a hit. The parameters have the same meaning as
     * in {@link Policy#admit}.
     */
    public boolean request(long hash, long bytes, float priceFactor) {
        Check.argument(bytes > 0, "the size of an object must be positive", bytes);
        int id = index.find(hash);
        if (id != HashIndex.NONE) {
            policy.hit(id);
            return true;
        }
        if (bytes <= capacity && policy.admit(hash, bytes, priceFactor)) {
            makeRoom(bytes);
            int added = index.allocate();
            index.put(hash, added);
            bytesOf.putLong(added, 0, bytes);
            used += bytes;
            policy.added(added, hash, bytes);
        }
        return false;
    }

    /**
     * Returns whether the object with the given hash is cached, without counting the lookup as a
     * request.
     */
    public boolean holds(long hash) {
        return index.find(hash) != HashIndex.NONE;
    }

    /**
     * Sets the listener that receives the hash of each evicted object. Passing null removes the
     * listener.
     */
    void onEviction(@Nullable LongConsumer listener) {
        onEviction = listener;
    }

    /**
     * Narrows the sample to objects for which {@code (hash & mask) == 0}, and sets the capacity to
     * {@code bytes}.
     */
    void thin(long mask, long bytes) {
        for (int id = 0; mask > sampleMask && id < index.allocated(); id++) {
            if (bytesOf.getLong(id, 0) > 0 && (index.hash(id) & mask) != 0) {
                remove(id);
            }
        }
        sampleMask = mask;
        capacity = Math.max(1, bytes);
        policy.setCapacity(capacity);
        makeRoom(0);
    }

    /** Removes an object, if it is cached. */
    void forget(long hash) {
        int id = index.find(hash);
        if (id != HashIndex.NONE) {
            remove(id);
        }
    }

    private void makeRoom(long bytes) {
        while (used + bytes > capacity) {
            int victim = policy.victim();
            Check.invariant(
                    bytesOf.getLong(victim, 0) > 0,
                    "the policy chose a victim that is not cached",
                    victim);
            remove(victim);
        }
    }

    private void remove(int id) {
        index.remove(id);
        used -= bytesOf.getLong(id, 0);
        bytesOf.putLong(id, 0, 0);
        index.free(id);
        policy.removed(id);
        if (onEviction != null) {
            onEviction.accept(index.hash(id));
        }
    }
}
