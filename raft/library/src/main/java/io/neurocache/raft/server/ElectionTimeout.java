package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import java.time.Duration;
import java.util.function.IntToLongFunction;

/**
 * Chooses a server's election timeout: ten round trips to the most distant voter, as etcd
 * recommends, unless an operator has set one. That outlasts several retransmissions of TCP.
 *
 * <p>Event loop only, except for {@link #nanos}.
 */
final class ElectionTimeout {
    private static final int ROUND_TRIPS = 10;

    /** A server that is slow to reply for a while must not delay an election for longer. */
    private static final long MAX_MEASURED_NANOS = 10_000_000_000L;

    private final long leastNanos;
    private final boolean isMeasured;
    private volatile long nanos;

    ElectionTimeout(RaftServerConfig config) {
        Duration least = config.tick().multipliedBy(config.raft().electionTimeoutTicks());
        this.isMeasured = config.electionTimeout().isZero();
        this.leastNanos = least.toNanos();
        this.nanos = isMeasured ? leastNanos : config.electionTimeout().toNanos();
    }

    /**
     * Follows the latest measurements.
     *
     * @param roundTripNanos returns the round trip to a member; 0 if it is unknown
     */
    void update(Configuration members, IntToLongFunction roundTripNanos) {
        if (isMeasured) {
            long longest = 0;
            for (int id : members.all()) {
                longest =
                        Math.max(longest, members.isVoter(id) ? roundTripNanos.applyAsLong(id) : 0);
            }
            nanos = Math.max(leastNanos, Math.min(ROUND_TRIPS * longest, MAX_MEASURED_NANOS));
        }
    }

    long nanos() {
        return nanos;
    }

    /** Returns by how much the timeout exceeds that of servers that are close to each other. */
    long excessNanos() {
        return Math.max(0, nanos - leastNanos);
    }
}
