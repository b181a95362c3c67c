package io.neurocache.raft.store;

import io.neurocache.base.Check;
import java.time.Duration;

/**
 * The limits of a node's storage.
 *
 * @param nodeId the id of the node; files of other nodes are rejected
 * @param segmentBytes the size of a log file, from 16 KiB to 1 GiB. Small segments mean more files
 *     and more pauses to start a new one, large ones are released later by compaction. A change
 *     affects only new files
 * @param maxBatchBytes the maximum size of a write before a sync, at least 4 KiB
 * @param maxQueuedBytes the size of queued entries above which {@link RaftStorage#hasRoom} returns
 *     false
 * @param reserveBytes the free disk space to keep when a new segment is created. It leaves space
 *     for a snapshot, which then allows log entries to be removed
 * @param maxSnapshotBytes the maximum size of a snapshot received from a leader
 * @param sealAfter how long the log must be idle before its end is confirmed on disk. Until then, a
 *     corrupt last batch looks like a torn one
 * @param maxRetryWait the longest wait between two attempts while the disk is full
 */
public record StorageConfig(
        int nodeId,
        int segmentBytes,
        int maxBatchBytes,
        long maxQueuedBytes,
        long reserveBytes,
        long maxSnapshotBytes,
        Duration sealAfter,
        Duration maxRetryWait) {

    private static final int MIN_SEGMENT_BYTES = 16 << 10;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;
    private static final int MIN_BATCH_BYTES = 4 << 10;

    public StorageConfig {
        Check.argument(nodeId >= 1, "nodeId must be at least 1, not", nodeId);
        Check.argument(
                segmentBytes >= MIN_SEGMENT_BYTES && segmentBytes <= MAX_SEGMENT_BYTES,
                "segmentBytes must be between 16 KiB and 1 GiB, not",
                segmentBytes);
        Check.argument(
                segmentBytes % LogRecord.ALIGNMENT == 0, "segmentBytes must be a multiple of 8");
        Check.argument(
                maxBatchBytes >= MIN_BATCH_BYTES,
                "maxBatchBytes must be at least 4 KiB, not",
                maxBatchBytes);
        Check.argument(maxQueuedBytes >= 1, "maxQueuedBytes must be at least 1");
        Check.argument(reserveBytes >= 0, "reserveBytes must not be negative");
        Check.argument(maxSnapshotBytes >= 1, "maxSnapshotBytes must be at least 1");
        Check.argument(!sealAfter.isNegative(), "sealAfter must not be negative");
        Check.argument(maxRetryWait.toNanos() >= 1, "maxRetryWait must be positive");
    }

    /** Returns the defaults for a node with its own disk. */
    public static StorageConfig of(int nodeId) {
        return new StorageConfig(
                nodeId,
                64 << 20,
                1 << 20,
                64L << 20,
                64L << 20,
                64L << 30,
                Duration.ofMillis(100),
                Duration.ofSeconds(1));
    }
}
