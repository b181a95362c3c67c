package io.neurocache.neurod.config;

import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.raft.server.RaftServerConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The contents of {@code timing:} in nodes.yaml.
 *
 * @param electionTimeout zero to follow the measured round trip between voters
 * @param lease the length of the leases that this node requests
 */
public record Timing(Duration electionTimeout, Duration lease) {
    static final Timing DEFAULT = new Timing(Duration.ZERO, ClusterServerConfig.LEASE);

    private static final String ELECTION_TIMEOUT = "election-timeout";
    private static final String LEASE = "lease";
    private static final Duration MIN_LEASE = Duration.ofSeconds(1);
    private static final Duration MAX = Duration.ofMinutes(1);

    /** Returns the valid parts of a file's {@code timing:}, and adds the errors of the others. */
    static Timing read(YamlMapping file) {
        YamlMapping timing = file.mapping("timing", List.of(ELECTION_TIMEOUT, LEASE));
        if (timing == null) {
            return DEFAULT;
        }
        Duration election =
                timing.string(
                        ELECTION_TIMEOUT,
                        Values.duration(RaftServerConfig.MIN_ELECTION_TIMEOUT, MAX));
        Duration lease = timing.string(LEASE, Values.duration(MIN_LEASE, MAX));
        return new Timing(
                Objects.requireNonNullElse(election, DEFAULT.electionTimeout),
                Objects.requireNonNullElse(lease, DEFAULT.lease));
    }
}
