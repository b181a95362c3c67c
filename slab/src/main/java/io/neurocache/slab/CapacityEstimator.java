package io.neurocache.slab;

import io.neurocache.base.Check;

/**
 * Estimates how many bytes of objects fit into a {@link Slab}, so that an eviction policy knows its
 * capacity.
 *
 * <p>The capacity cannot be calculated in advance, because each page holds a single size class and
 * its free space is unavailable to other classes. The estimate therefore starts at the size of the
 * slab, and drops to the number of bytes in use when the slab first fills up. After that, the
 * estimate grows with every admitted object and shrinks whenever the slab is full again, though
 * never below the bytes in use. Part of the capacity is reserved for responses that are still being
 * written, because a response could otherwise evict objects and then be rejected by the policy.
 *
 * <p>This class is not thread-safe.
 */
public final class CapacityEstimator {
    /**
     * The estimator reserves 1/32 of the capacity for the responses that are still being written.
     */
    private static final int TRANSIT_PART = 32;

    /**
     * The estimate shrinks by 1/4096 each time the slab is full, or by the average object's size if
     * that is more. With a smaller step, large objects would raise the estimate faster than it
     * falls.
     */
    private static final int STEP_PART = 4096;

    /**
     * The estimate normally grows by 1/16 of each admitted object's size. If objects totaling 1/16
     * of the slab have been admitted since the slab was last full, the estimate grows by each
     * object's full size instead. This lets the estimate recover quickly when large downloads have
     * filled the slab only temporarily.
     */
    private static final int GROWTH_PART = 16;

    private final long slabBytes;
    private long bytes;
    private boolean wasFull;
    private long admittedSinceFull;

    /** Creates an estimator for a slab of the given size, which must be positive. */
    public CapacityEstimator(long slabBytes) {
        Check.argument(slabBytes > 0, "slab size must be positive", slabBytes);
        this.slabBytes = slabBytes;
        this.bytes = slabBytes;
    }

    /** Returns the estimated number of bytes that stored objects may occupy. */
    public long objectBytes() {
        return Math.max(1, bytes - bytes / TRANSIT_PART);
    }

    /**
     * Records that the slab ran out of space with {@code usedBytes} in use, and returns whether the
     * estimate changed.
     */
    public boolean slabFull(long usedBytes, long averageObjectBytes) {
        long previous = bytes;
        long lowered =
                wasFull ? bytes - Math.max(averageObjectBytes, Math.ceilDiv(bytes, STEP_PART)) : 0;
        bytes = Math.clamp(Math.max(lowered, usedBytes), slabBytes / 4, bytes);
        wasFull = true;
        admittedSinceFull = 0;
        return bytes != previous;
    }

    /**
     * Records that an object of the given size was admitted to the cache, and returns whether the
     * estimate changed.
     */
    public boolean admitted(long addedBytes) {
        long previous = bytes;
        boolean hasRoom = admittedSinceFull > slabBytes / GROWTH_PART;
        admittedSinceFull += addedBytes;
        bytes = Math.min(slabBytes, bytes + (hasRoom ? addedBytes : addedBytes / GROWTH_PART));
        return bytes != previous;
    }
}
