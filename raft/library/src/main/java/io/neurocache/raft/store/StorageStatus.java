package io.neurocache.raft.store;

/**
 * The status of storage.
 *
 * <pre>
 * from      to        cause
 * Ready     DiskFull  no space for the next segment or for a write
 * DiskFull  Ready     space is available again; nothing was lost or acknowledged in the meantime
 * any       Failed    a write or sync failed for another reason; final
 * any       Closed    closed; final
 * </pre>
 */
public sealed interface StorageStatus {

    /** Writes are accepted. */
    record Ready() implements StorageStatus {}

    /**
     * Reject client writes. The rest of the current segment is a reserve: terms, votes and the
     * leader's entries are still written until it is used up, and then wait.
     *
     * @param message the write that failed
     */
    record DiskFull(String message) implements StorageStatus {}

    /**
     * The node must stop. After a failed sync the state of the disk is unknown, and a second sync
     * may succeed without meaning.
     */
    record Failed(String message) implements StorageStatus {}

    /** Nothing is accepted any more. */
    record Closed() implements StorageStatus {}
}
