package io.neurocache.neurod;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.stream.Stream;

/**
 * Returns unused heap to the operating system after a burst of work.
 *
 * <p>The serial collector grows the old generation as objects are promoted and shrinks it only in a
 * full collection, which may never happen after a burst. One explicit full collection during an
 * idle period takes 20 to 60 ms and releases the memory. It runs only if the committed size is much
 * larger than the live data of the last idle period. What was live after a collection during a
 * burst says little: requests in progress held most of it.
 *
 * <p>Confined to one thread.
 */
final class HeapTrim {
    /** Less reclaimable memory is not worth a pause. */
    static final long MIN_BYTES = 8L << 20;

    /** At most this many young collections between two calls count as idle. */
    static final long IDLE_COLLECTIONS = 1;

    private long lastCollections = Long.MAX_VALUE;
    private long idleLiveBytes;

    /** Runs a full collection if it is worthwhile; call it every few seconds. */
    @SuppressWarnings("DoNotCallSystemGC") // the purpose of this class
    void trimIfIdle() {
        long collections = 0;
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += bean.getCollectionCount();
        }
        long idle = collections - lastCollections;
        lastCollections = collections;
        long committed = oldGeneration().mapToLong(pool -> pool.getUsage().getCommitted()).sum();
        if (idle >= 0 && isWorthwhile(committed, idleLiveBytes, idle)) {
            System.gc();
            idleLiveBytes = liveBytes();
        }
    }

    /**
     * Whether a full collection is worthwhile.
     *
     * @param committedBytes committed size of the old generation
     * @param liveBytes live data after the last collection here; 0 before the first
     * @param collections young collections since the last call
     */
    static boolean isWorthwhile(long committedBytes, long liveBytes, long collections) {
        return collections <= IDLE_COLLECTIONS && committedBytes > 2 * liveBytes + MIN_BYTES;
    }

    static long liveBytes() {
        return oldGeneration().mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
    }

    private static Stream<MemoryPoolMXBean> oldGeneration() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().startsWith("Tenured"));
    }
}
