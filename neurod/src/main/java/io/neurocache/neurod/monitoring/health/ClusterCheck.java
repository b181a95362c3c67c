package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A health check for this node's participation in the cluster. It reports a missing leader, an
 * expired lease (the node's permission to serve from its cache), and members that are down,
 * unreachable or lagging.
 */
final class ClusterCheck {
    /** The time that a new member has to restart with the cluster's secret. */
    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Cluster cluster;
    private final boolean expectsPeers;
    private final PeerTransport transport;
    private final ReplicaLag replicaLag = new ReplicaLag();
    private final Map<Integer, Long> firstSeenNanos = new HashMap<>();

    ClusterCheck(Cluster cluster, boolean expectsPeers, PeerTransport transport) {
        this.transport = transport;
        this.cluster = cluster;
        this.expectsPeers = expectsPeers;
    }

    /**
     * Adds a finding for each current problem.
     *
     * @param rejections the reasons why this node and other members have rejected each other (in
     *     either direction), keyed by member ID
     */
    void run(
            List<Finding> findings,
            NodeStatus status,
            List<PeerWatch.View> others,
            Map<Integer, String> rejections,
            long nowNanos) {

        checkOnlyMember(findings, status);
        checkSelf(findings, status);
        checkOthers(findings, status, others, rejections, nowNanos);
    }

    private void checkSelf(List<Finding> findings, NodeStatus status) {
        String self = "n" + status.node();
        if (status.role().equals(NodeStatus.REPAIRING)) {
            findings.add(
                    Kind.REPAIRING.of(
                            !status.hasLeader()
                                    ? self
                                            + "'s Raft data is corrupt or was restored from a copy."
                                            + " It cannot be repaired until there is a leader."
                                    : self
                                            + "'s Raft data is corrupt or was restored from a"
                                            + " copy. The leader is repairing it.",
                            "Start all voters and check the disk. If there is still no leader,"
                                    + " restore a snapshot: neuroctl snapshot restore --help"));
        }
        if (status.role().equals(NodeStatus.LOST_DISK)) {
            findings.add(
                    Kind.LOST_DISK.of(
                            self + " lost its data, so the other nodes reject it.",
                            "Run neuroctl cluster remove %1$d, then neuroctl cluster add %1$d HOST:PORT"
                                            .formatted(status.node())
                                    + ". If a majority of the nodes lost their data, stop them and"
                                    + " run neuroctl cluster recover on a node that still has its"
                                    + " data."));
        } else if (status.role().equals(NodeStatus.REMOVED)) {
            findings.add(
                    Kind.REMOVED.of(
                            self + " was removed from the cluster.",
                            "Stop that node if the removal was intended. If it was removed for"
                                    + " being offline too long, it will rejoin automatically."));
        } else if (!status.hasLeader() && status.last() == 0) {
            findings.add(
                    Kind.NO_LEADER.of(
                            self
                                    + " cannot serve sites until it has received the cluster's"
                                    + " state.",
                            "If the cluster is new, start all voters in nodes.yaml. Otherwise add"
                                    + " that node: neuroctl cluster add --help"));
        } else if (!status.hasLeader()) {
            findings.add(
                    Kind.NO_LEADER.of(
                            "No leader is available. Pages are served, but purges fail.",
                            "Start enough nodes to form a majority. If the missing nodes are"
                                + " permanently lost, make sure they are stopped, then run neuroctl"
                                + " cluster recover."));
        } else if (cluster.lostForNanos() > 0) {
            findings.add(
                    Kind.LEASE_LOST.of(
                            self
                                    + " has lost its lease. It cannot serve uploaded objects and"
                                    + " will serve cached pages only for as long as"
                                    + " stale-when-partitioned allows.",
                            status.leader() == status.node()
                                    ? "Check whether its disk is full or slow, and look for"
                                            + " errors in the log."
                                    : "Check its connection to n"
                                            + status.leader()
                                            + ", the leader."));
        }
    }

    private void checkOthers(
            List<Finding> findings,
            NodeStatus status,
            List<PeerWatch.View> others,
            Map<Integer, String> rejections,
            long nowNanos) {
        firstSeenNanos.keySet().retainAll(others.stream().map(PeerWatch.View::member).toList());
        Set<Integer> lagging = new TreeSet<>(replicaLag.lagging(status, nowNanos));
        boolean isRejected =
                Set.of(NodeStatus.LOST_DISK, NodeStatus.REMOVED).contains(status.role());
        for (PeerWatch.View other : isRejected ? List.<PeerWatch.View>of() : others) {
            String rejection = rejections.get(other.member());
            long knownNanos =
                    nowNanos - firstSeenNanos.computeIfAbsent(other.member(), _ -> nowNanos);
            if (other.isRaftSilent() || !other.stall().isEmpty()) {
                lagging.remove(other.member());
            }
            if (!other.isRaftSilent() || rejection == null) {
                diagnose(other, status).ifPresent(findings::add);
            } else if (knownNanos >= JOIN_NANOS
                    || !rejection.contains(ClusterTrust.OTHER_AUTHORITY)) {
                findings.add(rejected(other.member(), rejection));
            }
        }
        for (int id : lagging) {
            findings.add(
                    Kind.REPLICA_LAGGING.about(
                            "n" + id,
                            "n" + id + " is lagging behind the leader's Raft log.",
                            "Check that node's log for errors and see whether its disk is slow."));
        }
    }

    private Optional<Finding> diagnose(PeerWatch.View other, NodeStatus status) {
        String name = "n" + other.member();
        String self = "n" + status.node();
        String noFetches =
                "%s cannot fetch from %s, so the origins are receiving more requests."
                        .formatted(self, name);
        return Optional.ofNullable(
                switch (other.state()) {
                    case WELL, UNKNOWN -> null;
                    case DOWN -> down(other, status.hasLeader());
                    case LINK_BROKEN ->
                            Kind.NODE_UNREACHABLE.about(
                                    name,
                                    "%s cannot reach %s, although other nodes can."
                                            .formatted(self, name),
                                    "Check the network between the two nodes, in both directions.");
                    case RAFT_SILENT ->
                            other.stall().isEmpty()
                                    ? Kind.NODE_UNREACHABLE.about(
                                            name,
                                            "%s is still serving visitors, but %s cannot reach its Raft port."
                                                    .formatted(name, self),
                                            "Check that firewalls allow TCP traffic to the Raft"
                                                    + " port on both nodes, then review the nodes'"
                                                    + " logs.")
                                    : Kind.NODE_UNREACHABLE.about(
                                            name,
                                            "%s is still serving visitors, but %s."
                                                    .formatted(name, other.stall()),
                                            "Repair that node or power off its host. Purges stay"
                                                    + " pending until you do.");
                    case POOL_SILENT, EDGE_SILENT ->
                            Kind.PEER_UNREACHABLE.about(
                                    name, noFetches, unreachableEdgeHint(other));
                });
    }

    private String unreachableEdgeHint(PeerWatch.View other) {
        boolean usesUdp = transport == PeerTransport.HTTP3;
        if (other.state() == PeerWatch.State.EDGE_SILENT) {
            return "Check that %s is the right address for its HTTP port and that firewalls allow %s traffic to it."
                    .formatted(other.address(), usesUdp ? "TCP and UDP" : "TCP");
        }
        return other.address()
                + (usesUdp
                        ? " responds over TCP but not over QUIC. Unless one of the nodes is"
                                + " overloaded, a firewall is probably dropping UDP traffic to or"
                                + " from that port; the log has the exact error. Allow that"
                                + " traffic, or restart the nodes one at a time with"
                                + " --peer-transport tcp."
                        : " accepts connections, but this node's requests to it fail. The log has"
                                + " the exact error.");
    }

    private static Finding down(PeerWatch.View other, boolean hasLeader) {
        int id = other.member();
        String hint =
                "Neither of the node's ports is responding. Start neurod on its host, or check the"
                        + " network.";
        String lastResort =
                other.holdsLease()
                        ? " To confirm pending purges, run neuroctl cluster fence %1$d, but only if the host is powered off. If the node will not return, also run neuroctl cluster remove %1$d."
                                .formatted(id)
                        : " No purges are waiting for that node. If it will not return, run neuroctl cluster remove %d."
                                .formatted(id);
        return Kind.NODE_DOWN.about(
                "n" + id, "n" + id + " is down.", hasLeader ? hint + lastResort : hint);
    }

    private static Finding rejected(int id, String reason) {
        return Kind.NODE_REJECTED.about(
                "n" + id,
                "n" + id + " cannot participate in the cluster: " + reason + ".",
                "Restarting will not help. Run neuroctl status and check that node's log for"
                        + " details.");
    }

    /**
     * Detects that this node runs alone although it should have peers, as happens when a snapshot
     * is restored separately on each node.
     */
    private void checkOnlyMember(List<Finding> findings, NodeStatus status) {
        boolean isOnlyMember =
                expectsPeers && status.role().equals("leader") && status.peers().isEmpty();
        if (isOnlyMember) {
            findings.add(
                    Kind.ONLY_MEMBER.of(
                            "n%d is the only member of its cluster, but nodes.yaml lists others. Purges and key-value writes do not reach those nodes."
                                    .formatted(status.node()),
                            "Choose one node whose data you want to keep. Start the other nodes with empty data directories and \"role: joins\", then add them with neuroctl cluster add. To run n%d alone, remove the others from nodes.yaml and restart it."
                                    .formatted(status.node())));
        }
    }
}
