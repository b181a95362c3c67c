package io.neurocache.edge.reporting;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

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

    /** The oldest first. */
    private final SequencedSet<String> keys = new LinkedHashSet<>();

    private long chars;
    private boolean hasOverflowed;

    /** Records that the object of a key was added or removed. */
    synchronized void note(String key) {
        if (keys.size() == MAX_KEYS || chars + key.length() > MAX_CHARS) {
            hasOverflowed |= !keys.contains(key);
        } else if (keys.add(key)) {
            chars += key.length();
        }
    }

    synchronized long size() {
        return keys.size();
    }

    /** Takes up to a number of keys, the oldest first. */
    synchronized void take(int atMost, Collection<String> taken) {
        for (int n = 0; n < atMost && !keys.isEmpty(); n++) {
            String key = keys.removeFirst();
            chars -= key.length();
            taken.add(key);
        }
    }

    /** Requests a comparison of all objects, as if keys had been dropped. */
    synchronized void overflow() {
        hasOverflowed = true;
    }

    /** Returns whether keys were dropped since the last call. */
    synchronized boolean takeOverflow() {
        boolean had = hasOverflowed;
        hasOverflowed = false;
        return had;
    }
}
