package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftNode;
import java.util.function.IntToLongFunction;

/**
 * Converts elapsed time into ticks for the Raft core and chooses the election timeout. Unless an
 * operator has configured a fixed value, the timeout is based on ten round trips to the most
 * distant voter, as etcd recommends. That margin leaves time for several TCP retransmissions.
 *
 * <p>After the event loop has been paused, replies and heartbeats may be waiting unread in its
 * sockets. Counting the entire pause would make a leader step down or a follower start an election
 * unnecessarily. A pause therefore counts as at most {@value #MAX_AT_ONCE} ticks, which lets the
 * loop read its sockets before more time passes.
 */
final class TickClock {
    static final int MAX_AT_ONCE = 2;

    /**
     * The tick interval for a single-member cluster, which has no heartbeats or elections and needs
     * ticks only for timeouts.
     */
    private static final long ALONE_TICK_NANOS = 300_000_000L;

    /**
     * How long a single-member cluster must go without writes or messages before it counts as idle.
     * By then, its requests have completed or timed out.
     */
    private static final long IDLE_AFTER_NANOS = 15_000_000_000L;

    private static final int TIMEOUT_ROUND_TRIPS = 10;

    /**
     * The upper limit for an election timeout that is derived from round-trip times. The limit
     * keeps a temporarily slow server from delaying elections excessively.
     */
    private static final long MAX_MEASURED_NANOS = 10_000_000_000L;

    private final long tickNanos;
    private final long leastTimeoutNanos;
    private final boolean isMeasured;
    private long lastTickNanos;
    private long activeNanos;
    private boolean wasActive = true;
    private boolean isIdle;
    private volatile long timeoutNanos;

    TickClock(RaftServerConfig config, long nowNanos) {
        this.tickNanos = config.tick().toNanos();
        this.leastTimeoutNanos = tickNanos * config.raft().electionTimeoutTicks();
        this.isMeasured = config.electionTimeout().isZero();
        this.lastTickNanos = nowNanos;
        this.timeoutNanos = isMeasured ? leastTimeoutNanos : config.electionTimeout().toNanos();
    }

    /**
     * Returns the delay until the next tick.
     *
     * @param idleNanos the delay that the application wants while the server is idle
     */
    long nextNanos(RaftNode node, long idleNanos) {
        boolean isAlone = node.role() instanceof Leader && node.configuration().all().size() == 1;
        if (wasActive || node.lastApplied() < node.lastIndex()) {
            wasActive = false;
            activeNanos = lastTickNanos;
        }
        isIdle = isAlone && lastTickNanos - activeNanos >= IDLE_AFTER_NANOS;
        long activeDelay = Math.max(tickNanos, isAlone ? ALONE_TICK_NANOS : 0);
        return isIdle ? Math.max(activeDelay, idleNanos) : activeDelay;
    }

    /**
     * Records that the server has work to do. Returns true if the server was idle, in which case
     * the caller must bring the next tick forward.
     */
    boolean recordActivity() {
        boolean wasIdle = isIdle;
        isIdle = false;
        wasActive = true;
        return wasIdle;
    }

    /**
     * Updates the election timeout from the latest round-trip times and returns it in ticks.
     *
     * @param roundTripNanos returns the round-trip time to a member, or 0 if it is unknown
     */
    int updateTimeout(Configuration members, IntToLongFunction roundTripNanos) {
        if (isMeasured) {
            long longest = 0;
            for (int id : members.all()) {
                longest =
                        Math.max(longest, members.isVoter(id) ? roundTripNanos.applyAsLong(id) : 0);
            }
            long measured = Math.min(TIMEOUT_ROUND_TRIPS * longest, MAX_MEASURED_NANOS);
            timeoutNanos = Math.max(leastTimeoutNanos, measured);
        }
        return (int) (timeoutNanos / tickNanos);
    }

    /** Returns the election timeout in nanoseconds. This method is thread-safe. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    /**
     * Returns the amount by which the election timeout exceeds the base timeout for low-latency
     * networks.
     */
    long excessNanos() {
        return Math.max(0, timeoutNanos - leastTimeoutNanos);
    }

    /** Returns the number of ticks since the last call. */
    int elapsedTicks(long nowNanos) {
        long passed = (nowNanos - lastTickNanos) / tickNanos;
        if (passed > MAX_AT_ONCE) {
            lastTickNanos = nowNanos;
            return MAX_AT_ONCE;
        }
        lastTickNanos += passed * tickNanos;
        return (int) passed;
    }
}
