package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;

/**
 * Counts what followed each context, in a table of fixed size.
 *
 * <p>A context is a 64-bit hash. The table is set-associative: a set has {@value #WAYS} contexts of
 * 16 bytes, which together fill one cache line. A new context replaces the least used one of its
 * set; use counts decay with each replacement.
 *
 * <p>Most contexts occur once or have a single successor, which fits into the 16 bytes. The others
 * have a block of 2 to {@value #MAX_SUCCESSORS} successors in a pool, 8 bytes each, kept nearly
 * sorted by count. A full block overwrites its last successor. If the pool has no larger block, a
 * block counts as full.
 *
 * <pre>
 *     context    tag 32 | last successor 32 | block 23, log2 of its capacity 3, successors 6 | use 8, total 24
 *     successor  reference 32 | count 16 | position 16
 * </pre>
 *
 * <p>Within a set, contexts are distinguished by 32 bits of their hash. With 80,000 contexts, one
 * lookup in a billion finds the wrong one.
 */
final class ContextTable {
    /** Maximum number of successors per context. */
    static final int MAX_SUCCESSORS = 32;

    private static final int WAYS = 4;
    private static final int WORDS = 4;
    private static final int TAG = 0;
    private static final int LAST = 1;
    private static final int BLOCK = 2;
    private static final int TOTAL = 3;

    /** Marks a context without a block; a real block's encoded capacity is never 0. */
    private static final int NO_BLOCK = 0;

    private static final int SIZE_BITS = 6;
    private static final int ROOM_BITS = 3;
    private static final int BLOCK_SHIFT = SIZE_BITS + ROOM_BITS;
    private static final int MAX_POOL = 1 << (Integer.SIZE - BLOCK_SHIFT);
    private static final int MAX_TOTAL = (1 << 24) - 1;
    private static final int ONE_USE = 1 << 24;
    private static final int MAX_COUNT = Character.MAX_VALUE;

    private final int[] contexts;
    private final int setMask;
    private final SuccessorPool pool;

    /**
     * Creates an empty table.
     *
     * @param capacity maximum number of contexts, a power of two
     * @param poolCapacity maximum number of successors in blocks, up to 8,388,608
     */
    ContextTable(int capacity, int poolCapacity) {
        Check.argument(Integer.bitCount(capacity) == 1, "capacity is not a power of two", capacity);
        Check.argument(capacity >= WAYS, "capacity is smaller than a set", capacity);
        Check.argument(poolCapacity <= MAX_POOL, "too many successors", poolCapacity);
        this.contexts = new int[capacity * WORDS];
        this.setMask = capacity / WAYS - 1;
        this.pool = new SuccessorPool(poolCapacity);
    }

    /** Returns the offset of a context, or -1. Valid until the next {@link #admit}. */
    int find(long hash) {
        int tag = tag(hash);
        int first = ((int) hash & setMask) * (WAYS * WORDS);
        for (int at = first; at < first + WAYS * WORDS; at += WORDS) {
            if (contexts[at + TAG] == tag) {
                return at;
            }
        }
        return -1;
    }

    /** Returns the offset of a context, which is added if it is new, and counts it as used. */
    int admit(long hash) {
        int at = find(hash);
        if (at < 0) {
            return replaceLeastUsed(hash);
        }
        if (contexts[at + TOTAL] >>> 24 < 0xFF) {
            contexts[at + TOTAL] += ONE_USE;
        }
        return at;
    }

    private int replaceLeastUsed(long hash) {
        int first = ((int) hash & setMask) * (WAYS * WORDS);
        int victim = first;
        for (int at = first; at < first + WAYS * WORDS; at += WORDS) {
            if (contexts[at + TAG] == 0) {
                return occupy(at, hash);
            }
            if (contexts[at + TOTAL] >>> 24 < contexts[victim + TOTAL] >>> 24) {
                victim = at;
            }
        }
        for (int at = first; at < first + WAYS * WORDS; at += WORDS) {
            if (contexts[at + TOTAL] >>> 24 > 0) {
                contexts[at + TOTAL] -= ONE_USE;
            }
        }

        release(victim);
        return occupy(victim, hash);
    }

    private int occupy(int at, long hash) {
        contexts[at + TAG] = tag(hash);
        contexts[at + LAST] = KeyTable.NONE;
        contexts[at + BLOCK] = NO_BLOCK;
        contexts[at + TOTAL] = ONE_USE;
        return at;
    }

    private void release(int at) {
        if (capacity(at) > 0) {
            pool.free(block(at), log2Capacity(at));
        }
    }

    private static int tag(long hash) {
        int tag = (int) (hash >>> 32);
        return tag == 0 ? 1 : tag;
    }

    /** Returns the sum of all added counts, or the number of visits. */
    int total(int at) {
        return contexts[at + TOTAL] & MAX_TOTAL;
    }

    /** Returns the successor added last, or {@link KeyTable#NONE}. */
    int last(int at) {
        return contexts[at + LAST];
    }

    /** Returns the number of successors. */
    int size(int at) {
        int block = contexts[at + BLOCK];
        return block != NO_BLOCK ? block & ((1 << SIZE_BITS) - 1) : isSingle(at) ? 1 : 0;
    }

    private boolean isSingle(int at) {
        return contexts[at + LAST] != KeyTable.NONE;
    }

    /** Returns a successor by rank, the most frequent first; see {@link SuccessorPool}. */
    long successor(int at, int rank) {
        int block = contexts[at + BLOCK];
        return block != NO_BLOCK
                ? pool.get((block >>> BLOCK_SHIFT) + rank)
                : SuccessorPool.successor(contexts[at + LAST], total(at), 0);
    }

    /** Returns the reference of a successor by rank, the most frequent first. */
    int reference(int at, int rank) {
        return SuccessorPool.reference(successor(at, rank));
    }

    /** Adds to the count of a successor and to the total. */
    void add(int at, int reference, int count) {
        if (capacity(at) > 0) {
            addToBlock(at, reference, count, 0);
        } else if (isSingle(at) && contexts[at + LAST] != reference) {
            int single = contexts[at + LAST];
            int total = total(at);
            if (grow(at)) {
                addToBlock(at, single, total, 0);
                addToBlock(at, reference, count, 0);
            } else {
                setTotal(at, 0);
            }
        }
        contexts[at + LAST] = reference;
        setTotal(at, total(at) + count);
    }

    /** Counts a visit. With {@link #addToVisit}, the total is the number of visits. */
    void visit(int at) {
        setTotal(at, total(at) + 1);
    }

    /** Counts a successor at a position within a visit, without changing the total. */
    void addToVisit(int at, int reference, int position) {
        if (capacity(at) == 0 && !grow(at)) {
            return;
        }
        addToBlock(at, reference, 1, Math.min(position * 16, Character.MAX_VALUE));
        contexts[at + LAST] = reference;
    }

    private void setTotal(int at, int total) {
        contexts[at + TOTAL] = (contexts[at + TOTAL] & ~MAX_TOTAL) | total;
        // Without a block, the total is the count of the only successor.
        if (total > (capacity(at) == 0 ? MAX_COUNT - MAX_SUCCESSORS : MAX_TOTAL / 2)) {
            halve(at);
        }
    }

    private void halve(int at) {
        contexts[at + TOTAL] = (contexts[at + TOTAL] & ~MAX_TOTAL) | (total(at) / 2);
        for (int rank = 0; capacity(at) > 0 && rank < size(at); rank++) {
            long one = pool.get(block(at) + rank);
            int half = Math.max(SuccessorPool.count(one) / 2, 1);
            pool.set(
                    block(at) + rank,
                    SuccessorPool.successor(
                            SuccessorPool.reference(one), half, SuccessorPool.position(one)));
        }
    }

    private void addToBlock(int at, int reference, int count, int position) {
        int size = size(at);
        int rank = rankOf(at, reference, size);
        if (rank == size && size == capacity(at) && !grow(at)) {
            rank = size - 1;
            setSuccessor(at, rank, reference, count, position);
        } else if (rank == size) {
            contexts[at + BLOCK]++;
            setSuccessor(at, rank, reference, count, position);
        } else {
            long one = pool.get(block(at) + rank);
            int sum = SuccessorPool.count(one) + count;
            int mean = SuccessorPool.position(one);
            setSuccessor(at, rank, reference, sum, mean + (position - mean) * count / sum);
            if (sum > MAX_COUNT - MAX_SUCCESSORS) {
                halve(at);
            }
        }
        bubbleUp(at, rank);
    }

    private int rankOf(int at, int reference, int size) {
        int block = block(at);
        for (int rank = 0; rank < size; rank++) {
            if (SuccessorPool.reference(pool.get(block + rank)) == reference) {
                return rank;
            }
        }
        return size;
    }

    private void setSuccessor(int at, int rank, int reference, int count, int position) {
        pool.set(block(at) + rank, SuccessorPool.successor(reference, count, position));
    }

    private void bubbleUp(int at, int from) {
        int block = block(at);
        long moved = pool.get(block + from);
        int rank = from;
        while (rank > 0
                && SuccessorPool.count(pool.get(block + rank - 1)) < SuccessorPool.count(moved)) {
            pool.set(block + rank, pool.get(block + rank - 1));
            rank--;
        }
        pool.set(block + rank, moved);
    }

    /** Moves the successors to a block of twice the capacity; returns false if no block is free. */
    private boolean grow(int at) {
        int room = capacity(at);
        if (room == MAX_SUCCESSORS) {
            return false;
        }
        int log2Room = room == 0 ? 1 : log2Capacity(at) + 1;
        int block = pool.allocate(log2Room);
        if (block < 0) {
            return false;
        }
        int size = room == 0 ? 0 : size(at);
        for (int rank = 0; rank < size; rank++) {
            pool.set(block + rank, pool.get(block(at) + rank));
        }
        release(at);
        contexts[at + BLOCK] = (block << BLOCK_SHIFT) | (log2Room << SIZE_BITS) | size;
        return true;
    }

    private int block(int at) {
        return contexts[at + BLOCK] >>> BLOCK_SHIFT;
    }

    private int log2Capacity(int at) {
        return contexts[at + BLOCK] >>> SIZE_BITS & (1 << ROOM_BITS) - 1;
    }

    private int capacity(int at) {
        int log2 = log2Capacity(at);
        return log2 == 0 ? 0 : 1 << log2;
    }
}
