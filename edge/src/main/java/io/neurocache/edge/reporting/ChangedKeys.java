package io.neurocache.edge.reporting;

import java.util.Collection;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keys whose object was added or removed since the last report. A key means "look again": the
 * reporter reports what it finds after taking the key, so changes may be recorded in any order and
 * number. A change after the key was taken records it again.
 *
 * <p>The set is bounded. If it is full, keys are dropped and the set remembers that all objects
 * have to be compared with the catalog.
 *
 * <p>Safe from any thread; one thread takes keys. Recording one costs a lookup in a hash table.
 */
final class ChangedKeys {
    /** About 5 MB with keys of usual length. */
    static final int MAX_KEYS = 32_768;

    /** The limit that matters if keys are long. */
    static final long MAX_CHARS = 2L << 20;

    private final int maxKeys;
    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    /** The same keys, oldest first. */
    private final Queue<String> queue = new ConcurrentLinkedQueue<>();

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong chars = new AtomicLong();
    private final AtomicBoolean overflowed = new AtomicBoolean();

    ChangedKeys() {
        this(MAX_KEYS);
    }

    ChangedKeys(int maxKeys) {
        this.maxKeys = maxKeys;
    }

    /** Records that the object of a key was added or removed. */
    void note(String key) {
        if (!keys.add(key)) {
            return;
        }
        // Both sums may differ from the set for a moment, by the threads that are in this method.
        boolean isOneTooMany = count.incrementAndGet() > maxKeys;
        boolean isTooLong = chars.addAndGet(key.length()) > MAX_CHARS;
        if (isOneTooMany || isTooLong) {
            overflowed.set(true);
            forget(key);
        } else {
            queue.add(key);
        }
    }

    /** Removes a key. Called by the thread that added it or, once it is queued, by the taker. */
    private void forget(String key) {
        keys.remove(key);
        count.decrementAndGet();
        chars.addAndGet(-key.length());
    }

    long size() {
        return count.get();
    }

    /** Takes up to a number of keys, the oldest first. */
    void take(int atMost, Collection<String> taken) {
        for (int n = 0; n < atMost; n++) {
            String key = queue.poll();
            if (key == null) {
                return;
            }
            // Not earlier: a change before the poll would then be neither queued nor looked up.
            forget(key);
            taken.add(key);
        }
    }

    /** Requests a comparison of all objects, as if keys had been dropped. */
    void overflow() {
        overflowed.set(true);
    }

    /** Returns whether keys were dropped since the last call. */
    boolean takeOverflow() {
        return overflowed.get() && overflowed.getAndSet(false);
    }
}
