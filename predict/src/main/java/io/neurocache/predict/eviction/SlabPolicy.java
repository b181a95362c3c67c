package io.neurocache.predict.eviction;

import io.neurocache.slab.CapacityEstimator;
import io.neurocache.slab.DenseIds;

/**
 * Adapts a {@link Policy} to the slab, which is the store that holds cached objects. It maps the
 * slab's object IDs to the dense IDs that policies need, and it estimates how much of the slab is
 * actually usable. Both real nodes and replays use this class. It is not thread-safe.
 */
public final class SlabPolicy {
    private final Policy policy;
    private final DenseIds ids;
    private final CapacityEstimator capacity;
    private long usedBytes;
    private long objects;
    private long reservedBytes;

    /**
     * Wraps a policy for an empty slab of the given size in bytes. From then on, this adapter
     * manages the policy's capacity.
     */
    public SlabPolicy(Policy policy, long slabBytes) {
        this.policy = policy;
        this.ids = new DenseIds(slabBytes);
        this.capacity = new CapacityEstimator(slabBytes);
        policy.setCapacity(availableBytes());
    }

    /**
     * Records a miss and returns whether the object should be stored. See {@link Policy#admit} for
     * the parameters.
     */
    public boolean admit(long hash, long bytes, float priceFactor) {
        if (capacity.admitted(bytes)) {
            policy.setCapacity(availableBytes());
        }
        return policy.admit(hash, bytes, priceFactor);
    }

    /**
     * Records that an object has been stored in the slab.
     *
     * @param bytes the amount of slab space that was allocated for the object
     */
    public void added(int id, long hash, long bytes) {
        usedBytes += bytes;
        objects++;
        policy.added(ids.allocate(id), hash, bytes);
    }

    /** Records a hit on an object that was previously reported to {@link #added}. */
    public void hit(int id) {
        policy.hit(ids.of(id));
    }

    /**
     * Records that an object has been removed from the slab.
     *
     * @param bytes the size that was passed to {@link #added} for this object
     */
    public void removed(int id, long bytes) {
        usedBytes = --objects == 0 ? 0 : Math.max(0, usedBytes - bytes);
        policy.removed(ids.of(id));
        ids.release(id);
    }

    /**
     * Records the removal of an object whose size is no longer known. The average object size is
     * used instead.
     */
    public void lost(int id) {
        removed(id, usedBytes / objects);
    }

    public long usedBytes() {
        return usedBytes;
    }

    /**
     * Records that the slab is full and returns the ID of the object to evict, or {@link
     * Policy#NONE} if there is nothing to evict.
     */
    public int victim() {
        if (capacity.slabFull(usedBytes + reservedBytes, usedBytes / Math.max(1, objects))) {
            policy.setCapacity(availableBytes());
        }
        return nextVictim();
    }

    /**
     * Returns the ID of an object to evict to make room for {@code bytes} more bytes, or {@link
     * Policy#NONE} if there is already enough room.
     */
    public int surplus(long bytes) {
        return usedBytes + bytes > availableBytes() ? nextVictim() : Policy.NONE;
    }

    /** Sets space aside for objects that the policy does not know, or releases it if negative. */
    public void reserve(long bytes) {
        reservedBytes += bytes;
        policy.setCapacity(availableBytes());
    }

    private long availableBytes() {
        return Math.max(1, capacity.objectBytes() - reservedBytes);
    }

    private int nextVictim() {
        int number = policy.victim();
        return number == Policy.NONE ? Policy.NONE : ids.slabId(number);
    }
}
