package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.base.OpenFiles;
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
 * The settings of a {@link RaftServer}.
 *
 * @param id this server's ID, at least 1
 * @param cluster the cluster's name. Servers that report a different name are rejected.
 * @param listen the address on which to accept clients and peers. Port 0 selects any free port.
 * @param members the initial members, including this server. They are used until the log contains a
 *     configuration. The list is empty for a server that is waiting to be added to a cluster.
 * @param directory the server's data directory
 * @param raft the limits and timeouts of the Raft core
 * @param storage the limits for the log and snapshot files
 * @param tick the duration of one tick, the core's unit of time
 * @param electionTimeout a fixed timeout of at least {@link #MIN_ELECTION_TIMEOUT}, or zero to
 *     derive the timeout from the round-trip times between voters. A derived timeout is never
 *     shorter than the timeout in {@code raft}.
 * @param snapshotBytes the number of bytes of applied entries after which a new snapshot is taken
 * @param snapshotAge the time after which a new snapshot is taken, provided that there are new
 *     entries
 * @param memoryBytes the total memory available for all clients' TLS state, frames, requests and
 *     replies. It must be at least 1 MiB, and at least 22 MiB to accept a frame of the maximum
 *     size.
 * @param maxClients the maximum number of client connections, not counting cluster members
 * @param security the secret and certificates for incoming and outgoing connections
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
        int maxClients,
        PortSecurity security,
        VersionRange versions) {

    /** The shortest configurable election timeout, which equals four heartbeat intervals. */
    public static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(200);

    private static final long DEFAULT_SNAPSHOT_BYTES = 256L << 20;

    /**
     * The divisor applied to the maximum heap size to get the default memory budget for clients.
     */
    private static final int HEAP_DIVISOR = 8;

    /** The heap that a client needs, which is twice the size of an idle plaintext connection. */
    private static final int HEAP_BYTES_PER_CLIENT = 3 << 10;

    /** The heap for the server itself and for a full table of sessions, which has a fixed size. */
    private static final long RESERVED_HEAP_BYTES = 24L << 20;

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
        Check.argument(maxClients >= 1, "maxClients must be at least 1", maxClients);
    }

    /**
     * Returns a configuration that combines the given settings with the defaults. By default, a
     * tick lasts 10 ms, and a snapshot is taken after 256 MiB of entries or after one day.
     */
    public static RaftServerConfig of(
            int id,
            InetSocketAddress listen,
            List<MemberAddress> members,
            Path directory,
            PortSecurity security,
            Duration electionTimeout) {
        long heapBytes = Runtime.getRuntime().maxMemory();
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
                heapBytes / HEAP_DIVISOR,
                clientsWithin(heapBytes, OpenFiles.ofProcess().raftClients()),
                security,
                VersionRange.OF_BUILD);
    }

    /** Lowers a limit on clients, so that their idle connections fit in half of the spare heap. */
    static int clientsWithin(long heapBytes, int limit) {
        long spareBytes = Math.max(heapBytes - RESERVED_HEAP_BYTES, heapBytes / 16);
        return (int) Math.min(limit, spareBytes / HEAP_BYTES_PER_CLIENT);
    }

    /**
     * Returns a copy of this configuration with a different limit on client connections, or with a
     * lower one if the heap is too small for it.
     */
    public RaftServerConfig withMaxClients(int limit) {
        return new RaftServerConfig(
                id,
                cluster,
                listen,
                members,
                directory,
                raft,
                storage,
                tick,
                electionTimeout,
                snapshotBytes,
                snapshotAge,
                memoryBytes,
                clientsWithin(Runtime.getRuntime().maxMemory(), limit),
                security,
                versions);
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
