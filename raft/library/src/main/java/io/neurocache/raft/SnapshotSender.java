package io.neurocache.raft;

/**
 * Sends a snapshot to one follower (§7). It reads, sends and waits for the reply to one chunk at a
 * time, so a transfer needs memory for a single chunk. The follower's reply says where to continue,
 * also after an interruption.
 *
 * <pre>
 *   from     to       cause
 *   READING  SENT     the shell has read the chunk
 *   READING  WAITING  the shell could not read it
 *   SENT     READING  the follower replied, or it missed the timeout but has sent a message since
 *   WAITING  READING  time has passed
 * </pre>
 */
final class SnapshotSender {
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

    /** Waits before it starts again, then with the latest snapshot. */
    void unreadable(long lastIncludedIndex) {
        if (state == State.READING && lastIncludedIndex == index()) {
            enter(State.WAITING);
        }
    }

    /**
     * Continues at the offset that the follower requests.
     *
     * @return whether it has stored more of the snapshot than ever before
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
     * Sends a lost chunk again, unless the follower is silent. If the log after this snapshot has
     * been compacted or damaged, the snapshot is useless to the follower, and the latest one is
     * sent instead.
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
