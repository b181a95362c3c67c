package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;
import java.util.Arrays;

/**
 * Allocates blocks of 2, 4, 8, 16 or 32 successors from one array.
 *
 * <p>Freed blocks are reused for the same size, and never split or merged, because the mixture of
 * sizes is steady. The free blocks of a size form a list linked through their first words.
 */
final class SuccessorPool {
    private static final int SIZES = 6;
    private static final int NO_BLOCK = -1;

    private final long[] successors;
    private final int[] firstFree = new int[SIZES];
    private int untouched;

    SuccessorPool(int capacity) {
        Check.argument(capacity > 0, "capacity must be positive", capacity);
        this.successors = new long[capacity];
        Arrays.fill(firstFree, NO_BLOCK);
    }

    /** Returns a block of 2<sup>{@code log2Room}</sup> successors, or -1 if no block is free. */
    int allocate(int log2Room) {
        int free = firstFree[log2Room];
        if (free != NO_BLOCK) {
            firstFree[log2Room] = (int) successors[free];
            return free;
        }
        if (successors.length - untouched < 1 << log2Room) {
            return NO_BLOCK;
        }
        int block = untouched;
        untouched += 1 << log2Room;
        return block;
    }

    void free(int block, int log2Room) {
        successors[block] = firstFree[log2Room];
        firstFree[log2Room] = block;
    }

    long get(int index) {
        return successors[index];
    }

    void set(int index, long successor) {
        successors[index] = successor;
    }

    static long successor(int reference, int count, int position) {
        return ((long) reference << 32) | ((long) count << 16) | position;
    }

    static int reference(long successor) {
        return (int) (successor >>> 32);
    }

    static int count(long successor) {
        return (int) (successor >>> 16) & 0xFFFF;
    }

    static int position(long successor) {
        return (int) successor & 0xFFFF;
    }
}
