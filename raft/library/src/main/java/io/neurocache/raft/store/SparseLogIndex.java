package io.neurocache.raft.store;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The positions of the log's entries, with 4 bytes for every 32nd entry, and their terms.
 *
 * <p>The log is a sequence of runs. A run has entries with consecutive indexes in one segment, with
 * nothing but seals between them. A truncation ends a run, and the replacing entries start another
 * one, later in the file or in the next segment.
 */
final class SparseLogIndex {
    private static final int STRIDE = 32;
    private static final int FIRST_CAPACITY = 16;

    /**
     * Where to start reading for an entry.
     *
     * @param offset the offset of a record at or before it in its run
     * @param lastIndex the last index of the run
     */
    record Place(int generation, int offset, long lastIndex) {}

    private static final class Run {
        private final int generation;
        private final long firstIndex;
        private long lastIndex;
        private int[] offsets = new int[FIRST_CAPACITY];

        Run(int generation, long firstIndex) {
            this.generation = generation;
            this.firstIndex = firstIndex;
            this.lastIndex = firstIndex - 1;
        }

        void add(int offset) {
            lastIndex++;
            long ordinal = lastIndex - firstIndex;
            if (ordinal % STRIDE != 0) {
                return;
            }
            int slot = (int) (ordinal / STRIDE);
            if (slot == offsets.length) {
                offsets = Arrays.copyOf(offsets, 2 * slot);
            }
            offsets[slot] = offset;
        }

        Place place(long index) {
            int slot = (int) ((index - firstIndex) / STRIDE);
            return new Place(generation, offsets[slot], lastIndex);
        }
    }

    private final List<Run> runs = new ArrayList<>();
    private final TermRanges terms = new TermRanges();

    /** The last compacted entry. Its term is known, or 0 while it is not. */
    private long baseIndex;

    private long baseTerm;
    private long lastIndex;

    /** Whether obsolete entries follow the last run. */
    private boolean isBroken;

    /** Clears the index. The next entry will follow this one. */
    void reset(long index, long term) {
        runs.clear();
        terms.clear();
        baseIndex = index;
        baseTerm = term;
        lastIndex = index;
    }

    /** Returns the index of the last compacted entry; 0 if nothing was compacted. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Returns the term of an entry, starting with the base. */
    long term(long index) {
        Check.invariant(
                index >= baseIndex && index <= lastIndex, "the term is unknown at index", index);
        return index == baseIndex ? baseTerm : terms.term(index);
    }

    /** Adds an entry. If its index exists, it replaces that entry and all later ones. */
    void add(int generation, int offset, long index, long term) {
        if (index <= lastIndex) {
            truncate(index);
        }
        if (index <= baseIndex) {
            // Compacted before it was written: the snapshot covers entries that others have
            // persisted.
            baseTerm = index == baseIndex ? term : baseTerm;
            return;
        }
        Check.invariant(index == lastIndex + 1, "there is a gap before index", index);
        Run run = runs.isEmpty() ? null : runs.getLast();
        if (run == null || isBroken || run.generation != generation) {
            run = new Run(generation, index);
            runs.add(run);
        }
        isBroken = false;
        run.add(offset);
        terms.add(index, term);
        lastIndex = index;
    }

    private void truncate(long fromIndex) {
        while (!runs.isEmpty() && runs.getLast().firstIndex >= fromIndex) {
            runs.removeLast();
        }
        if (!runs.isEmpty()) {
            runs.getLast().lastIndex = Math.min(runs.getLast().lastIndex, fromIndex - 1);
        }
        isBroken = true;
        terms.truncate(fromIndex);
        lastIndex = Math.max(baseIndex, fromIndex - 1);
    }

    /**
     * Removes the entries up to this one. {@code term} is its term, in case it is not known here.
     */
    void compact(long upTo, long term) {
        if (upTo <= baseIndex) {
            return;
        }
        baseTerm = upTo <= lastIndex ? term(upTo) : term;
        baseIndex = upTo;
        lastIndex = Math.max(lastIndex, upTo);
        runs.removeIf(run -> run.lastIndex <= upTo);
        if (runs.isEmpty()) {
            terms.clear();
        } else {
            terms.compact(upTo + 1);
        }
    }

    /** Returns where to start reading for this entry. */
    Place place(long index) {
        Check.invariant(
                index > baseIndex && index <= lastIndex, "there is no entry at index", index);
        int low = 0;
        int high = runs.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).firstIndex <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return runs.get(low).place(index);
    }

    /**
     * Returns the oldest segment with valid entries, or {@code otherwise} if no segment has any.
     */
    int firstGeneration(int otherwise) {
        return runs.isEmpty() ? otherwise : runs.getFirst().generation;
    }

    /**
     * The term of every entry, stored as the few indexes where it changes.
     *
     * <p>A lookup is a binary search over the terms in the log. Confined to one thread.
     */
    static final class TermRanges {
        private static final int FIRST_CAPACITY = 8;

        private long[] firstIndices = new long[FIRST_CAPACITY];
        private long[] terms = new long[FIRST_CAPACITY];
        private int count;

        /** Sets the term from this index on. Indexes and terms must increase. */
        void add(long index, long term) {
            if (count > 0 && terms[count - 1] == term) {
                return;
            }
            Check.invariant(
                    count == 0 || firstIndices[count - 1] < index,
                    "the index does not increase at",
                    index);
            Check.invariant(
                    count == 0 || terms[count - 1] < term, "the term does not increase at", term);
            if (count == terms.length) {
                firstIndices = Arrays.copyOf(firstIndices, 2 * count);
                terms = Arrays.copyOf(terms, 2 * count);
            }
            firstIndices[count] = index;
            terms[count] = term;
            count++;
        }

        /** Removes the entries from this index on. */
        void truncate(long fromIndex) {
            while (count > 0 && firstIndices[count - 1] >= fromIndex) {
                count--;
            }
        }

        /** Removes the entries before this index. */
        void compact(long firstIndex) {
            int dropped = 0;
            while (dropped + 1 < count && firstIndices[dropped + 1] <= firstIndex) {
                dropped++;
            }
            System.arraycopy(firstIndices, dropped, firstIndices, 0, count - dropped);
            System.arraycopy(terms, dropped, terms, 0, count - dropped);
            count -= dropped;
        }

        void clear() {
            count = 0;
        }

        /** Returns the term of an entry that was added and not removed. */
        long term(long index) {
            int found = Arrays.binarySearch(firstIndices, 0, count, index);
            int range = found >= 0 ? found : -found - 2;
            Check.invariant(range >= 0, "the term is unknown at index", index);
            return terms[range];
        }
    }
}
