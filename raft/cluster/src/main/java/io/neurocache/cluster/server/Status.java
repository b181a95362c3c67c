package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Follower;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Leader;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.PeerStatus;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Role.Candidate;
import io.neurocache.raft.Role.PreCandidate;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.Lineage;
import io.neurocache.raft.server.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Builds the status report and the member list that the server provides to clients and to
 * monitoring.
 *
 * <p>The status is updated on the event loop, but {@link #latest}, {@link #rejections} and {@link
 * #outsiders} may be called from any thread.
 */
final class Status {
    private final ClusterServerConfig config;
    private final Driver driver;
    private final RaftNode node;
    private final ReplicatedState state;
    private final CacheCoordinator caches;
    private final long startNanos;
    private volatile NodeStatus latest;
    private volatile Map<Integer, Lineage.Outsider> outsiders = Map.of();
    private volatile Map<Integer, String> rejections = Map.of();

    Status(
            ClusterServerConfig config,
            Driver driver,
            ReplicatedState state,
            CacheCoordinator caches) {
        this.config = config;
        this.driver = driver;
        this.node = driver.node();
        this.state = state;
        this.caches = caches;
        this.startNanos = driver.nanoTime();
        this.latest = now();
    }

    /** Returns the status as of the last call to {@link #refresh}. */
    NodeStatus latest() {
        return latest;
    }

    /**
     * Returns the members that this server has rejected or been rejected by, as described in {@link
     * ClusterServer#rejections}.
     */
    Map<Integer, String> rejections() {
        return rejections;
    }

    /**
     * Returns the servers that are no longer in this server's cluster because of a recovery, as
     * described in {@link ClusterServer#outsiders}.
     */
    Map<Integer, Lineage.Outsider> outsiders() {
        return outsiders;
    }

    /**
     * Rebuilds the cached status if the Raft state has changed or the uptime has reached the next
     * second.
     */
    void refresh() {
        NodeStatus known = latest;
        boolean isSame =
                known.uptimeSeconds() == uptimeSeconds()
                        && known.role().equals(role())
                        && known.term() == node.currentTerm()
                        && known.leader() == node.leader()
                        && known.last() == node.lastIndex()
                        && known.commit() == node.commitIndex()
                        && known.applied() == node.lastApplied();
        if (!isSame) {
            latest = now();
            rejections = driver.peers().rejections();
            outsiders = driver.lineage().outsiders();
        }
    }

    private long uptimeSeconds() {
        return (driver.nanoTime() - startNanos) / 1_000_000_000L;
    }

    NodeStatus now() {
        List<NodeStatus.Peer> peers = node.peers().stream().map(this::peer).toList();
        VersionRange versions = config.server().versions();
        return new NodeStatus(
                node.id(),
                config.version(),
                uptimeSeconds(),
                role(),
                node.currentTerm(),
                node.leader(),
                node.commitIndex(),
                node.lastApplied(),
                node.lastIndex(),
                driver.snapshots().index(),
                state.kv().keys(),
                state.kv().sessions(),
                node.configuration().clusterId(),
                peers,
                Math.max(versions.min(), state.kv().clusterVersion()),
                versions.max());
    }

    private NodeStatus.Peer peer(PeerStatus peer) {
        long micros = Math.ceilDiv(driver.peers().roundTripNanos(peer.id()), 1000);
        return new NodeStatus.Peer(
                peer.id(), peer.matchIndex(), micros == 0 ? NodeStatus.UNKNOWN : micros);
    }

    private String role() {
        if (driver.lineage().isLeftBehind()) {
            return NodeStatus.LEFT_BEHIND;
        }
        if (driver.isDiskLost()) {
            return NodeStatus.LOST_DISK;
        }
        if (caches.isRemoved() && node.leader() == HardState.NONE) {
            return NodeStatus.REMOVED;
        }
        Configuration members = node.configuration();
        return switch (node.role()) {
            case Leader _ -> "leader";
            case Candidate _ -> "candidate";
            case PreCandidate _ -> "preCandidate";
            case Follower _ when node.isRepairing() -> NodeStatus.REPAIRING;
            case Follower _ -> members.learners().contains(node.id()) ? "learner" : "follower";
        };
    }

    /** Returns the members, with their roles and addresses. */
    List<Reply.Member> members() {
        Map<Integer, KnownEdge> edges =
                state.kv().edges().known().stream()
                        .collect(Collectors.toMap(KnownEdge::member, edge -> edge));
        SortedMap<Integer, MemberEndpoints> addresses = driver.peers().addresses();
        List<Reply.Member> members = new ArrayList<>();
        for (int member : node.configuration().all()) {
            MemberEndpoints known = addresses.get(member);
            String raft = known == null ? "" : known.raft();
            String edge = known == null ? "" : known.service();
            KnownEdge announced = edges.get(member);
            // Use the announced address if the configured address is missing or has port 0, because
            // only the member itself knows which port it was assigned.
            if (announced != null && (edge.isEmpty() || edge.endsWith(":0"))) {
                edge = announced.identity().address();
            }
            boolean isDrained = announced != null && announced.isDrained();
            String zone = announced == null ? "" : announced.identity().zone();
            members.add(new Reply.Member(member, raft, edge, kind(member), isDrained, zone));
        }
        return members;
    }

    private Reply.MemberKind kind(int member) {
        if (node.configuration().voters().contains(member)) {
            return Reply.MemberKind.VOTER;
        }
        return node.configuration().outgoing().contains(member)
                ? Reply.MemberKind.LEAVING
                : Reply.MemberKind.LEARNER;
    }
}
