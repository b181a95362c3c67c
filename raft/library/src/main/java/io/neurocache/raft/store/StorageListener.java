package io.neurocache.raft.store;

import io.neurocache.raft.SnapshotMeta;

/**
 * Receives results from the writer thread, on that thread. Implementations must pass them to the
 * core's thread and return immediately.
 */
public interface StorageListener {

    /**
     * Reports that everything up to this ticket is on disk. Call {@link RaftStorage#settle} on the
     * core's thread before notifying the core.
     */
    default void persisted(long ticket) {}

    /** Reports that a {@link RaftStorage#restore} is on disk. */
    default void restored(SnapshotMeta snapshot) {}

    /** Reports a new status. {@link StorageStatus.Failed} occurs once and is the last one. */
    default void statusChanged(StorageStatus status) {}
}
