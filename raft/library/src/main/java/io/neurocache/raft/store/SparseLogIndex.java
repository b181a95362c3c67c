package io.neurocache.raft.store;

import io.neurocache.base.Check;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An in-memory index of the terms and file positions of log entries. To save memory, it stores a
 * 4-byte offset only for every 32nd entry, and readers scan forward from the nearest stored offset.
 *
 * <p>The index divides the log into <em>runs</em>. A run is a sequence of consecutive entries in
 * one segment, separated by nothing except {@linkplain LogRecord#SEAL seal records}. Truncating the
 * log ends a run, and the replacement entries start a new run later in the same file or in the next
 * segment.
 */
final class SparseLogIndex {
    private static final int STRIDE = 32;
    private static final int FIRST_CAPACITY = 16;

    /**
     * The position from which to scan for an entry.
     *
     * @param generation the sequence number of the segment
     * @param offset the offset of the entry's record, or of an earlier record in the same run
     * @param lastIndex the last index in the run
     */
    record Place(int generation, int offset, long lastIndex) {}

    /** A sequence of consecutive entries in one segment, with the offset of every 32nd entry. */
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

    /** The runs, keyed by their first index. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    /** The terms in the log, keyed by the index at which each term begins. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    /**
     * The index of the last compacted entry. Its term is stored in {@code baseTerm}, which is 0 if
     * the term is unknown.
     */
    private long baseIndex;

    private long baseTerm;
    private long lastIndex;

    /**
     * Whether the last run is followed by truncated entries, in which case the next entry must
     * start a new run.
     */
    private boolean needsNewRun;

    /** Removes all entries, so that the log continues after the given index and term. */
    void reset(long index, long term) {
        runs.clear();
        terms.clear();
        baseIndex = index;
        baseTerm = term;
        lastIndex = index;
    }

    /** Returns the index of the last compacted entry, or 0 if nothing has been compacted. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /**
     * Returns the term at {@code index}, which must be between the base index and the last index,
     * inclusive.
     */
    long term(long index) {
        Check.invariant(
                index >= baseIndex && index <= lastIndex, "the term is unknown at index", index);
        return index == baseIndex ? baseTerm : terms.floorEntry(index).getValue();
    }

    /**
     * Adds an entry. If the log already contains its index, the existing entries from that index
     * onward are removed first.
     */
    void add(int generation, int offset, long index, long term) {
        if (index <= lastIndex) {
            truncate(index);
        }
        if (index <= baseIndex) {
            // The entry was compacted before it was written locally, because the snapshot includes
            // entries that other servers persisted.
            baseTerm = index == baseIndex ? term : baseTerm;
            return;
        }
        Check.invariant(index == lastIndex + 1, "there is a gap before index", index);
        Run run = runs.isEmpty() ? null : runs.lastEntry().getValue();
        if (run == null || needsNewRun || run.generation != generation) {
            run = new Run(generation, index);
            runs.put(index, run);
        }
        needsNewRun = false;
        run.add(offset);
        long lastTerm = terms.isEmpty() ? -1 : terms.lastEntry().getValue();
        if (term != lastTerm) {
            Check.invariant(term > lastTerm, "the term must not decrease to", term);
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
        needsNewRun = true;
        terms.tailMap(fromIndex).clear();
        lastIndex = Math.max(baseIndex, fromIndex - 1);
    }

    /**
     * Removes the entries up to and including {@code upTo}. The given {@code term} is used as the
     * term at {@code upTo} if that index lies beyond the end of the log.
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

    /** Returns the position from which to scan for the entry at {@code index}. */
    Place place(long index) {
        Check.invariant(
                index > baseIndex && index <= lastIndex, "there is no entry at index", index);
        return runs.floorEntry(index).getValue().place(index);
    }

    /**
     * Returns the index of the last entry in any segment older than {@code generation}, or the base
     * index if there is no such entry.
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
     * Returns the generation of the oldest segment that contains live entries, or {@code otherwise}
     * if the log is empty.
     */
    int firstGeneration(int otherwise) {
        return runs.isEmpty() ? otherwise : runs.firstEntry().getValue().generation;
    }
}
