package io.neurocache.raft.server;

import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftNode;

/**
 * Computes the number of ticks to pass to the core.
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

    private final long tickNanos;
    private long lastTickNanos;

    TickClock(RaftServerConfig config, long nowNanos) {
        this.tickNanos = config.tick().toNanos();
        this.lastTickNanos = nowNanos;
    }

    /** Returns the time until the next tick is due. */
    long nextNanos(RaftNode node) {
        boolean isAlone = node.role() instanceof Leader && node.configuration().all().size() == 1;
        return Math.max(tickNanos, isAlone ? ALONE_TICK_NANOS : 0);
    }

    /** Returns the number of whole ticks in a time. */
    int ticksIn(long nanos) {
        return (int) (nanos / tickNanos);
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
