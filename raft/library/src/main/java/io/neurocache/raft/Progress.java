package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A leader's view of another member.
 *
 * <pre>
 *   from       to         cause
 *   (start)    PROBE      the server became leader, or the member was added
 *   PROBE      REPLICATE  the member acknowledged entries
 *   REPLICATE  PROBE      the member rejected entries
 *   PROBE      PROBE      the member rejected the probe: the next one starts earlier
 *   PROBE,     SNAPSHOT   the log no longer has the entry before the next one
 *    REPLICATE
 *   SNAPSHOT   REPLICATE  the member acknowledged an index that the log still has
 *   any        PROBE      the member lost entries that it had acknowledged
 * </pre>
 */
final class Progress {
    final int id;

    /** Empty unless the state is REPLICATE. */
    final Inflights inflights;

    /** The tick from which a learner gets another heartbeat. */
    long nextHeartbeatAt;

    private PeerStatus.State state = PeerStatus.State.PROBE;
    private long matchIndex;
    private long nextIndex;

    /** Whether a probe with entries is in flight, its last index, and its size in bytes. */
    private boolean isProbing;

    private long probedIndex;
    private long probedBytes;
    private @Nullable SnapshotSender snapshot;

    /** The highest round that the member has replied to, and the last one it was sent. */
    private long answeredRound;

    /** The highest round it had replied to when it last acknowledged entries. */
    private long acknowledgedRound;

    private long sentRound;
    private long sentCommit;
    private long lastReplyAt;
    private boolean hasReplied;

    /** When it last reported that it has stored more, or before that began to need a snapshot. */
    private long lastStoredAt;

    /** Whether it needed a snapshot and has not reached the latest one since. */
    private boolean recovering;

    Progress(int id, long nextIndex, long now, Inflights inflights) {
        this.id = id;
        this.nextIndex = nextIndex;
        this.lastReplyAt = now;
        this.lastStoredAt = now;
        this.inflights = inflights;
    }

    PeerStatus.State state() {
        return state;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    long answeredRound() {
        return answeredRound;
    }

    long sentRound() {
        return sentRound;
    }

    /** Returns whether the member has replied to this leader at all. */
    boolean hasReplied() {
        return hasReplied;
    }

    /** Returns when the member last replied; until then, when the leader began to replicate. */
    long lastReplyAt() {
        return lastReplyAt;
    }

    long lastStoredAt() {
        return lastStoredAt;
    }

    boolean isReadyForEntries() {
        return switch (state) {
            case PROBE -> !isProbing;
            case REPLICATE -> !inflights.isFull();
            case SNAPSHOT -> false;
        };
    }

    /**
     * Returns whether the member has not yet been notified that entries are committed which it has,
     * or which are on their way. A distant member would learn that a round trip later otherwise.
     */
    boolean lacksCommit(long commitIndex) {
        long sent = state == PeerStatus.State.REPLICATE ? nextIndex - 1 : matchIndex;
        return Math.min(commitIndex, sent) > sentCommit;
    }

    void recordReply(long round, long now) {
        answeredRound = Math.max(answeredRound, round);
        lastReplyAt = now;
        hasReplied = true;
    }

    /** Records that entries of this total size are being sent, up to {@code lastIndex}. */
    void sentEntries(long lastIndex, long bytes) {
        Check.invariant(
                state != PeerStatus.State.SNAPSHOT, "entries sent during a snapshot transfer");
        if (state == PeerStatus.State.PROBE) {
            isProbing = true;
            probedIndex = lastIndex;
            probedBytes = bytes;
        } else {
            inflights.add(lastIndex, bytes);
            nextIndex = lastIndex + 1;
        }
    }

    /**
     * Records a message with this round and commit index, whose last entry is {@code lastIndex}.
     */
    void sentHeartbeat(long round, long commitIndex, long lastIndex) {
        sentRound = round;
        sentCommit = Math.max(sentCommit, Math.min(commitIndex, lastIndex));
    }

    /** Records that everything up to {@code match} is on the member's disk. */
    void acknowledged(long match, long unreadableIndex) {
        lastStoredAt = match > matchIndex ? lastReplyAt : lastStoredAt;
        matchIndex = Math.max(matchIndex, match);
        acknowledgedRound = answeredRound;
        switch (state) {
            case PROBE -> endProbe();
            case REPLICATE -> {
                inflights.freeThrough(matchIndex);
                nextIndex = Math.max(nextIndex, matchIndex + 1);
            }
            case SNAPSHOT -> {
                if (matchIndex >= unreadableIndex) {
                    replicateFrom(matchIndex + 1);
                }
            }
        }
    }

    /**
     * Continues after the entries of the probe, even if the member has not persisted them yet. If
     * they are lost after all, it will reject the next heartbeat.
     */
    private void endProbe() {
        long next = isProbing ? probedIndex + 1 : nextIndex;
        boolean isOut = isProbing && probedIndex > matchIndex;
        replicateFrom(Math.max(next, matchIndex + 1));
        if (isOut) {
            inflights.add(probedIndex, probedBytes);
        }
    }

    private void replicateFrom(long next) {
        state = PeerStatus.State.REPLICATE;
        snapshot = null;
        isProbing = false;
        nextIndex = next;
    }

    /**
     * Returns whether a rejection refers to the current state. Rejections of messages before the
     * last acknowledgement, or of an earlier probe, are late.
     */
    boolean isRejectionCurrent(long prevLogIndex) {
        return switch (state) {
            case PROBE -> prevLogIndex == nextIndex - 1 && prevLogIndex > matchIndex;
            case REPLICATE -> prevLogIndex < nextIndex && prevLogIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    /**
     * Returns whether a rejection shows that the member lost entries that it had acknowledged,
     * because its disk was replaced or restored to an earlier state. A late rejection has an
     * earlier round.
     */
    boolean hasLostEntries(long prevLogIndex, long round) {
        return prevLogIndex <= matchIndex && round > acknowledgedRound;
    }

    /** Resets what the member is known to have. It will be sent everything that it rejects. */
    void resetMatch() {
        matchIndex = 0;
        sentCommit = 0;
    }

    /** Sends one message at a time from {@code next} on, until the logs are known to match. */
    void probe(long next) {
        Check.invariant(next > matchIndex, "probes an acknowledged entry", next);
        state = PeerStatus.State.PROBE;
        inflights.clear();
        nextIndex = next;
        isProbing = false;
    }

    /** Records how much of a snapshot is on the member's disk. */
    void snapshotAcknowledged(Message.InstallSnapshotReply reply) {
        if (snapshot != null
                && snapshot.acknowledged(reply.lastIncludedIndex(), reply.nextOffset())) {
            lastStoredAt = lastReplyAt;
        }
    }

    /** Switches to a snapshot transfer, because the log no longer has the entries. */
    void needsSnapshot(SnapshotSender sender) {
        state = PeerStatus.State.SNAPSHOT;
        inflights.clear();
        snapshot = sender;
        lastStoredAt = lastReplyAt;
        recovering = true;
    }

    /** Returns the current snapshot transfer; null in the other states. */
    @Nullable SnapshotSender snapshot() {
        return snapshot;
    }

    /**
     * Returns the index above which entries must be kept for the member; {@link Long#MAX_VALUE} if
     * it needs none of those that a snapshot covers.
     */
    long retainedAbove(SnapshotMeta latest) {
        recovering &= matchIndex < latest.lastIncludedIndex();
        if (!recovering) {
            return Long.MAX_VALUE;
        }
        return snapshot == null ? matchIndex : Math.max(matchIndex, snapshot.index());
    }

    PeerStatus status() {
        return new PeerStatus(id, state, matchIndex, nextIndex, inflights.count());
    }

    /**
     * The messages with entries that one follower has not acknowledged, limited in number and in
     * bytes.
     */
    static final class Inflights {
        private record Sent(long lastIndex, long bytes) {}

        private final Deque<Sent> sent = new ArrayDeque<>();
        private final int maxMessages;
        private final long maxBytes;
        private long totalBytes;

        Inflights(int maxMessages, long maxBytes) {
            this.maxMessages = maxMessages;
            this.maxBytes = maxBytes;
        }

        /**
         * Returns whether a limit has been reached. The last message may exceed the limit in bytes.
         */
        boolean isFull() {
            return sent.size() == maxMessages || totalBytes >= maxBytes;
        }

        int count() {
            return sent.size();
        }

        void add(long lastIndex, long messageBytes) {
            Check.invariant(!isFull(), "more messages than the window allows");
            sent.add(new Sent(lastIndex, messageBytes));
            totalBytes += messageBytes;
        }

        /** Removes the messages that the follower has acknowledged with this index. */
        void freeThrough(long matchIndex) {
            while (!sent.isEmpty() && sent.getFirst().lastIndex <= matchIndex) {
                totalBytes -= sent.removeFirst().bytes;
            }
        }

        void clear() {
            sent.clear();
            totalBytes = 0;
        }
    }
}
