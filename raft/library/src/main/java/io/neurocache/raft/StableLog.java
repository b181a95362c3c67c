package io.neurocache.raft;

import java.util.List;

/**
 * The persisted part of the log, as the core reads it. It separates the core from the files.
 *
 * <p>The core writes only through {@link Effect.Persist}, and keeps entries in memory until they
 * are persisted. An implementation therefore needs to return only what it has reported as
 * persisted.
 *
 * <p>Called on the thread that drives the core. A read may access a file in the page cache, but
 * must not wait for a sync.
 */
public interface StableLog {

    /**
     * Returns the latest installed snapshot, from which the state machine starts; {@link
     * SnapshotMeta#NONE} if no snapshot exists.
     */
    SnapshotMeta snapshot();

    /**
     * Returns the index of the first entry; the index after the last one if the log is empty. It is
     * at most one above the snapshot's last entry. Earlier entries are kept for followers that lag
     * a little.
     */
    long firstIndex();

    /** Returns the index of the last entry; that of the snapshot if there is no entry. */
    long lastIndex();

    /**
     * Returns the term of an entry.
     *
     * @param index from the index before the first entry, whose term is kept (0 at index 0), to the
     *     last index
     */
    long term(long index);

    /**
     * Reads entries in order. Returns only those before an entry that the disk has damaged since
     * the start, and none if that is the first one.
     *
     * @param from the first index, at least {@link #firstIndex}
     * @param to the last index, inclusive
     * @param maxBytes the limit on their total {@link Entry#sizeBytes}; the first entry is returned
     *     whatever its size
     */
    List<Entry> read(long from, long to, long maxBytes);

    /**
     * Returns the index up to which entries take too much space to be kept once a snapshot covers
     * them, or 0 if there are no such entries.
     */
    default long bulkyIndex() {
        return 0;
    }
}
