package io.neurocache.slab;

import io.neurocache.base.Check;
import java.util.Arrays;

/**
 * Maps the sparse object IDs of a {@link Slab} to small, dense numbers, so that an eviction policy
 * can use arrays whose length is close to the number of objects.
 *
 * <p>IDs are consecutive within a page, but the pages may be far apart. This class therefore
 * assigns numbers to whole blocks of IDs, which requires no memory per object. A block's number is
 * freed when its last ID is released. This class is not thread-safe.
 */
public final class DenseIds {
    /**
     * The base-2 logarithm of the number of IDs in the smallest page, which holds 64 KiB of
     * 128-byte descriptors.
     */
    private static final int MIN_BLOCK_SHIFT = 9;

    /** The base-2 logarithm of the number of IDs in the largest page. */
    private static final int MAX_BLOCK_SHIFT = 15;

    private static final int MAX_BLOCKS = 1 << 16;
    private static final int DESCRIPTOR_BYTES = 128;

    /** The base-2 logarithm of the number of IDs per block. A block is never larger than a page. */
    private final int shift;

    /** For each block, its assigned number plus 1, or 0 if none of its IDs are in use. */
    private int[] numberOf = new int[0];

    /**
     * For each block number, the block that it is assigned to. Unassigned numbers form a free list,
     * in which each element encodes the next free number as a negative value.
     */
    private int[] blockOf = new int[0];

    /** For each block number, the count of IDs in use in that block. */
    private int[] used = new int[0];

    private int numbers;
    private int firstFree = -1;

    /** Creates an empty mapping with a block size that suits a slab of the given size. */
    public DenseIds(long slabBytes) {
        long ids = Math.max(1, slabBytes / DESCRIPTOR_BYTES / MAX_BLOCKS);
        shift =
                Math.clamp(
                        Long.SIZE - 1 - Long.numberOfLeadingZeros(ids),
                        MIN_BLOCK_SHIFT,
                        MAX_BLOCK_SHIFT);
    }

    /**
     * Assigns a dense number to a slab ID and returns it.
     *
     * @param slabId a positive ID that is not currently mapped
     */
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

    /** Returns the dense number of a slab ID, which must currently be mapped. */
    public int of(int slabId) {
        int blockNumber = numberOf[slabId >>> shift] - 1;
        Check.invariant(blockNumber >= 0, "this slab ID is not mapped to a dense number", slabId);
        return number(slabId, blockNumber);
    }

    /** Returns the slab ID for a dense number, which must currently be assigned. */
    public int slabId(int number) {
        int block = blockOf[number >>> shift];
        Check.invariant(block >= 0, "this dense number is not assigned to a slab ID", number);
        return block << shift | (number & ((1 << shift) - 1));
    }

    /** Removes the mapping for a slab ID, so that its number can be reused. */
    public void release(int slabId) {
        int number = of(slabId) >>> shift;
        if (--used[number] == 0) {
            numberOf[slabId >>> shift] = 0;
            // The end of the free list is -1, which is stored as ~0.
            blockOf[number] = ~(firstFree + 1);
            firstFree = number;
        }
    }
}
