package io.neurocache.predict.trace;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Assigns numbers to distinct byte strings in order of first appearance: 0, 1, 2, ...
 *
 * <p>The strings are stored consecutively in one array and found by open addressing, so each costs
 * only its bytes and 24 more. Confined to one thread while it grows.
 */
final class StringTable {
    private byte[] pool = new byte[1 << 12];
    private int[] ends = new int[64];
    private long[] hashes = new long[64];

    /** By slot: the number of its string + 1, or 0 if it is empty. At most half are used. */
    private int[] slots = new int[128];

    private int size;

    int size() {
        return size;
    }

    /** Returns the number of a string, or -1 if it is unknown. */
    int find(byte[] text) {
        return slots[slot(text, hash(text))] - 1;
    }

    /** Returns the slot of a string, or the empty one in which it belongs. */
    private int slot(byte[] text, long hash) {
        int mask = slots.length - 1;
        int slot = (int) hash & mask;
        for (; slots[slot] != 0; slot = (slot + 1) & mask) {
            int number = slots[slot] - 1;
            if (hashes[number] == hash
                    && Arrays.equals(pool, start(number), ends[number], text, 0, text.length)) {
                break;
            }
        }
        return slot;
    }

    /** Returns the number of a string, which is added if it is new. */
    int number(byte[] text) {
        long hash = hash(text);
        int slot = slot(text, hash);
        if (slots[slot] != 0) {
            return slots[slot] - 1;
        }
        append(text, hash);
        slots[slot] = size;
        if (size * 2 > slots.length) {
            rehash();
        }
        return size - 1;
    }

    /** Returns the number of a string of another table, which is added if it is new. */
    int copy(StringTable from, int number) {
        return number(Arrays.copyOfRange(from.pool, from.start(number), from.ends[number]));
    }

    /** Returns the total length of the strings. */
    int bytes() {
        return size == 0 ? 0 : ends[size - 1];
    }

    String name(int number) {
        int start = start(number);
        return new String(pool, start, ends[number] - start, StandardCharsets.UTF_8);
    }

    /** Returns the hash of the string with a number; the same in every run. */
    long hash(int number) {
        return hashes[number];
    }

    private int start(int number) {
        return number == 0 ? 0 : ends[number - 1];
    }

    private void append(byte[] text, long hash) {
        int start = bytes();
        int length = text.length;
        Check.argument(
                start <= Integer.MAX_VALUE - 64 - length,
                "too many bytes of keys, starting",
                start);
        if (start + length > pool.length) {
            long twice = Math.max(2L * pool.length, start + (long) length);
            pool = Arrays.copyOf(pool, (int) Math.min(twice, Integer.MAX_VALUE - 64));
        }
        System.arraycopy(text, 0, pool, start, length);
        if (size == ends.length) {
            ends = Arrays.copyOf(ends, size * 2);
            hashes = Arrays.copyOf(hashes, size * 2);
        }
        ends[size] = start + length;
        hashes[size] = hash;
        size++;
    }

    private void rehash() {
        slots = new int[slots.length * 2];
        int mask = slots.length - 1;
        for (int number = 0; number < size; number++) {
            int slot = (int) hashes[number] & mask;
            while (slots[slot] != 0) {
                slot = (slot + 1) & mask;
            }
            slots[slot] = number + 1;
        }
    }

    /** FNV-1a with the finalizer of SplitMix64, because the low bits select the slot. */
    static long hash(byte[] text) {
        long hash = 0xCBF29CE484222325L;
        for (byte each : text) {
            hash = (hash ^ (each & 0xFF)) * 0x100000001B3L;
        }
        return Hashes.mix(hash);
    }
}
