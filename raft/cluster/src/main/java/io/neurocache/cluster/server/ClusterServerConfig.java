package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import io.neurocache.raft.server.RaftServerConfig;
import java.time.Duration;

/**
 * The configuration of a server.
 *
 * @param version the program version, shown in the status
 * @param requestTimeout the time after which a waiting client gets Timeout. It grows with the
 *     election timeout
 * @param lease how long an edge may serve everything in its cache after requesting a lease,
 *     measured by its own clock
 * @param maxRequests the maximum number of requests in flight for all clients together; more are
 *     rejected
 * @param maxAbsence for how long a member that has joined may be silent before the leader drops it
 */
public record ClusterServerConfig(
        RaftServerConfig server,
        String version,
        Duration requestTimeout,
        Duration lease,
        int maxRequests,
        Duration maxAbsence) {

    /** The default absence, which outlasts the restart of a pod or a host. */
    public static final Duration MAX_ABSENCE = Duration.ofMinutes(3);

    public static final Duration LEASE = Duration.ofSeconds(10);

    private static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int DEFAULT_MAX_REQUESTS = 1 << 16;

    public ClusterServerConfig {
        Check.argument(requestTimeout.toNanos() > 0, "requestTimeout must be positive");
        Check.argument(lease.toNanos() >= 10_000_000, "lease must be at least 10 ms");
        Check.argument(maxRequests >= 1, "maxRequests must be at least 1");
        Check.argument(maxAbsence.isPositive(), "maxAbsence must be positive");
    }

    /** Adds the defaults to an operator's settings, such as a request timeout of 5 s. */
    public static ClusterServerConfig of(RaftServerConfig server, String version, Duration lease) {
        return new ClusterServerConfig(
                server, version, DEFAULT_REQUEST_TIMEOUT, lease, DEFAULT_MAX_REQUESTS, MAX_ABSENCE);
    }
}
