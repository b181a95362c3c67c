package io.neurocache.raft;

/**
 * Sends a snapshot to one follower (Raft paper, §7). The sender waits for each chunk to be
 * acknowledged before it reads the next, so a transfer holds only one chunk in memory. Each reply
 * specifies the offset at which to continue, which allows an interrupted transfer to resume.
 *
 * <pre>
 *   from     to       cause
 *   READING  SENT     the chunk was read from storage
 *   READING  WAITING  the chunk could not be read
 *   SENT     READING  the follower replied, or the chunk timed out and is no longer in transit
 *   WAITING  READING  the retry delay has elapsed
 * </pre>
 */
final class SnapshotSender {
    /** The state of the current chunk. The class comment lists the transitions. */
    private enum State {
        READING,
        SENT,
        WAITING
    }

    private final ServerState serverState;
    private final int to;
    private SnapshotMeta snapshot;
    private State state = State.READING;
    private long offset;
    private long since;

    /** The heartbeat round in which the current chunk was sent. */
    private long sentRound;

    /** The highest offset that the follower has requested. */
    private long reached;

    SnapshotSender(ServerState serverState, int to) {
        this.serverState = serverState;
        this.to = to;
        this.snapshot = serverState.log.snapshot();
        read(0);
    }

    long index() {
        return snapshot.lastIncludedIndex();
    }

    private void read(long from) {
        offset = from;
        enter(State.READING);
        serverState.add(
                new Effect.ReadSnapshot(
                        to, index(), offset, serverState.config.snapshotChunkBytes()));
    }

    private void enter(State next) {
        state = next;
        since = serverState.now();
    }

    /** Sends the chunk that was read, unless it belongs to an earlier request. */
    void read(Event.SnapshotRead event, long round) {
        if (state != State.READING
                || event.lastIncludedIndex() != index()
                || event.offset() != offset) {
            return;
        }
        enter(State.SENT);
        sentRound = round;
        serverState.send(
                new Message.InstallSnapshot(
                        serverState.id,
                        to,
                        serverState.currentTerm(),
                        snapshot,
                        offset,
                        event.data(),
                        event.done(),
                        round));
    }

    /**
     * Pauses the transfer after a failed read. {@link #retry} later restarts it with the latest
     * snapshot.
     */
    void unreadable(long lastIncludedIndex) {
        if (state == State.READING && lastIncludedIndex == index()) {
            enter(State.WAITING);
        }
    }

    /**
     * Continues the transfer at the offset that the follower requested.
     *
     * @return whether the offset is the highest that the follower has reached so far
     */
    boolean acknowledged(long lastIncludedIndex, long nextOffset) {
        if (state != State.SENT || lastIncludedIndex != index() || nextOffset == offset) {
            return false;
        }
        boolean isMore = nextOffset > reached;
        reached = Math.max(reached, nextOffset);
        read(nextOffset);
        return isMore;
    }

    /**
     * Returns whether the current chunk may still be on its way, because the follower has not
     * replied to any heartbeat that was sent after it. Such a chunk must not be resent. On a slow
     * link, each copy would delay the next chunk and cause even more copies of that chunk.
     */
    boolean isInTransit(long answeredRound) {
        return state == State.SENT && answeredRound <= sentRound;
    }

    /**
     * Resends a chunk that has timed out, provided that the follower is still responding. If the
     * entries that follow this snapshot have been compacted or corrupted, the transfer restarts
     * with the latest snapshot, because the old snapshot would no longer let the follower catch up.
     */
    void retry(long lastReplyAt) {
        boolean isOverdue = serverState.now() - since >= serverState.config.electionTimeoutTicks();
        if (state == State.READING || !isOverdue || lastReplyAt < since) {
            return;
        }
        boolean isOutdated = index() < serverState.log.unreadableIndex();
        if (state == State.WAITING || isOutdated) {
            snapshot = serverState.log.snapshot();
            reached = 0;
            read(0);
        } else {
            read(offset);
        }
    }
}
