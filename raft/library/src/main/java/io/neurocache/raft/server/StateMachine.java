package io.neurocache.raft.server;

import io.neurocache.raft.Entry;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.store.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The state that a cluster replicates: all servers apply the same entries in the same order.
 *
 * <p>Event loop only, except {@link #open}, {@link #load} and {@link #close}.
 */
public interface StateMachine {

    /**
     * Loads the state of the last run, or the snapshot. Called before all other methods, and again
     * without a snapshot if that was damaged.
     *
     * @throws IOException if the snapshot is damaged or a file cannot be written
     */
    void open(StableLog log, SnapshotStore snapshots) throws IOException;

    /** Returns the index of the last applied entry; 0 before the first. */
    long appliedIndex();

    /**
     * Applies the next entry, whatever its content: an error in it is a result, and is the same on
     * every server. Entries that are no commands only advance {@link #appliedIndex}.
     *
     * @param own the proposal of this server that the entry comes from, or null
     * @throws java.io.UncheckedIOException if the disk is full; nothing has changed then, and the
     *     entry is applied again later
     */
    void apply(Entry entry, @Nullable PendingOperation own);

    /** Returns a view of the current state, which another thread writes as a snapshot. */
    Frozen freeze();

    /** An immutable view. It must be closed on the event loop. */
    interface Frozen extends AutoCloseable {
        void write(SnapshotMeta meta, OutputStream out) throws IOException;

        @Override
        void close();
    }

    /**
     * Loads a leader's snapshot beside the current state, on a thread for files.
     *
     * @return replaces the current state; called on the event loop
     * @throws io.neurocache.raft.store.SnapshotException if the snapshot is damaged
     * @throws IOException if the disk is full; it is tried again later
     */
    Runnable load(SnapshotStore snapshots) throws IOException;

    /** Releases the states that were replaced, as no snapshot of them is being written any more. */
    void releaseReplaced();

    /**
     * Closes the files. Nothing else runs any more.
     *
     * @param kept the position from which the next start may resume, or {@link SnapshotMeta#NONE}
     */
    void close(SnapshotMeta kept) throws IOException;
}
