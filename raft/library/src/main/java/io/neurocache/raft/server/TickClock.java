package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftNode;
import java.util.function.IntToLongFunction;

/**
 * Computes the number of ticks to pass to the core, and its election timeout: ten round trips to
 * the most distant voter, as etcd recommends, unless an operator has set one. That outlasts several
 * retransmissions of TCP.
 *
 * <p>After a pause of the event loop, replies and heartbeats may still be waiting in its sockets.
 * If the whole pause counted at once, a leader would step down and a follower would start an
 * election without need. So at most {@value #MAX_AT_ONCE} ticks of a pause count, and the loop
 * reads its sockets before it counts more.
 */
final class TickClock {
    static final int MAX_AT_ONCE = 2;

    /** A single member has no heartbeats or elections, so ticks are needed only for timeouts. */
    private static final long ALONE_TICK_NANOS = 300_000_000L;

    private static final int TIMEOUT_ROUND_TRIPS = 10;

    /** A server that is slow to reply for a while must not delay an election for longer. */
    private static final long MAX_MEASURED_NANOS = 10_000_000_000L;

    private final long tickNanos;
    private final long leastTimeoutNanos;
    private final boolean isMeasured;
    private long lastTickNanos;
    private volatile long timeoutNanos;

    TickClock(RaftServerConfig config, long nowNanos) {
        this.tickNanos = config.tick().toNanos();
        this.leastTimeoutNanos = tickNanos * config.raft().electionTimeoutTicks();
        this.isMeasured = config.electionTimeout().isZero();
        this.lastTickNanos = nowNanos;
        this.timeoutNanos = isMeasured ? leastTimeoutNanos : config.electionTimeout().toNanos();
    }

    long nextNanos(RaftNode node) {
        boolean isAlone = node.role() instanceof Leader && node.configuration().all().size() == 1;
        return Math.max(tickNanos, isAlone ? ALONE_TICK_NANOS : 0);
    }

    /**
     * Follows the latest measurements, and returns the election timeout in ticks.
     *
     * @param roundTripNanos returns the round trip to a member; 0 if it is unknown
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

    /** Returns the election timeout. Safe from any thread. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns by how much the timeout exceeds that of servers that are close to each other. */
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
