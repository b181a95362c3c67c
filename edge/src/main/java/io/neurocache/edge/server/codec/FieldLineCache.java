package io.neurocache.edge.server.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of parsed field lines, keyed by their bytes. Most lines repeat, and then need no
 * allocation and no second syntax check. Confined to its event loop; each loop has its own.
 *
 * <p>A line matches only if every byte is equal, so a hit never changes its meaning. The table has
 * at most {@value #SLOTS} lines of at most {@value #MAX_LINE_BYTES} bytes, about 100 KB when full.
 * A line has two possible slots, and replaces no line that was used since the last such conflict.
 * So lines that never repeat do not evict those that do.
 *
 * @param <T> the parsed form of a line
 */
final class FieldLineCache<T> {
    static final int SLOTS = 256;
    static final int MAX_LINE_BYTES = 192;

    private static final long MIX = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[][] lines = new byte[SLOTS][];
    private final Object[] values = new Object[SLOTS];
    private final boolean[] used = new boolean[SLOTS];

    /** Returns the parsed form of a line, or null if it is not cached. */
    // Only add() puts objects in, and it takes a T.
    @SuppressWarnings("unchecked")
    @Nullable T find(byte[] bytes, int from, int to) {
        if (to - from > MAX_LINE_BYTES) {
            return null;
        }
        int slot = slot(bytes, from, to);
        if (!holds(slot, bytes, from, to)) {
            slot ^= 1;
            if (!holds(slot, bytes, from, to)) {
                return null;
            }
        }
        used[slot] = true;
        return (T) values[slot];
    }

    private boolean holds(int slot, byte[] bytes, int from, int to) {
        byte[] line = lines[slot];
        return line != null && Arrays.equals(line, 0, line.length, bytes, from, to);
    }

    /** Caches the parsed form of a line, unless both its slots hold lines that are in use. */
    void add(byte[] bytes, int from, int to, T value) {
        if (to - from > MAX_LINE_BYTES) {
            return;
        }
        int slot = slot(bytes, from, to);
        slot ^= used[slot] ? 1 : 0;
        if (used[slot]) {
            used[slot] = false;
            used[slot ^ 1] = false;
            return;
        }
        used[slot] = true;
        lines[slot] = Arrays.copyOfRange(bytes, from, to);
        values[slot] = value;
    }

    private static int slot(byte[] bytes, int from, int to) {
        long hash = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            hash = (hash ^ (long) LONGS.get(bytes, at)) * MIX;
            hash ^= hash >>> 32;
        }
        for (; at < to; at++) {
            hash = (hash ^ bytes[at]) * MIX;
        }
        return (int) (hash >>> 56);
    }
}
