package io.neurocache.neurod;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Returns unused heap to the operating system.
 *
 * <p>The serial collector grows the old generation as objects are promoted and shrinks it only in a
 * full collection, which it starts only at the limit of the heap. One explicit full collection
 * during an idle period takes 20 to 60 ms and releases the memory. It runs only if the committed
 * size is much larger than the live data of the last idle period. What was live after a collection
 * during a burst says little: requests in progress held most of it. A node that is never idle
 * collects too: immediately if there is a lot of garbage, and otherwise at most every five minutes.
 * Without that, slowly accumulating garbage would look like a leak for hours.
 *
 * <p>Confined to one thread.
 */
final class HeapTrim {
    /** Less reclaimable memory is not worth a pause. */
    static final long MIN_BYTES = 8L << 20;

    /** At most this many young collections between two calls count as idle. */
    static final long IDLE_COLLECTIONS = 1;

    /** The same as {@link #MIN_BYTES} while requests would wait for the pause. */
    private static final long MIN_BUSY_BYTES = 64L << 20;

    private static final Duration BUSY_INTERVAL = Duration.ofMinutes(5);

    private long collectedNanos = System.nanoTime();
    private long lastCollections = Long.MAX_VALUE;
    private long idleLiveBytes;

    /** Runs a full collection if it is worthwhile; call it every few seconds. */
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
        } else if (isWorthwhileWhenBusy(
                old(MemoryUsage::getUsed),
                liveBytes(),
                Duration.ofNanos(System.nanoTime() - collectedNanos))) {
            collect();
        }
    }

    @SuppressWarnings("DoNotCallSystemGC") // the purpose of this class
    private void collect() {
        System.gc();
        collectedNanos = System.nanoTime();
    }

    /**
     * Whether a full collection is worthwhile although requests wait for it.
     *
     * @param usedBytes live data and garbage in the old generation
     * @param liveBytes live data after the last full collection
     * @param elapsed the time since the last collection here
     */
    static boolean isWorthwhileWhenBusy(long usedBytes, long liveBytes, Duration elapsed) {
        long toleratedBytes =
                elapsed.compareTo(BUSY_INTERVAL) < 0
                        ? 2 * liveBytes + MIN_BUSY_BYTES
                        : Math.max(MIN_BYTES, liveBytes / 4);
        return usedBytes - liveBytes > toleratedBytes;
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

    private static long old(ToLongFunction<MemoryUsage> bytes) {
        return oldGeneration().map(MemoryPoolMXBean::getUsage).mapToLong(bytes).sum();
    }

    private static Stream<MemoryPoolMXBean> oldGeneration() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().startsWith("Tenured"));
    }
}
