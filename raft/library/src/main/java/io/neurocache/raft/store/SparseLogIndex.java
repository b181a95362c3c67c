package io.neurocache.raft.store;

import io.neurocache.base.Check;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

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

    /** By their first index. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    /** The terms of the entries, by the few indexes at which they change. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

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
        return index == baseIndex ? baseTerm : terms.floorEntry(index).getValue();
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
        Run run = runs.isEmpty() ? null : runs.lastEntry().getValue();
        if (run == null || isBroken || run.generation != generation) {
            run = new Run(generation, index);
            runs.put(index, run);
        }
        isBroken = false;
        run.add(offset);
        long lastTerm = terms.isEmpty() ? -1 : terms.lastEntry().getValue();
        if (term != lastTerm) {
            Check.invariant(term > lastTerm, "the term decreases to", term);
            terms.put(index, term);
        }
        lastIndex = index;
    }

    private void truncate(long fromIndex) {
        runs.tailMap(fromIndex).clear();
        if (!runs.isEmpty()) {
            Run last = runs.lastEntry().getValue();
            last.lastIndex = Math.min(last.lastIndex, fromIndex - 1);
        }
        isBroken = true;
        terms.tailMap(fromIndex).clear();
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
        runs.values().removeIf(run -> run.lastIndex <= upTo);
        if (runs.isEmpty()) {
            terms.clear();
        } else {
            terms.headMap(terms.floorKey(upTo + 1)).clear();
        }
    }

    /** Returns where to start reading for this entry. */
    Place place(long index) {
        Check.invariant(
                index > baseIndex && index <= lastIndex, "there is no entry at index", index);
        return runs.floorEntry(index).getValue().place(index);
    }

    /**
     * Returns the last entry in the segments before a generation, or the base if they have none.
     */
    long lastIndexBefore(int generation) {
        long last = baseIndex;
        for (Run run : runs.values()) {
            if (run.generation >= generation) {
                break;
            }
            last = run.lastIndex;
        }
        return last;
    }

    /**
     * Returns the oldest segment with valid entries, or {@code otherwise} if no segment has any.
     */
    int firstGeneration(int otherwise) {
        return runs.isEmpty() ? otherwise : runs.firstEntry().getValue().generation;
    }
}
