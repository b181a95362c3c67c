package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries of a log, in a ring buffer in memory that is addressed by index.
 *
 * <p>Each entry has the total size of all entries up to it. The size of a range is therefore one
 * subtraction, and the end of a range of limited size is a binary search. Everything else is O(1)
 * amortized.
 */
final class LogTail {
    /**
     * The initial capacity, a power of two like every capacity. It holds the entries in flight on a
     * busy leader.
     */
    private static final int MIN_CAPACITY = 1024;

    private @Nullable Entry[] entries = new Entry[MIN_CAPACITY];
    private long[] endBytes = new long[MIN_CAPACITY];

    /** The index of the oldest entry; {@link #next} if the tail is empty. */
    private long first;

    /** The index after the newest entry. */
    private long next;

    /** The value of {@link #endBytes} for the entry before the first. */
    private long startBytes;

    LogTail(long first) {
        this.first = first;
        this.next = first;
    }

    long first() {
        return first;
    }

    /** Returns the index of the newest entry; one before {@link #first} if the tail is empty. */
    long last() {
        return next - 1;
    }

    /** Returns the number of entries that fit without growing. */
    int capacity() {
        return entries.length;
    }

    Entry get(long index) {
        Check.invariant(index >= first && index < next, "not in the tail", index);
        return Objects.requireNonNull(entries[slot(index)]);
    }

    void append(Entry entry) {
        Check.invariant(entry.index() == next, "there is a gap in the log before", entry.index());
        if (next - first == entries.length) {
            resize(entries.length * 2);
        }
        long bytes = endBytesOf(next - 1) + entry.sizeBytes();
        entries[slot(next)] = entry;
        endBytes[slot(next)] = bytes;
        next++;
    }

    /** Removes the entries from this index on; all of them if it is older than the oldest. */
    void truncateFrom(long index) {
        if (index < first) {
            reset(index);
            return;
        }
        while (next > index) {
            next--;
            entries[slot(next)] = null;
        }
    }

    /** Removes all entries. The next one will have this index. */
    void reset(long index) {
        first = index;
        next = index;
        Arrays.fill(entries, null);
    }

    /**
     * Removes the oldest entries up to {@code limit}, until those left up to it have at most {@code
     * keptBytes}.
     */
    void dropThrough(long limit, long keptBytes) {
        Check.invariant(limit < next, "drops entries that do not exist", limit);
        while (first <= limit && bytesBetween(first - 1, limit) > keptBytes) {
            startBytes = endBytes[slot(first)];
            entries[slot(first)] = null;
            first++;
        }
        if (entries.length > MIN_CAPACITY && next - first < entries.length / 8) {
            resize(entries.length / 2);
        }
    }

    /** Returns the size of the entries after {@code after}, up to and including {@code upTo}. */
    long bytesBetween(long after, long upTo) {
        return endBytesOf(upTo) - endBytesOf(after);
    }

    /**
     * Returns the entries from {@code from} to {@code to}, both inclusive, or the first of them up
     * to {@code maxBytes}; at least one.
     */
    List<Entry> slice(long from, long to, long maxBytes) {
        Check.invariant(from >= first && from <= to && to < next, "not a range of the tail", from);
        long limitBytes = endBytesOf(from - 1) + maxBytes;
        long low = from;
        long high = to;
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (endBytesOf(middle) <= limitBytes) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        Entry[] run = new Entry[(int) (low - from) + 1];
        for (int i = 0; i < run.length; i++) {
            run[i] = get(from + i);
        }
        return List.of(run);
    }

    private long endBytesOf(long index) {
        return index < first ? startBytes : endBytes[slot(index)];
    }

    private int slot(long index) {
        return (int) index & entries.length - 1;
    }

    private void resize(int capacity) {
        @Nullable Entry[] oldEntries = entries;
        long[] oldEndBytes = endBytes;
        entries = new Entry[capacity];
        endBytes = new long[capacity];
        for (long index = first; index < next; index++) {
            int from = (int) index & oldEntries.length - 1;
            entries[slot(index)] = oldEntries[from];
            endBytes[slot(index)] = oldEndBytes[from];
        }
    }
}
