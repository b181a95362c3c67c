package io.neurocache.neurod.prediction;

import io.neurocache.base.Hashes;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A lossy, fixed-size map from cache keys to deadlines. The deadlines are only hints, because a key
 * overwrites any other key that hashes to the same slot. Each slot is a single {@code long}, so the
 * map is thread-safe without locks. The table is allocated on the first write.
 */
final class KeyTimes {
    private static final int SLOTS = 1 << 13;

    /** Times are kept in units of 2<sup>24</sup> ns, about 17 ms. */
    private static final int SHIFT = 24;

    /**
     * The furthest that a deadline may lie in the future, about 100 days. The limit keeps
     * comparisons of the 32-bit times from overflowing.
     */
    private static final long MAX_AHEAD_NANOS = 1L << 53;

    private volatile @Nullable AtomicLongArray slots;

    /** Sets a key's deadline to {@code inNanos} nanoseconds from now. */
    void put(String key, long nowNanos, long inNanos) {
        AtomicLongArray table = slots;
        if (table == null) {
            // Two threads may race to create the table, which at worst loses a few hints.
            table = new AtomicLongArray(SLOTS);
            slots = table;
        }
        int time = (int) ((nowNanos + Math.min(inNanos, MAX_AHEAD_NANOS)) >> SHIFT);
        table.setOpaque(
                slot(key), (long) key.hashCode() << Integer.SIZE | Integer.toUnsignedLong(time));
    }

    /** Returns whether the key has a deadline that is still in the future. */
    boolean isAhead(String key, long nowNanos) {
        AtomicLongArray table = slots;
        long slot = table == null ? 0 : table.getOpaque(slot(key));
        return slot != 0
                && (int) (slot >>> Integer.SIZE) == key.hashCode()
                && (int) slot - (int) (nowNanos >> SHIFT) > 0;
    }

    private static int slot(String key) {
        return (int) Hashes.mix(key.hashCode()) & (SLOTS - 1);
    }
}
