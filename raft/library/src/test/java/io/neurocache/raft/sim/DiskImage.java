package io.neurocache.raft.sim;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import java.util.Arrays;

/**
 * The content of a disk: a snapshot, the hard state, and a log whose records have a checksum and
 * the number of the write that created them.
 *
 * <p>A running server sees its own writes as intended, because they are in the page cache. Damage
 * shows only when the log is read after a crash. Single-threaded.
 */
final class DiskImage {
    private static final Entry[] NO_ENTRIES = new Entry[0];

    SnapshotMeta snapshot;
    ByteString snapshotBytes;
    boolean isSnapshotBad;
    HardState hardState = HardState.INITIAL;
    long firstIndex;
    long lastIndex;
    long firstTerm;

    /** The entries, by log index. */
    Entry[] entries = NO_ENTRIES;

    /** For each index, the write that created the record. */
    int[] writes = new int[0];

    /** For each index, whether the checksum of the record is invalid. */
    boolean[] bad = new boolean[0];

    /**
     * The last index at the time the idle log was sealed, which lets recovery detect lost entries.
     * It is 0 if that entry has been replaced.
     */
    long sealedIndex;

    /** Creates an empty log after a snapshot. */
    DiskImage(SnapshotMeta snapshot, ByteString snapshotBytes) {
        this.snapshot = snapshot;
        this.snapshotBytes = snapshotBytes;
        firstIndex = snapshot.lastIncludedIndex() + 1;
        firstTerm = snapshot.lastIncludedTerm();
        lastIndex = snapshot.lastIncludedIndex();
    }

    void cut(long newLast) {
        lastIndex = Math.min(lastIndex, newLast);
        if (lastIndex < sealedIndex) {
            sealedIndex = 0;
        }
    }

    void add(Entry entry, int write, boolean torn) {
        int index = (int) entry.index();
        if (index >= entries.length) {
            int room = Math.max(64, 2 * index);
            entries = Arrays.copyOf(entries, room);
            writes = Arrays.copyOf(writes, room);
            bad = Arrays.copyOf(bad, room);
        }
        entries[index] = entry;
        writes[index] = write;
        bad[index] = torn;
        lastIndex = index;
    }

    long term(long index) {
        if (index == firstIndex - 1) {
            return firstTerm;
        }
        return index == snapshot.lastIncludedIndex()
                ? snapshot.lastIncludedTerm()
                : entries[(int) index].term();
    }

    void compact(long upTo) {
        if (upTo >= firstIndex) {
            firstTerm = term(upTo);
            firstIndex = upTo + 1;
        }
    }

    /** Returns whether the snapshot or the log has this entry. */
    boolean holds(long index, long term) {
        return index <= snapshot.lastIncludedIndex() || (index <= lastIndex && term(index) == term);
    }

    /** Returns the index of the first damaged record, or -1. */
    long firstBad() {
        for (long index = firstIndex; index <= lastIndex; index++) {
            if (bad[(int) index]) {
                return index;
            }
        }
        return -1;
    }

    /** Returns the index of the last damaged record, or 0. */
    long lastBad() {
        long last = lastIndex;
        while (last >= firstIndex && !bad[(int) last]) {
            last--;
        }
        return last >= firstIndex ? last : 0;
    }

    /** Returns whether a valid record of a later write follows this one. */
    boolean isFollowedByLaterWrite(long damaged) {
        for (long index = damaged + 1; index <= lastIndex; index++) {
            int at = (int) index;
            if (!bad[at] && writes[at] > writes[(int) damaged]) {
                return true;
            }
        }
        return false;
    }

    /** Returns the hard state for a repair, which remembers how far the log went. */
    HardState repairingState() {
        HardState state =
                hardState.repairing(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        for (long index = firstIndex; index <= lastIndex; index++) {
            if (!bad[(int) index] || index == sealedIndex) {
                state = state.repairing(index, term(index));
            }
        }
        return state;
    }
}
