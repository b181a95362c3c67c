package io.neurocache.base;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A table with keys that clients choose, such as URLs. It is limited in bytes of heap, because a
 * limit on the number of entries says little if each key may be long. When it is full, it drops the
 * least recently used entries. Not thread-safe.
 *
 * @param <V> the type of the values
 */
public final class LruTable<V> {
    /** The headers of a string and its array, with padding. */
    private static final int STRING_BYTES = 48;

    /** The node of the map, its place in the array, and the entry. */
    private static final int ENTRY_BYTES = 72;

    private final long maxBytes;
    private final SequencedMap<String, Entry<V>> entries = new LinkedHashMap<>(16, .75f, true);
    private long bytes;

    private record Entry<V>(V value, int bytes) {}

    public LruTable(long maxBytes) {
        Check.argument(maxBytes > 0, "maxBytes must be positive", maxBytes);
        this.maxBytes = maxBytes;
    }

    /** Returns the heap that a text in ISO-8859-1 takes, such as a cache key. */
    public static int bytesOf(String text) {
        return STRING_BYTES + text.length();
    }

    /** Returns the value of a key, or null. This counts as a use. */
    public @Nullable V get(String key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    /**
     * Adds or replaces the value of a key.
     *
     * @param valueBytes the heap that the value takes
     */
    public void put(String key, V value, int valueBytes) {
        remove(key);
        Entry<V> entry = new Entry<>(value, ENTRY_BYTES + bytesOf(key) + valueBytes);
        entries.put(key, entry);
        bytes += entry.bytes();
        while (bytes > maxBytes) {
            remove(entries.firstEntry().getKey());
        }
    }

    /** Removes a key. Returns its value; null if there was none. */
    public @Nullable V remove(String key) {
        Entry<V> entry = entries.remove(key);
        if (entry == null) {
            return null;
        }
        bytes -= entry.bytes();
        return entry.value();
    }
}
