package io.neurocache.raft;

import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from the leader (§7, figure 13), one chunk at a time, and requests only what
 * is missing. With each chunk, storage reports how much it has. That can be more, after an
 * interrupted transfer of the same file, or less, if the disk was full or the file is corrupt.
 *
 * <p>A transfer is identified by its leader, term and snapshot, because the snapshots of two
 * servers at the same index need not have the same bytes.
 */
final class SnapshotReceiver {
    private record Transfer(int from, long term, SnapshotMeta snapshot) {}

    private final ServerState serverState;
    private @Nullable Transfer transfer;
    private @Nullable SnapshotMeta restoring;
    private long nextOffset;

    /** The end offset of the chunk that is being written. */
    private long writingTo;

    /**
     * Whether a write is in progress. No other chunk is written until it completes, not even of
     * another transfer, so a result always belongs to the last chunk.
     */
    private boolean isWriting;

    private boolean isLastPiece;

    SnapshotReceiver(ServerState serverState) {
        this.serverState = serverState;
    }

    /**
     * Returns whether the whole log is being replaced. Until then the server neither appends
     * entries nor campaigns.
     */
    boolean isRestoring() {
        return restoring != null;
    }

    /** Stores a chunk from the leader of the current term. */
    void install(Follower follower, Message.InstallSnapshot request) {
        SnapshotMeta snapshot = request.snapshot();
        long index = snapshot.lastIncludedIndex();
        if (isRestoring()) {
            return;
        }
        if (isKnown(snapshot)) {
            skip(follower, snapshot);
            return;
        }
        if (isWriting) {
            // Treat the message as lost: the leader sends it again.
            return;
        }
        Transfer requested = new Transfer(request.from(), request.term(), snapshot);
        if (!requested.equals(transfer)) {
            transfer = requested;
            nextOffset = 0;
        }
        if (request.offset() != nextOffset) {
            follower.acknowledgeSnapshot(index, nextOffset);
            return;
        }
        isWriting = true;
        isLastPiece = request.done();
        writingTo = nextOffset + request.data().length();
        serverState.add(
                new Effect.WriteSnapshot(snapshot, nextOffset, request.data(), request.done()));
    }

    /**
     * Returns whether the log already has the last included entry, and so everything in the
     * snapshot (§7).
     */
    private boolean isKnown(SnapshotMeta snapshot) {
        long index = snapshot.lastIncludedIndex();
        return index <= serverState.log.commitIndex()
                || serverState.log.matches(index, snapshot.lastIncludedTerm());
    }

    private void skip(Follower follower, SnapshotMeta snapshot) {
        RaftLog log = serverState.log;
        log.commitTo(Math.max(snapshot.lastIncludedIndex(), log.commitIndex()));
        transfer = null;
        follower.verified(log.commitIndex());
        follower.acknowledgeAgain();
    }

    /** Handles the result of a write. Results of an abandoned transfer are ignored. */
    void written(Role role, Event.SnapshotWritten event) {
        boolean wasWriting = isWriting;
        isWriting = false;
        if (!wasWriting || transfer == null) {
            return;
        }
        if (!(role instanceof Follower follower) || transfer.term() != serverState.currentTerm()) {
            transfer = null;
            return;
        }
        nextOffset = event.nextOffset();
        if (isLastPiece && nextOffset == writingTo) {
            SnapshotMeta whole = transfer.snapshot();
            transfer = null;
            if (isKnown(whole)) {
                // The entries were replicated while the last chunk was written. Truncating a log
                // that extends past the snapshot would drop entries that were acknowledged.
                skip(follower, whole);
            } else {
                restoring = whole;
                serverState.add(new Effect.Restore(whole));
            }
        } else {
            follower.acknowledgeSnapshot(event.lastIncludedIndex(), nextOffset);
        }
    }

    /** Completes the installation of a snapshot. Returns whether one was in progress. */
    boolean restored(SnapshotMeta snapshot) {
        if (!snapshot.equals(restoring)) {
            return false;
        }
        restoring = null;
        serverState.log.restored(snapshot);
        serverState.adoptConfiguration();
        return true;
    }
}
