package io.neurocache.cluster.server;

import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import io.neurocache.raft.server.VersionRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Copies of configurations with a changed setting, and copies of directories. */
final class Configs {
    private Configs() {}

    static ClusterServerConfig withSnapshotBytes(ClusterServerConfig config, long bytes) {
        RaftServerConfig raft = config.server();
        return with(config, raft.security(), raft.listen(), raft.cluster(), raft.members(), bytes);
    }

    static ClusterServerConfig withTimeout(ClusterServerConfig config, Duration timeout) {
        return new ClusterServerConfig(
                config.server(),
                config.version(),
                timeout,
                config.lease(),
                config.maxRequests(),
                config.maxAbsence());
    }

    static ClusterServerConfig withMaxRequests(ClusterServerConfig config, int maxRequests) {
        return new ClusterServerConfig(
                config.server(),
                config.version(),
                config.requestTimeout(),
                config.lease(),
                maxRequests,
                config.maxAbsence());
    }

    static ClusterServerConfig withSecurity(ClusterServerConfig config, PortSecurity security) {
        RaftServerConfig raft = config.server();
        return with(
                config,
                security,
                raft.listen(),
                raft.cluster(),
                raft.members(),
                raft.snapshotBytes());
    }

    static ClusterServerConfig withMembers(
            ClusterServerConfig config, List<MemberAddress> members) {
        RaftServerConfig raft = config.server();
        return with(
                config,
                raft.security(),
                raft.listen(),
                raft.cluster(),
                members,
                raft.snapshotBytes());
    }

    /** Returns a copy for another cluster and other members, on any free port. */
    static ClusterServerConfig withMembers(
            ClusterServerConfig config, String cluster, List<MemberAddress> members) {
        RaftServerConfig raft = config.server();
        InetSocketAddress any = new InetSocketAddress(raft.listen().getAddress(), 0);
        return with(config, raft.security(), any, cluster, members, raft.snapshotBytes());
    }

    private static ClusterServerConfig with(ClusterServerConfig config, RaftServerConfig raft) {
        return new ClusterServerConfig(
                raft,
                config.version(),
                config.requestTimeout(),
                config.lease(),
                config.maxRequests(),
                config.maxAbsence());
    }

    private static ClusterServerConfig with(
            ClusterServerConfig config,
            PortSecurity security,
            InetSocketAddress listen,
            String cluster,
            List<MemberAddress> members,
            long snapshotBytes) {
        RaftServerConfig raft = config.server();
        return with(
                config,
                new RaftServerConfig(
                        raft.id(),
                        cluster,
                        listen,
                        members,
                        raft.directory(),
                        raft.raft(),
                        raft.storage(),
                        raft.tick(),
                        raft.electionTimeout(),
                        snapshotBytes,
                        raft.snapshotAge(),
                        raft.memoryBytes(),
                        raft.maxClients(),
                        security,
                        VersionRange.OF_BUILD));
    }

    /** Copies a server's directory, like a backup or a crash. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(file, copy);
                }
            }
        }
    }
}
