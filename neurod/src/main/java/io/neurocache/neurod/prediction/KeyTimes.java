package io.neurocache.neurod.prediction;

import io.neurocache.base.Hashes;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A time for each of some keys, as a hint: a key takes the slot of another with the same hash. A
 * slot is one word, so it needs no lock. The table is created when it is first written.
 */
final class KeyTimes {
    private static final int SLOTS = 1 << 13;

    /** Times are kept in units of 2<sup>24</sup> ns, about 17 ms. */
    private static final int SHIFT = 24;

    /** About 100 days, so that a time cannot wrap around. */
    private static final long MAX_AHEAD_NANOS = 1L << 53;

    private volatile @Nullable AtomicLongArray slots;

    /** Sets the time of a key to some nanoseconds from now. */
    void put(String key, long nowNanos, long inNanos) {
        AtomicLongArray table = slots;
        if (table == null) {
            // A race loses a few hints.
            table = new AtomicLongArray(SLOTS);
            slots = table;
        }
        int time = (int) ((nowNanos + Math.min(inNanos, MAX_AHEAD_NANOS)) >> SHIFT);
        table.setOpaque(
                slot(key), (long) key.hashCode() << Integer.SIZE | Integer.toUnsignedLong(time));
    }

    /** Returns 1 if the time of a key is ahead, -1 if it has come, and 0 if the key has none. */
    int compare(String key, long nowNanos) {
        AtomicLongArray table = slots;
        long slot = table == null ? 0 : table.getOpaque(slot(key));
        if (slot == 0 || (int) (slot >>> Integer.SIZE) != key.hashCode()) {
            return 0;
        }
        return (int) slot - (int) (nowNanos >> SHIFT) > 0 ? 1 : -1;
    }

    private static int slot(String key) {
        return (int) Hashes.mix(key.hashCode()) & (SLOTS - 1);
    }
}
