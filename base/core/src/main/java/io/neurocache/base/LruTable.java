package io.neurocache.base;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map for keys that clients control, such as URLs. The bound applies to estimated heap
 * usage rather than to the number of entries, because keys can be very long. When the table is
 * full, it evicts the least recently used entries. This class is not thread-safe.
 *
 * @param <V> the type of the values
 */
public final class LruTable<V> {
    /**
     * The heap overhead of a string: the object headers of the string and its byte array, plus
     * padding.
     */
    private static final int STRING_BYTES = 48;

    /**
     * The heap overhead of a mapping: the map node, its hash table slot and the {@link Entry}
     * object.
     */
    private static final int ENTRY_BYTES = 72;

    private final long maxBytes;
    private final SequencedMap<String, Entry<V>> entries = new LinkedHashMap<>(16, .75f, true);
    private long bytes;

    /** A value together with the number of bytes that its mapping counts toward the limit. */
    private record Entry<V>(V value, int bytes) {}

    /**
     * Creates an empty table that may use up to {@code maxBytes} of heap. The limit must be
     * positive.
     */
    public LruTable(long maxBytes) {
        Check.argument(maxBytes > 0, "maxBytes must be positive", maxBytes);
        this.maxBytes = maxBytes;
    }

    /**
     * Estimates the heap size, in bytes, of a string that contains only ISO-8859-1 characters, such
     * as a cache key.
     */
    public static int bytesOf(String text) {
        return STRING_BYTES + text.length();
    }

    /**
     * Returns the value for a key and marks the entry as recently used. Returns null if the key is
     * absent.
     */
    public @Nullable V get(String key) {
        Entry<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    /**
     * Associates a value with a key, then evicts entries until the table is within its limit.
     *
     * @param valueBytes the estimated heap size of the value, in bytes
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

    /** Returns a copy of the values, starting with the least recently used. */
    public List<V> values() {
        return entries.values().stream().map(Entry::value).toList();
    }

    /** Removes a key and returns its value, or returns null if the key was absent. */
    public @Nullable V remove(String key) {
        Entry<V> entry = entries.remove(key);
        if (entry == null) {
            return null;
        }
        bytes -= entry.bytes();
        return entry.value();
    }
}
