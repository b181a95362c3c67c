package io.neurocache.neurod.cluster;

import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.address.HostPort;
import io.neurocache.neurod.config.Nodes;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What the configuration says about the cluster. */
public final class RaftSettings {
    private RaftSettings() {}

    /**
     * Returns the configuration of this node's Raft server.
     *
     * @param version the program version
     * @param directory the directory of the Raft data
     * @throws StartException if the secret or the certificate cannot be used
     */
    public static ClusterServerConfig of(Settings settings, String version, Path directory)
            throws StartException {
        RaftServerConfig config =
                RaftServerConfig.of(
                        settings.id(),
                        settings.raftListen().resolve(),
                        initialMembers(settings),
                        directory);
        try {
            return ClusterServerConfig.of(
                            config.withSecurity(settings.readSecurity())
                                    .withElectionTimeout(settings.timing().electionTimeout()),
                            version)
                    .withLease(settings.timing().lease());
        } catch (IOException e) {
            throw new StartException(
                    "cannot secure the Raft port: " + e.getMessage(),
                    "see --raft-secret-file and --raft-tls-cert in neurod --help",
                    e);
        }
    }

    /** Returns whether nodes.yaml lists other nodes, apart from those that wait to be added. */
    public static boolean expectsPeers(Settings settings) {
        return settings.nodes().stream()
                .anyMatch(each -> each.id() != settings.id() && each.role() != Nodes.Role.JOINS);
    }

    /** Returns whether this node founds a cluster of its own. */
    public static boolean isAlone(Settings settings) {
        return initialMembers(settings).size() == 1;
    }

    /** Returns the initial members; empty if this node joins an existing cluster. */
    private static List<MemberAddress> initialMembers(Settings settings) {
        int own = settings.id();
        if (settings.nodes().isEmpty()) {
            HostPort raft = settings.raftListen();
            return List.of(
                    new MemberAddress(own, raft.host(), raft.port(), settings.listen().toString()));
        }
        List<Nodes.Member> initialMembers =
                settings.nodes().stream().filter(each -> each.role() != Nodes.Role.JOINS).toList();
        boolean isInitialMember = initialMembers.stream().anyMatch(each -> each.id() == own);
        return isInitialMember
                ? initialMembers.stream().map(RaftSettings::member).toList()
                : List.of();
    }

    private static MemberAddress member(Nodes.Member node) {
        HostPort raft = node.raft();
        HostPort edge = node.edge();
        String shownEdge = edge == null ? "" : edge.toString();
        MemberAddress.Kind kind =
                node.role() == Nodes.Role.LEARNER
                        ? MemberAddress.Kind.LEARNER
                        : MemberAddress.Kind.VOTER;
        return new MemberAddress(node.id(), raft.host(), raft.port(), shownEdge, kind);
    }

    /**
     * Returns the address at which peers reach this node's edge: the one in nodes.yaml, or the one
     * it listens on.
     *
     * @param port the port it listens on
     */
    public static HostPort edgeAddress(Settings settings, int port) {
        for (Nodes.Member each : settings.nodes()) {
            HostPort listed = each.edge();
            if (each.id() == settings.id() && listed != null) {
                return listed;
            }
        }
        HostPort listen = settings.listen();
        return new HostPort(
                listen.isWildcard() ? settings.raftListen().host() : listen.host(), port);
    }
}
