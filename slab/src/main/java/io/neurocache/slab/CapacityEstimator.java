package io.neurocache.slab;

import io.neurocache.base.Check;

/**
 * Estimates how many bytes of objects fit into a slab.
 *
 * <p>This cannot be computed, because each page holds one size class and its unused rest is lost.
 * The estimate starts with the whole slab. When the slab is full for the first time, it becomes the
 * number of bytes in use. From then on it shrinks each time the slab is full, but not below them,
 * and grows with each admitted object. A part is reserved for responses in transit; otherwise a
 * response that the policy rejects would already have evicted objects.
 *
 * <p>Confined to one thread at a time.
 */
public final class CapacityEstimator {
    /** 1/32 of the capacity is reserved for responses in transit. */
    private static final int TRANSIT_PART = 32;

    /** The estimate shrinks by 1/4096 each time the slab is full. */
    private static final int STEP_PART = 4096;

    /**
     * The estimate grows by 1/16 of the admitted bytes, and by all once they are 1/16 of the slab
     * and it has not been full again. Large responses in transit fill it only for a while.
     */
    private static final int GROWTH_PART = 16;

    private final long slabBytes;
    private long bytes;
    private boolean wasFull;
    private long admittedSinceFull;

    public CapacityEstimator(long slabBytes) {
        Check.argument(slabBytes > 0, "slab size must be positive", slabBytes);
        this.slabBytes = slabBytes;
        this.bytes = slabBytes;
    }

    /** Returns the bytes that objects may occupy. */
    public long objectBytes() {
        return Math.max(1, bytes - bytes / TRANSIT_PART);
    }

    /**
     * Called when the slab is full with this many bytes in use. Returns whether the estimate
     * changed.
     */
    public boolean slabFull(long usedBytes) {
        long previous = bytes;
        long lowered = wasFull ? bytes - Math.max(1, bytes / STEP_PART) : 0;
        bytes = Math.clamp(Math.max(lowered, usedBytes), slabBytes / 4, bytes);
        wasFull = true;
        admittedSinceFull = 0;
        return bytes != previous;
    }

    /** Called when an object is admitted. Returns whether the estimate changed. */
    public boolean admitted(long addedBytes) {
        long previous = bytes;
        boolean hasRoom = admittedSinceFull > slabBytes / GROWTH_PART;
        admittedSinceFull += addedBytes;
        bytes = Math.min(slabBytes, bytes + (hasRoom ? addedBytes : addedBytes / GROWTH_PART));
        return bytes != previous;
    }
}
