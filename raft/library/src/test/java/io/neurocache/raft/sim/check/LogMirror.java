package io.neurocache.raft.sim.check;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The log of a server as it must be after the writes that the core requested. It is independent of
 * the core and so detects a core that has a wrong view of its log. Single-threaded.
 */
public final class LogMirror {
    private static final Entry[] NONE = new Entry[0];

    private SnapshotMeta base = SnapshotMeta.NONE;
    private long lastIndex;

    /** The entries, by log index. Elements up to the base index are stale. */
    private Entry[] entries = NONE;

    private final List<Configuration> configurations = new ArrayList<>();
    private final List<Long> configurationIndices = new ArrayList<>();

    /** Creates an empty log for a cluster with these members. */
    public LogMirror(Configuration bootstrap) {
        reset(new SnapshotMeta(0, 0, bootstrap));
    }

    /** Resets the log to a snapshot. */
    public void reset(SnapshotMeta snapshot) {
        base = snapshot;
        lastIndex = snapshot.lastIncludedIndex();
        configurations.clear();
        configurationIndices.clear();
        configurations.add(snapshot.configuration());
        configurationIndices.add(snapshot.lastIncludedIndex());
    }

    /** Appends the entries. Truncates the log first if it has the index of the first one. */
    public void append(List<Entry> appended) {
        if (appended.isEmpty()) {
            return;
        }
        long first = appended.getFirst().index();
        if (first <= base.lastIncludedIndex() || first > lastIndex + 1) {
            throw new Violation(
                    "LogMatching", "entry " + first + " cannot follow entry " + lastIndex);
        }
        cut(first - 1);
        for (int i = 0; i < appended.size(); i++) {
            add(appended.get(i));
        }
    }

    private void add(Entry entry) {
        int index = (int) entry.index();
        if (index != lastIndex + 1) {
            throw new Violation("LogMatching", "entry " + index + " follows entry " + lastIndex);
        }
        if (index >= entries.length) {
            entries = Arrays.copyOf(entries, Math.max(64, 2 * index));
        }
        entries[index] = entry;
        lastIndex = index;
        if (entry.payload() instanceof Payload.Reconfigure reconfigure) {
            configurations.add(reconfigure.configuration());
            configurationIndices.add(entry.index());
        }
    }

    private void cut(long newLast) {
        lastIndex = newLast;
        while (configurationIndices.size() > 1 && configurationIndices.getLast() > newLast) {
            configurations.removeLast();
            configurationIndices.removeLast();
        }
    }

    /** Returns the index of the last entry, or of the snapshot. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the index before the first entry. */
    public long baseIndex() {
        return base.lastIncludedIndex();
    }

    /** Returns the entry at an index above {@link #baseIndex} and up to {@link #lastIndex}. */
    public Entry entry(long index) {
        return entries[(int) index];
    }

    /** Returns the term at an index from {@link #baseIndex} to {@link #lastIndex}. */
    public long term(long index) {
        return index == base.lastIncludedIndex()
                ? base.lastIncludedTerm()
                : entries[(int) index].term();
    }

    /** Returns whether the log or its snapshot has that entry. */
    public boolean holds(long index, long term) {
        return index < base.lastIncludedIndex() || (index <= lastIndex && term(index) == term);
    }

    /** Returns the active configuration, which is the last one in the log (§6). */
    public Configuration configuration() {
        return configurations.getLast();
    }

    /** Returns the active configuration at an index from {@link #baseIndex} on. */
    public Configuration configurationAt(long index) {
        int at = configurations.size() - 1;
        while (at > 0 && configurationIndices.get(at) > index) {
            at--;
        }
        return configurations.get(at);
    }
}
