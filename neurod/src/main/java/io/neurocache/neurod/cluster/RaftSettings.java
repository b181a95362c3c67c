package io.neurocache.neurod.cluster;

import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.neurod.common.config.Identity;
import io.neurocache.neurod.common.config.Nodes;
import io.neurocache.neurod.common.config.Settings;
import io.neurocache.neurod.common.config.StartException;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What the configuration says about the cluster. */
public final class RaftSettings {
    private static final String LOOPBACK = "127.0.0.1";

    private RaftSettings() {}

    public static ClusterServerConfig of(Settings settings, String version, Path directory)
            throws StartException {
        InetSocketAddress listen = settings.raftListen().resolve();
        List<MemberAddress> members = initialMembers(settings);
        PortSecurity security =
                StartException.attempt(
                        "cannot secure the Raft port",
                        "see --raft-secret-file and --raft-tls-cert in neurod --help",
                        settings::readSecurity);
        Duration election = settings.timing().electionTimeout();
        RaftServerConfig raft =
                RaftServerConfig.of(settings.id(), listen, members, directory, security, election);
        return ClusterServerConfig.of(raft, version, settings.timing().lease());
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
            Identity identity = settings.join().identity();
            String host = host(settings, identity.host());
            String edge = edgeAddress(settings, host, settings.listen().port()).toString();
            // With peers the log has the members, and they can repair a damaged one.
            return identity.state() == Identity.State.FOUNDER && identity.peers().isEmpty()
                    ? List.of(new MemberAddress(own, host, settings.raftListen().port(), edge))
                    : List.of();
        }
        List<Nodes.Member> initial =
                settings.nodes().stream().filter(each -> each.role() != Nodes.Role.JOINS).toList();
        boolean isInitial = listed(settings).filter(initial::contains).isPresent();
        return isInitial ? initial.stream().map(RaftSettings::member).toList() : List.of();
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
     * @param host that of its Raft port
     */
    public static HostPort edgeAddress(Settings settings, String host, int port) {
        HostPort listen = settings.listen();
        return listed(settings)
                .map(Nodes.Member::edge)
                .orElseGet(() -> new HostPort(listen.isWildcard() ? host : listen.host(), port));
    }

    private static Optional<Nodes.Member> listed(Settings settings) {
        return settings.nodes().stream().filter(each -> each.id() == settings.id()).findFirst();
    }

    /** Returns where peers reach the Raft port, given the host of the identity or "". */
    public static String host(Settings settings, String chosen) {
        if (settings.join().closedPorts().contains(settings.raftListen())) {
            return settings.raftListen().host();
        }
        String given = settings.join().advertise().isEmpty() ? chosen : settings.join().advertise();
        if (!given.isEmpty() || !settings.raftListen().isWildcard()) {
            return given.isEmpty() ? settings.raftListen().host() : given;
        }
        return listed(settings).map(own -> own.raft().host()).orElseGet(RaftSettings::defaultHost);
    }

    /** Returns the address of the default route, or else of any interface. */
    private static String defaultHost() {
        try {
            try {
                return routeTo(InetAddress.ofLiteral("198.51.100.1")); // RFC 5737
            } catch (SocketException _) {
                return NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                        .map(RaftSettings::literal)
                        .findFirst()
                        .orElse(LOOPBACK);
            }
        } catch (SocketException _) {
            return LOOPBACK; // The host has no network yet.
        }
    }

    /** Returns the local address of connections to another host. Sends nothing. */
    public static String routeTo(InetAddress other) throws SocketException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(other, 1));
            return literal(socket.getLocalAddress());
        }
    }

    private static String literal(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
