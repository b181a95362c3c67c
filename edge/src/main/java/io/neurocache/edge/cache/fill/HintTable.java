package io.neurocache.edge.cache.fill;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A table of fixed size whose entries expire. When there is no room, a new entry overwrites a
 * nearby entry that expires sooner than its neighbors, so any entry may be forgotten early.
 *
 * <p>This class is thread-safe. Of two concurrent writes, one may be lost.
 */
public final class HintTable {
    private static final int SLOTS = 1 << 17;
    private static final int WAYS = 4;

    /** A value, the hash of its key, and its expiry on the monotonic clock. */
    private record Entry(long hash, long expiryNanos, Object value) {}

    /** The slots, which are allocated when the first entry is added. */
    private volatile @Nullable AtomicReferenceArray<@Nullable Entry> slots;

    /** Creates an empty table. */
    public HintTable() {}

    /** Sets the value for a well-mixed hash, until the given time on the monotonic clock. */
    public void put(long hash, Object value, long expiryNanos) {
        AtomicReferenceArray<@Nullable Entry> table = slots;
        if (table == null) {
            table = new AtomicReferenceArray<>(SLOTS);
            slots = table;
        }
        remove(hash);
        int chosen = slot(hash, 0);
        for (int way = 1; way < WAYS; way++) {
            Entry best = table.get(chosen);
            Entry other = table.get(slot(hash, way));
            if (best != null && (other == null || other.expiryNanos - best.expiryNanos < 0)) {
                chosen = slot(hash, way);
            }
        }
        table.set(chosen, new Entry(hash, expiryNanos, value));
    }

    /** Returns the value for a hash, or null if there is none or it has expired. */
    public @Nullable Object get(long hash, long nowNanos) {
        AtomicReferenceArray<@Nullable Entry> table = slots;
        for (int way = 0; table != null && way < WAYS; way++) {
            Entry entry = table.get(slot(hash, way));
            if (entry != null && entry.hash == hash && entry.expiryNanos - nowNanos > 0) {
                return entry.value;
            }
        }
        return null;
    }

    void remove(long hash) {
        AtomicReferenceArray<@Nullable Entry> table = slots;
        for (int way = 0; table != null && way < WAYS; way++) {
            Entry entry = table.get(slot(hash, way));
            if (entry != null && entry.hash == hash) {
                table.compareAndSet(slot(hash, way), entry, null);
            }
        }
    }

    void clear() {
        slots = null;
    }

    private static int slot(long hash, int way) {
        return ((int) hash & (SLOTS - 1)) ^ way;
    }
}
