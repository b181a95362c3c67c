package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.store.StorageConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The configuration of a server.
 *
 * @param id this server's id, from 1
 * @param cluster the name of the cluster; servers of other clusters are rejected
 * @param listen the address for clients and peers; port 0 takes any free port
 * @param members the initial members including this one, used until the log contains a
 *     configuration; empty for a server that waits to be added
 * @param directory the server's data directory
 * @param raft limits and timeouts of the core
 * @param storage limits of the files
 * @param tick the duration of a tick of the core
 * @param electionTimeout zero to follow the measured round trip between voters; the timeout in
 *     {@code raft} is then the shortest. Otherwise at least {@link #MIN_ELECTION_TIMEOUT}
 * @param snapshotBytes the size of the log since the last snapshot that triggers the next one
 * @param snapshotAge the age of the last snapshot that triggers the next one if there are new
 *     entries
 * @param memoryBytes what all clients together can make the server hold: connections, frames,
 *     requests and replies. At least 1 MiB; the largest frame needs 22 MiB
 * @param security the secret and certificates for the port and for connections to other servers
 * @param versions the cluster versions that this server supports
 */
public record RaftServerConfig(
        int id,
        String cluster,
        InetSocketAddress listen,
        List<MemberAddress> members,
        Path directory,
        RaftConfig raft,
        StorageConfig storage,
        Duration tick,
        Duration electionTimeout,
        long snapshotBytes,
        Duration snapshotAge,
        long memoryBytes,
        PortSecurity security,
        VersionRange versions) {

    /** The shortest election timeout that can be set: four heartbeats. */
    public static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(200);

    private static final long DEFAULT_SNAPSHOT_BYTES = 256L << 20;

    /** By default, clients may use this part of the heap. */
    private static final int HEAP_DIVISOR = 8;

    public RaftServerConfig {
        members = List.copyOf(members);
        Check.argument(id >= 1, "id must be at least 1", id);
        Check.argument(
                members.isEmpty() || members.stream().anyMatch(member -> member.id() == id),
                "members must include this server",
                id);
        Check.argument(
                members.isEmpty()
                        || members.stream()
                                .anyMatch(each -> each.kind() == MemberAddress.Kind.VOTER),
                "members must include a voter");
        Check.argument(tick.toNanos() >= 1_000_000, "tick must be at least 1 ms");
        Check.argument(
                electionTimeout.isZero() || electionTimeout.compareTo(MIN_ELECTION_TIMEOUT) >= 0,
                "electionTimeout must be zero or at least 200 ms");
        Check.argument(snapshotBytes >= 1, "snapshotBytes must be at least 1");
        Check.argument(!snapshotAge.isNegative(), "snapshotAge must not be negative");
        Check.argument(memoryBytes >= 1 << 20, "memoryBytes must be at least 1 MiB", memoryBytes);
    }

    /** Adds the defaults to an operator's settings: 10 ms ticks, a snapshot per 256 MiB or day. */
    public static RaftServerConfig of(
            int id,
            InetSocketAddress listen,
            List<MemberAddress> members,
            Path directory,
            PortSecurity security,
            Duration electionTimeout) {
        return new RaftServerConfig(
                id,
                "neurocache",
                listen,
                members,
                directory,
                RaftConfig.DEFAULT,
                StorageConfig.of(id),
                Duration.ofMillis(10),
                electionTimeout,
                DEFAULT_SNAPSHOT_BYTES,
                Duration.ofDays(1),
                Runtime.getRuntime().maxMemory() / HEAP_DIVISOR,
                security,
                VersionRange.OF_BUILD);
    }

    /** Returns the initial configuration, used until the log contains one. */
    Configuration initialMembers() {
        SortedSet<Integer> voters = new TreeSet<>();
        SortedSet<Integer> learners = new TreeSet<>();
        for (MemberAddress each : members) {
            (each.kind() == MemberAddress.Kind.VOTER ? voters : learners).add(each.id());
        }
        return new Configuration(voters, Collections.emptySortedSet(), learners);
    }
}
