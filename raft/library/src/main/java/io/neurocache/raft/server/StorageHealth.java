package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Message;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.Frames;
import org.jspecify.annotations.Nullable;

/**
 * Detects stalled log writes, and rejects client writes while the disk is full or the log is at its
 * limit. If the disk stays full, another server should lead, whose disk may have space.
 */
final class StorageHealth {
    /** Log writes are stalled when one has waited for this many election timeouts. */
    private static final long STALLED_ELECTION_TIMEOUTS = 2;

    /** How long a leader may reject writes before another server should lead. */
    private static final long MAX_FULL_NANOS = 5_000_000_000L;

    private final RaftStorage storage;
    private final RaftNode node;
    private final TickClock clock;
    private boolean isStalled;
    private long leadUntilNanos;

    /** Whether this leader has rejected a write because its disk is full. */
    private boolean hasRejected;

    StorageHealth(TickClock clock, RaftStorage storage, RaftNode node) {
        this.node = node;
        this.clock = clock;
        this.storage = storage;
    }

    /** Returns true once when log writes stall. */
    boolean hasJustStalled() {
        boolean wasStalled = isStalled;
        isStalled = storage.oldestWaitNanos() > STALLED_ELECTION_TIMEOUTS * clock.timeoutNanos();
        return isStalled && !wasStalled;
    }

    /** Returns whether log writes were stalled at the last tick although the disk has space. */
    boolean isDiskHanging() {
        return isStalled && !isDiskFull();
    }

    /** Returns whether the disk has no space for the next segment of the log. */
    boolean isDiskFull() {
        return storage.status() instanceof StorageStatus.DiskFull;
    }

    /** Returns whether another server should lead now. Call it with every tick. */
    boolean shouldPassLeadership(boolean isLeader, long nowNanos) {
        hasRejected &= isLeader && isDiskFull();
        boolean isDue = hasRejected && nowNanos - leadUntilNanos >= 0;
        if (isDue || !hasRejected) {
            hasRejected = false;
            leadUntilNanos = nowNanos + MAX_FULL_NANOS;
        }
        return isDue;
    }

    /** Returns whether there is space for the data of a peer's message. */
    boolean accepts(Message message) {
        if (message instanceof Message.AppendEntries append && !append.entries().isEmpty()) {
            return storage.hasRoom()
                    && !storage.isFull(Entry.sizeBytes(append.entries()))
                    && !waitsForSnapshot();
        }
        return !(message instanceof Message.InstallSnapshot) || storage.hasRoom();
    }

    /**
     * Returns whether the log is at its limit and a snapshot would shorten it. A log that has only
     * uncommitted entries must accept more, because only a later entry may commit them (§5.4.2).
     */
    private boolean waitsForSnapshot() {
        return storage.isAtLimit()
                && node.commitIndex() > storage.snapshots().current().lastIncludedIndex();
    }

    /** Returns why a write is rejected now, or null if it is accepted. */
    @Nullable ErrorReply rejectionOf(ByteString command) {
        if (storage.isFull(command.length())) {
            hasRejected = true;
            return ErrorReply.overloaded("the disk is full");
        }
        if (!storage.hasRoom()) {
            return ErrorReply.overloaded("too many writes are waiting for the disk");
        }
        if (waitsForSnapshot()) {
            return ErrorReply.overloaded("the log is at its limit until a snapshot is complete");
        }
        return command.length() > Math.min(storage.maxPayloadBytes(), Frames.MAX_COMMAND_BYTES)
                ? new ErrorReply(ErrorCode.TOO_LARGE, "the request is too large")
                : null;
    }
}
