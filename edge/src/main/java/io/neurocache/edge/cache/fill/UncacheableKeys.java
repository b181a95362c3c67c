package io.neurocache.edge.cache.fill;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Remembers for some minutes which keys had a response that could not be shared, so that requests
 * for them do not wait for each other. This never decides whether a response is stored, only
 * whether requests are collapsed. A response that is stored removes the key.
 *
 * <p>A fixed table in which newer keys overwrite older ones: bounded, and at worst briefly wrong.
 *
 * <p>Safe from any thread. The two values of a slot are not written atomically. A mixture looks
 * like the slot of another key or an expired one.
 */
final class UncacheableKeys {
    private static final int SLOTS = 1 << 15;

    /** Longer than the usual time between two visitors of a page. */
    static final long REMEMBERED_NANOS = Duration.ofMinutes(2).toNanos();

    /** Short, so that a recovering origin does not get every request of a burst. */
    static final long ERROR_REMEMBERED_NANOS = Duration.ofSeconds(5).toNanos();

    /** Two free slots that stand in until a key is added, because most tables never get one. */
    private static final AtomicLongArray EMPTY = new AtomicLongArray(4);

    private final AtomicReference<AtomicLongArray> table = new AtomicReference<>(EMPTY);

    /** Adds a key, with the status of its response and the monotonic time. */
    void add(String key, int status, long nowNanos) {
        addUntil(key, nowNanos + (status < 500 ? REMEMBERED_NANOS : ERROR_REMEMBERED_NANOS));
    }

    /** Adds a key until a time of the monotonic clock. */
    void addUntil(String key, long expiryNanos) {
        AtomicLongArray slots =
                table.updateAndGet(old -> old == EMPTY ? new AtomicLongArray(2 * SLOTS) : old);
        long hash = hash(key);
        int at = slot(slots, hash);
        slots.setRelease(at, hash);
        slots.setRelease(at + 1, expiryNanos);
    }

    void remove(String key) {
        AtomicLongArray slots = table.get();
        long hash = hash(key);
        // Unless another key has taken the slot.
        slots.compareAndSet(slot(slots, hash), hash, 0);
    }

    void clear() {
        table.set(EMPTY);
    }

    /** Returns whether a key was added and has not expired. */
    boolean contains(String key, long nowNanos) {
        AtomicLongArray slots = table.get();
        long hash = hash(key);
        int at = slot(slots, hash);
        return slots.getAcquire(at) == hash && slots.getAcquire(at + 1) - nowNanos > 0;
    }

    /**
     * Returns the slot that has a hash, or else the one of its two that is free or expires first.
     */
    private static int slot(AtomicLongArray slots, long hash) {
        // The last chars of a key hardly reach the high bits of FNV-1a.
        int one = 2 * (int) (((hash * 0x9e37_79b9_7f4a_7c15L) >>> 48) & (slots.length() / 2 - 1));
        int other = one ^ 2;
        long first = slots.getAcquire(one);
        long second = slots.getAcquire(other);
        if (first == hash || second == hash) {
            return first == hash ? one : other;
        }
        boolean isOlder = slots.getAcquire(one + 1) - slots.getAcquire(other + 1) < 0;
        return first == 0 || (second != 0 && isOlder) ? one : other;
    }

    /** Returns the FNV-1a hash of the chars. Never 0, which marks an empty slot. */
    private static long hash(String key) {
        long hash = 0xcbf2_9ce4_8422_2325L;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * 0x100_0000_01b3L;
        }
        return hash == 0 ? 1 : hash;
    }
}
