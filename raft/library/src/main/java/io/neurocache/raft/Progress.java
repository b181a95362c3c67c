package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of the leader's log has been replicated to one member. The member moves between
 * the replication states as follows:
 *
 * <pre>
 *   from       to         cause
 *   (start)    PROBE      the server became leader, or the member was added
 *   PROBE      REPLICATE  the member acknowledged entries
 *   REPLICATE  PROBE      the member rejected entries
 *   PROBE      PROBE      the member rejected the probe, so the next probe starts earlier
 *   PROBE,     SNAPSHOT   the log no longer contains the entries that the member needs
 *    REPLICATE
 *   SNAPSHOT   REPLICATE  the member acknowledged an index that is still in the log
 *   any        PROBE      the member lost entries that it had acknowledged
 * </pre>
 */
final class Progress {
    final int id;

    /** The window of unacknowledged messages, which is used only in the REPLICATE state. */
    final Inflights inflights;

    /** The tick at which the next heartbeat is due if the member is a learner. */
    long nextHeartbeatAt;

    private PeerStatus.State state = PeerStatus.State.PROBE;
    private long matchIndex;
    private long nextIndex;

    /**
     * Whether a probe that carries entries is in flight. If so, {@code probedIndex} and {@code
     * probedBytes} hold its last index and its size.
     */
    private boolean isProbing;

    private long probedIndex;
    private long probedBytes;
    private @Nullable SnapshotSender snapshot;

    /** The highest heartbeat round that the member has replied to. */
    private long answeredRound;

    /** The value of {@code answeredRound} when the member last acknowledged entries. */
    private long acknowledgedRound;

    private long sentRound;
    private long sentCommit;
    private long lastReplyAt;
    private boolean hasReplied;

    /**
     * The time, in ticks, at which the member last reported storing new data. It is also reset when
     * a snapshot transfer starts.
     */
    private long lastStoredAt;

    /**
     * Whether the member needed a snapshot and has not yet caught up to the leader's latest
     * snapshot.
     */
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

    /** Returns whether the member has ever replied to this leader. */
    boolean hasReplied() {
        return hasReplied;
    }

    /**
     * Returns the time of the member's last reply in ticks, or the time replication began if the
     * member has not replied yet.
     */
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
     * Returns whether the member still needs to be told that some of its entries are committed.
     * Entries in flight are treated as already received, because waiting for their acknowledgment
     * would delay the notification by a round trip.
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

    /**
     * Records that a message was sent with entries up to {@code lastIndex} and a total size of
     * {@code bytes}.
     */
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
     * Records the heartbeat round and commit index that were sent in a message ending at {@code
     * lastIndex}.
     */
    void sentHeartbeat(long round, long commitIndex, long lastIndex) {
        sentRound = round;
        sentCommit = Math.max(sentCommit, Math.min(commitIndex, lastIndex));
    }

    /** Records that the member has persisted all entries up to {@code match}. */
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
     * Ends probing and resumes replication after the probe's entries, even if the member has not
     * persisted them yet. If those entries turn out to be lost, the member will reject the next
     * heartbeat.
     */
    private void endProbe() {
        long next = isProbing ? probedIndex + 1 : nextIndex;
        boolean isProbeInFlight = isProbing && probedIndex > matchIndex;
        replicateFrom(Math.max(next, matchIndex + 1));
        if (isProbeInFlight) {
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
     * Returns whether a rejection is still relevant. A rejection is outdated if it refers to an
     * earlier probe or to entries that have since been acknowledged.
     */
    boolean isRejectionCurrent(long prevLogIndex) {
        return switch (state) {
            case PROBE -> prevLogIndex == nextIndex - 1 && prevLogIndex > matchIndex;
            case REPLICATE -> prevLogIndex < nextIndex && prevLogIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    /**
     * Returns whether a rejection shows that the member has lost previously acknowledged entries.
     * This happens when the member's disk is replaced or rolled back. The round number
     * distinguishes this case from a rejection that was merely delayed.
     */
    boolean hasLostEntries(long prevLogIndex, long round) {
        return prevLogIndex <= matchIndex && round > acknowledgedRound;
    }

    /**
     * Forgets which entries the member has acknowledged, so that they can be sent again if the
     * member turns out to be missing them.
     */
    void resetMatch() {
        matchIndex = 0;
        sentCommit = 0;
    }

    /**
     * Enters the PROBE state at index {@code next}. The leader then sends one message at a time
     * until the logs are known to match.
     */
    void probe(long next) {
        Check.invariant(
                next > matchIndex,
                "cannot probe an entry that is already acknowledged, at index",
                next);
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

    /**
     * Switches to a snapshot transfer because the log no longer contains the entries that the
     * member needs.
     */
    void needsSnapshot(SnapshotSender sender) {
        state = PeerStatus.State.SNAPSHOT;
        inflights.clear();
        snapshot = sender;
        lastStoredAt = lastReplyAt;
        recovering = true;
    }

    /** Returns the current snapshot transfer, or null if no transfer is in progress. */
    @Nullable SnapshotSender snapshot() {
        return snapshot;
    }

    /**
     * Returns the index above which entries must be retained so that the member can catch up after
     * a snapshot transfer. Returns {@link Long#MAX_VALUE} if the member does not restrict
     * compaction.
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
     * A flow control window that limits the number and total size of the messages that a follower
     * has not yet acknowledged. Only messages that carry entries are counted.
     */
    static final class Inflights {
        /** The last log index and the size of an unacknowledged message. */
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
         * Returns whether either limit has been reached. The last message may take the total above
         * the byte limit.
         */
        boolean isFull() {
            return sent.size() == maxMessages || totalBytes >= maxBytes;
        }

        int count() {
            return sent.size();
        }

        void add(long lastIndex, long messageBytes) {
            Check.invariant(!isFull(), "too many messages are in flight");
            sent.add(new Sent(lastIndex, messageBytes));
            totalBytes += messageBytes;
        }

        /** Removes the messages whose entries are all at or before {@code matchIndex}. */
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
