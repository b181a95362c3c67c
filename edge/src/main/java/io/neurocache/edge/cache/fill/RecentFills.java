package io.neurocache.edge.cache.fill;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which fill last stored or validated an object. An edge without a lease may serve the
 * object to requests that arrived before that fill started, because the origin was asked after
 * their arrival. So requests that waited together share one fetch, even if the last of them looks
 * the object up after the fill has ended.
 *
 * <p>A fixed table in which newer fills overwrite older ones; a lost entry costs one fetch. Safe
 * from any thread.
 */
final class RecentFills {
    /** Must be a power of two. */
    private static final int SLOTS = 4096;

    private final AtomicReferenceArray<@Nullable Entry> slots = new AtomicReferenceArray<>(SLOTS);

    private record Entry(long sequence, long number) {}

    /**
     * Records a fill.
     *
     * @param sequence of the object in the slab; unique
     * @param number of the fill
     */
    void record(long sequence, long number) {
        slots.setRelease(slot(sequence), new Entry(sequence, number));
    }

    /** Returns whether a fill with a higher number stored or validated the object. */
    boolean isNewerThan(long sequence, long number) {
        Entry last = slots.getAcquire(slot(sequence));
        return last != null && last.sequence() == sequence && last.number() > number;
    }

    private static int slot(long sequence) {
        return (int) sequence & (SLOTS - 1);
    }
}
