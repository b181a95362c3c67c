package io.neurocache.neurod;

import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.exchange.Outcome;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Returns unused heap to the operating system.
 *
 * <p>The serial collector grows the old generation as objects are promoted, but shrinks it only
 * during a full collection. Normally, no full collection runs until the heap is exhausted. An
 * explicit full collection on an idle node releases the memory, at the cost of one pause. This
 * class triggers such a collection when the committed size far exceeds the live data measured in
 * the previous idle period. Measurements taken under load are not used as the baseline, because
 * most of the live data then belongs to in-flight requests.
 *
 * <p>A busy node is left to the JVM, because a full collection would stop all of its requests for
 * hundreds of milliseconds. A node with light traffic counts as idle, because crawlers and monitors
 * ensure that a public site is never without requests.
 *
 * <p>This class is not thread-safe.
 */
final class HeapTrim {
    /** The minimum amount of reclaimable memory that justifies a collection pause. */
    static final long MIN_BYTES = 8L << 20;

    /**
     * The node counts as idle if at most this many young collections occur between two calls to
     * {@link #trim}.
     */
    static final long IDLE_COLLECTIONS = 5;

    /**
     * An idle node also serves at most this many requests between two calls. Hits allocate so
     * little that thousands of them fit between two young collections.
     */
    static final long IDLE_REQUESTS = 1000;

    /** The serial collector's old generation, or an empty list if another collector is in use. */
    private static final List<MemoryPoolMXBean> OLD_GENERATION =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().startsWith("Tenured"))
                    .toList();

    private long lastCollections = Long.MAX_VALUE;
    private long lastRequests;
    private long idleLiveBytes;

    /**
     * Runs a full collection if the node has been idle since the previous call and the collection
     * would release enough memory.
     *
     * @param requests the number of requests that the node has served since it started
     */
    @SuppressWarnings("DoNotCallSystemGC") // Triggering a collection is this class's purpose.
    void trim(long requests) {
        boolean isServing = requests - lastRequests > IDLE_REQUESTS;
        lastRequests = requests;
        long collections = 0;
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += bean.getCollectionCount();
        }
        long idle = collections - lastCollections;
        lastCollections = collections;
        if (!isServing
                && idle >= 0
                && isWorthwhile(old(MemoryUsage::getCommitted), idleLiveBytes, idle)) {
            System.gc();
            // The heap does not shrink below -Xms.
            idleLiveBytes = Math.max(liveBytes(), old(MemoryUsage::getInit) / 2);
        }
    }

    /**
     * Returns the number of requests that a node has served. Requests from peers count too, because
     * a node in a shield zone may have no visitors of its own.
     */
    static long requestsOf(EdgeCore edge) {
        return edge.traffic().total().requests(Outcome.OF_VISITORS)
                + edge.counters().peerRequests.sum();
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
