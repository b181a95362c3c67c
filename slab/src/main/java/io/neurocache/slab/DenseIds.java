package io.neurocache.slab;

import io.neurocache.base.Check;
import java.util.Arrays;

/**
 * Maps the slab's ids to small numbers, so that a policy's tables are about as long as there are
 * objects.
 *
 * <p>The slab's ids are dense within its pages, but pages are far apart. Numbers are therefore
 * assigned to blocks of ids, which takes no memory per object. A block's number is released with
 * its last id. Confined to one thread at a time.
 */
public final class DenseIds {
    /** Ids of the smallest page: 64 KiB of descriptors of 128 bytes. */
    private static final int MIN_BLOCK_SHIFT = 9;

    /** Ids of the largest page. */
    private static final int MAX_BLOCK_SHIFT = 15;

    private static final int MAX_BLOCKS = 1 << 16;
    private static final int DESCRIPTOR_BYTES = 128;

    /** A block has 2^shift ids and is no larger than a page. */
    private final int shift;

    /** By block of ids: its number + 1, or 0 if none of its ids is in use. */
    private int[] numberOf = new int[0];

    /**
     * By number: the block of ids. Free numbers form a list; each holds the next one's complement.
     */
    private int[] blockOf = new int[0];

    /** By number: how many ids are in use. */
    private int[] used = new int[0];

    private int numbers;
    private int firstFree = -1;

    public DenseIds(long slabBytes) {
        long ids = Math.max(1, slabBytes / DESCRIPTOR_BYTES / MAX_BLOCKS);
        shift =
                Math.clamp(
                        Long.SIZE - 1 - Long.numberOfLeadingZeros(ids),
                        MIN_BLOCK_SHIFT,
                        MAX_BLOCK_SHIFT);
    }

    /** Assigns a number to an unused slab id, from 1. */
    public int allocate(int slabId) {
        Check.argument(slabId > 0, "slab ids start at 1", slabId);
        int block = slabId >>> shift;
        if (block >= numberOf.length) {
            numberOf = Arrays.copyOf(numberOf, Math.max(block + 1, 2 * numberOf.length));
        }
        if (numberOf[block] == 0) {
            numberOf[block] = number(block) + 1;
        }
        used[numberOf[block] - 1]++;
        return number(slabId, numberOf[block] - 1);
    }

    private int number(int block) {
        int number = firstFree;
        if (number >= 0) {
            firstFree = ~blockOf[number] - 1;
        } else {
            number = numbers++;
            if (number == blockOf.length) {
                blockOf = Arrays.copyOf(blockOf, 2 * number + 1);
                used = Arrays.copyOf(used, 2 * number + 1);
            }
        }
        blockOf[number] = block;
        return number;
    }

    private int number(int slabId, int blockNumber) {
        return blockNumber << shift | (slabId & ((1 << shift) - 1));
    }

    /** Returns the number of an id in use. */
    public int of(int slabId) {
        int blockNumber = numberOf[slabId >>> shift] - 1;
        Check.invariant(blockNumber >= 0, "this slab id has no number", slabId);
        return number(slabId, blockNumber);
    }

    /** Returns the slab id of a number in use. */
    public int slabId(int number) {
        int block = blockOf[number >>> shift];
        Check.invariant(block >= 0, "this number is not in use", number);
        return block << shift | (number & ((1 << shift) - 1));
    }

    /** Releases the number of an id. */
    public void release(int slabId) {
        int number = of(slabId) >>> shift;
        if (--used[number] == 0) {
            numberOf[slabId >>> shift] = 0;
            // The list ends with -1, stored as ~0.
            blockOf[number] = ~(firstFree + 1);
            firstFree = number;
        }
    }
}
