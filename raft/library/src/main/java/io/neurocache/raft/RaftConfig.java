package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.Rejection;

/**
 * The limits and timeouts of the core.
 *
 * @param electionTimeoutTicks the shortest time without a leader before a server campaigns. Each
 *     timeout is drawn from this to twice as many ticks. At least 3 heartbeats: if it is too short,
 *     a pause causes an election; if it is too long, a dead leader is noticed late. {@link
 *     Event.TimeoutChanged} replaces it. It is also the interval between heartbeats to learners
 * @param heartbeatTicks the interval between heartbeats, from 1
 * @param maxAppendBytes the maximum size of the entries in one message, by {@link Entry#sizeBytes}.
 *     A larger entry is sent alone
 * @param maxInflightMessages the number of messages with entries that may wait for one follower's
 *     acknowledgement, from 1
 * @param maxUncommittedBytes the size of uncommitted entries above which the leader rejects
 *     proposals ({@link Rejection#OVERLOADED}). If nothing is uncommitted, it accepts one of any
 *     size
 * @param maxWaitingReads the number of pending reads above which more are rejected
 * @param snapshotChunkBytes the size of the data in one {@link Message.InstallSnapshot}
 * @param keptEntries the number of entries to keep before a snapshot, so that followers that lag a
 *     little do not need the snapshot. {@link StableLog#bulkyIndex} and {@link
 *     Event.CompactionNeeded} override it
 */
public record RaftConfig(
        int electionTimeoutTicks,
        int heartbeatTicks,
        int maxAppendBytes,
        int maxInflightMessages,
        long maxUncommittedBytes,
        int maxWaitingReads,
        int snapshotChunkBytes,
        int keptEntries) {

    /**
     * The limits of a server with ticks of 10 ms.
     *
     * <p>Elections start after half a second, because busy hosts pause processes for hundreds of
     * milliseconds. An unnecessary election costs more than detecting a failed leader earlier would
     * gain.
     *
     * <p>The core caches four messages of its log, which must fit into a young generation of a few
     * megabytes. Entries that outlive it fill the old generation, and each full collection pauses
     * the server for a quarter of a second.
     */
    public static final RaftConfig DEFAULT =
            new RaftConfig(50, 5, 128 << 10, 64, 64L << 20, 100_000, 256 << 10, 10_000);

    public RaftConfig {
        Check.argument(heartbeatTicks >= 1, "heartbeatTicks must be at least 1");
        Check.argument(
                electionTimeoutTicks >= 3 * heartbeatTicks,
                "electionTimeoutTicks must be at least 3 heartbeats");
        Check.argument(maxAppendBytes >= 1, "maxAppendBytes must be at least 1");
        Check.argument(maxInflightMessages >= 1, "maxInflightMessages must be at least 1");
        Check.argument(maxUncommittedBytes >= 1, "maxUncommittedBytes must be at least 1");
        Check.argument(maxWaitingReads >= 1, "maxWaitingReads must be at least 1");
        Check.argument(snapshotChunkBytes >= 1, "snapshotChunkBytes must be at least 1");
        Check.argument(keptEntries >= 0, "keptEntries must be at least 0");
    }

    /** Returns the interval between heartbeats to a learner, which never campaigns without them. */
    int learnerHeartbeatTicks() {
        return electionTimeoutTicks;
    }

    /**
     * Returns how much longer than a voter a learner waits for its leader, and the leader for it.
     */
    int learnerGraceTicks() {
        return 3 * learnerHeartbeatTicks();
    }
}
