package io.neurocache.raft.sim.check;

import io.neurocache.raft.Entry;
import java.util.Arrays;

/**
 * The log on which all servers agree. It has each entry as the first server saw it committed, and
 * the term in which that happened. Later observations are compared with it. Single-threaded.
 */
public final class CommittedLog {
    private Entry[] entries = new Entry[64];
    private long[] committedIn = new long[64];
    private long lastIndex;

    /** Returns the index of the last committed entry. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the committed entry at an index from 1 to {@link #lastIndex}. */
    public Entry entry(long index) {
        return entries[(int) index];
    }

    /** Appends the next entry. */
    public void add(Entry entry, long committedInTerm) {
        int index = (int) ++lastIndex;
        if (index == entries.length) {
            entries = Arrays.copyOf(entries, 2 * index);
            committedIn = Arrays.copyOf(committedIn, 2 * index);
        }
        entries[index] = entry;
        committedIn[index] = committedInTerm;
    }

    /** Returns the last entry that was committed in an earlier term, or 0. */
    public long lastIndexBefore(long term) {
        long index = lastIndex;
        while (index > 0 && committedIn[(int) index] >= term) {
            index--;
        }
        return index;
    }
}
