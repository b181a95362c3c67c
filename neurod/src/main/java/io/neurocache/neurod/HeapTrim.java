package io.neurocache.neurod;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Returns unused heap to the operating system.
 *
 * <p>The serial collector grows the old generation as objects are promoted, but shrinks it only
 * during a full collection. Normally, no full collection runs until the heap is exhausted. An
 * explicit full collection on an idle node takes 20 to 60 ms and releases the memory. This class
 * triggers such a collection when the committed size far exceeds the live data measured in the
 * previous idle period. Measurements taken under load are not used as the baseline, because most of
 * the live data then belongs to in-flight requests.
 *
 * <p>On a node that is never idle, a collection is triggered immediately if there is a lot of
 * garbage. Smaller amounts are collected at most once every five minutes. Without these
 * collections, slowly accumulating garbage would look like a leak for hours.
 *
 * <p>This class is not thread-safe.
 */
class HeapTrim {
    /** The minimum amount of reclaimable memory that justifies a collection pause. */
    static final long MIN_BYTES = 8L << 20;

    /**
     * The node counts as idle if at most this many young collections occur between two calls to
     * {@link #trim}.
     */
    static final long IDLE_COLLECTIONS = 1;

    /**
     * The minimum amount of reclaimable memory that justifies an immediate pause on a busy node,
     * where a pause delays requests.
     */
    private static final long MIN_BUSY_BYTES = 64L << 20;

    private static final Duration BUSY_INTERVAL = Duration.ofMinutes(5);

    /** The serial collector's old generation, or an empty list if another collector is in use. */
    private static final List<MemoryPoolMXBean> OLD_GENERATION =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().startsWith("Tenured"))
                    .toList();

    private long collectedNanos = System.nanoTime();
    private long lastCollections = Long.MAX_VALUE;
    private long idleLiveBytes;

    /**
     * Runs a full collection if the node has been idle since the previous call and the collection
     * would release enough memory.
     */
    void trim() {
        long collections = 0;
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += bean.getCollectionCount();
        }
        long idle = collections - lastCollections;
        lastCollections = collections;
        if (idle >= 0 && isWorthwhile(old(MemoryUsage::getCommitted), idleLiveBytes, idle)) {
            collect();
            // The heap does not shrink below -Xms.
            idleLiveBytes = Math.max(liveBytes(), old(MemoryUsage::getInit) / 2);
        }
    }

    /**
     * Runs a full collection if the old generation holds too much garbage, even if the node is
     * busy. Call this method often, because an overloaded node promotes tens of megabytes per
     * second.
     */
    void limitGarbage() {
        if (isWorthwhileWhenBusy(
                old(MemoryUsage::getUsed),
                liveBytes(),
                Duration.ofNanos(System.nanoTime() - collectedNanos))) {
            collect();
        }
    }

    @SuppressWarnings("DoNotCallSystemGC") // Triggering a collection is this class's purpose.
    private void collect() {
        System.gc();
        collectedNanos = System.nanoTime();
    }

    /**
     * Returns whether a full collection is worthwhile even though it would delay requests.
     *
     * @param usedBytes the size of the live data and garbage in the old generation
     * @param liveBytes the size of the live data after the last full collection
     * @param elapsed the time since this class last triggered a collection
     */
    static boolean isWorthwhileWhenBusy(long usedBytes, long liveBytes, Duration elapsed) {
        long toleratedBytes =
                elapsed.compareTo(BUSY_INTERVAL) < 0
                        ? 2 * liveBytes + MIN_BUSY_BYTES
                        : Math.max(MIN_BYTES, liveBytes / 4);
        return usedBytes - liveBytes > toleratedBytes;
    }

    /**
     * Returns whether the node is idle and a full collection would release enough memory.
     *
     * @param committedBytes the committed size of the old generation
     * @param liveBytes the size of the live data after the last idle collection, or 0 if there has
     *     been none
     * @param collections the number of young collections since the previous check
     */
    static boolean isWorthwhile(long committedBytes, long liveBytes, long collections) {
        return collections <= IDLE_COLLECTIONS && committedBytes > 2 * liveBytes + MIN_BYTES;
    }

    static long liveBytes() {
        return OLD_GENERATION.stream().mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
    }

    private static long old(ToLongFunction<MemoryUsage> bytes) {
        return OLD_GENERATION.stream().map(MemoryPoolMXBean::getUsage).mapToLong(bytes).sum();
    }
}
