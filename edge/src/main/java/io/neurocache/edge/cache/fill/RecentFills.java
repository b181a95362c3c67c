package io.neurocache.edge.cache.fill;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which {@link Fill} most recently stored or validated each object.
 *
 * <p>A node whose lease has expired normally cannot serve from its cache, because it may have
 * missed a purge. However, the node can serve an object to requests that arrived before the
 * object's fill started. This lets requests that waited together share one fetch, even if some of
 * them repeat their lookup after the fill has ended.
 *
 * <p>The table has a fixed size, and newer entries overwrite older ones. Losing an entry only costs
 * an extra fetch. This class is thread-safe.
 */
final class RecentFills {
    /** The size of the table, which must be a power of two. */
    private static final int SLOTS = 4096;

    private final AtomicReferenceArray<@Nullable Entry> slots = new AtomicReferenceArray<>(SLOTS);

    /**
     * Associates an object's sequence number with the number of the fill that stored or validated
     * the object.
     */
    private record Entry(long sequence, long number) {}

    /**
     * Records that a fill stored or validated an object.
     *
     * @param sequence the object's unique sequence number
     * @param number the fill's sequence number
     */
    void record(long sequence, long number) {
        slots.setRelease(slot(sequence), new Entry(sequence, number));
    }

    /**
     * Returns whether the object was stored or validated by a fill whose number is greater than
     * {@code number}.
     */
    boolean isNewerThan(long sequence, long number) {
        Entry last = slots.getAcquire(slot(sequence));
        return last != null && last.sequence() == sequence && last.number() > number;
    }

    private static int slot(long sequence) {
        return (int) sequence & (SLOTS - 1);
    }
}
