package io.neurocache.raft;

import io.neurocache.raft.Effect.Rejection;

/**
 * The limits and timeouts of the core.
 *
 * <p>Immutable; safe from any thread.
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
 *     little do not need the snapshot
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

    /** Defaults for ticks of 10 ms: elections after 150 to 300 ms, a heartbeat every 50 ms. */
    public static final RaftConfig DEFAULT =
            new RaftConfig(15, 5, 1 << 20, 64, 64L << 20, 100_000, 256 << 10, 10_000);

    /** Checks the ranges. */
    public RaftConfig {
        argument(heartbeatTicks >= 1, "heartbeatTicks must be at least 1");
        argument(
                electionTimeoutTicks >= 3 * heartbeatTicks,
                "electionTimeoutTicks must be at least 3 heartbeats");
        argument(maxAppendBytes >= 1, "maxAppendBytes must be at least 1");
        argument(maxInflightMessages >= 1, "maxInflightMessages must be at least 1");
        argument(maxUncommittedBytes >= 1, "maxUncommittedBytes must be at least 1");
        argument(maxWaitingReads >= 1, "maxWaitingReads must be at least 1");
        argument(snapshotChunkBytes >= 1, "snapshotChunkBytes must be at least 1");
        argument(keptEntries >= 0, "keptEntries must be at least 0");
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

    private static void argument(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
