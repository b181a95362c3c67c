package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.Rejection;

/**
 * The limits and timeouts of the Raft core.
 *
 * @param electionTimeoutTicks the minimum time that a server waits for a leader before it
 *     campaigns. This time must be at least three heartbeat intervals. Each actual timeout is
 *     chosen at random between this value and twice this value. A short timeout lets process pauses
 *     trigger elections, while a long timeout delays the detection of a failed leader. {@link
 *     Event.TimeoutChanged} overrides the timeout at run time. The configured value also serves as
 *     the heartbeat interval for learners.
 * @param heartbeatTicks the interval between heartbeats, at least 1
 * @param maxAppendBytes the maximum total size of the entries in one message, as measured by {@link
 *     Entry#sizeBytes}. An entry that exceeds the limit is sent in a separate message.
 * @param maxInflightMessages the maximum number of unacknowledged messages with entries per
 *     follower, at least 1
 * @param maxUncommittedBytes the total size of uncommitted entries above which the leader rejects
 *     proposals with {@link Rejection#OVERLOADED}. When all entries are committed, the leader
 *     accepts a proposal of any size.
 * @param maxWaitingReads the maximum number of pending reads; further reads are rejected
 * @param snapshotChunkBytes the amount of snapshot data in one {@link Message.InstallSnapshot}
 * @param keptEntries the number of entries to retain even though a snapshot includes them, so that
 *     followers that are slightly behind can catch up from the log. {@link StableLog#bulkyIndex}
 *     and {@link Event.CompactionNeeded} take precedence over this setting.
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
     * The default settings, which assume a tick of 10 ms.
     *
     * <p>The election timeout is half a second because busy hosts can pause a process for hundreds
     * of milliseconds. The cost of unnecessary elections would outweigh the benefit of detecting a
     * failed leader sooner.
     *
     * <p>Messages are kept small because the core caches enough entries to fill four messages, and
     * this cache must fit in a young generation of a few megabytes. With a larger cache, the
     * entries would be promoted to the old generation and make the heap grow.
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

    /**
     * Returns the heartbeat interval for learners. The interval can be long because missing
     * heartbeats do not cause a learner to campaign.
     */
    int learnerHeartbeatTicks() {
        return electionTimeoutTicks;
    }

    /**
     * Returns the extra time, beyond the election timeout, that a learner and its leader wait
     * before considering each other unresponsive.
     */
    int learnerGraceTicks() {
        return 3 * learnerHeartbeatTicks();
    }
}
