package io.neurocache.neurod.health;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.neurod.health.Finding.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the leader, the lease and the other members. */
public final class ClusterCheck {
    private static final Logger log = LoggerFactory.getLogger(ClusterCheck.class);

    private static final Finding ONLY_MEMBER =
            Kind.ONLY_MEMBER.of(
                    "This node is the only member of its cluster, but nodes.yaml lists others."
                            + " Purges and keys do not reach them.",
                    "Keep the data of one node. Start the others with empty data directories and"
                        + " \"role: joins\", and add them: neuroctl cluster add --help. To run this"
                        + " node alone, remove the others from nodes.yaml and restart it.");

    private final Cluster cluster;
    private final boolean expectsPeers;
    private final ReplicaLag replicaLag = new ReplicaLag();
    private boolean wasOnlyMember;

    public ClusterCheck(Cluster cluster, boolean expectsPeers) {
        this.cluster = cluster;
        this.expectsPeers = expectsPeers;
    }

    /**
     * The ids of the members that do not take part.
     *
     * @param unreachable those that this node cannot reach
     * @param rejections why it has rejected some, or was rejected by them
     */
    record Absent(List<Integer> unreachable, Map<Integer, String> rejections) {}

    void run(List<Finding> findings, NodeStatus status, Absent absent, long nowNanos) {
        checkOnlyMember(findings, status);
        checkSelf(findings, status);
        checkOthers(findings, status, absent, nowNanos);
    }

    private void checkSelf(List<Finding> findings, NodeStatus status) {
        if (status.role().equals(NodeStatus.REPAIRING)) {
            findings.add(
                    Kind.REPAIRING.of(
                            !status.hasLeader()
                                    ? "The Raft data is damaged or a copy. Completing it needs a"
                                            + " leader."
                                    : "The Raft data is damaged or a copy. The leader is completing"
                                            + " it.",
                            "Start all voters, and check the disk. If there is still no leader,"
                                    + " restore a snapshot: neuroctl snapshot restore --help"));
        }
        if (status.role().equals(NodeStatus.LOST_DISK)) {
            findings.add(
                    Kind.LOST_DISK.of(
                            "This node lost its data, so the others reject it.",
                            "Run neuroctl cluster remove %1$d, then neuroctl cluster add %1$d HOST:PORT"
                                            .formatted(status.node())
                                    + ". If a majority lost its data, start a new cluster: neuroctl"
                                    + " snapshot restore --help"));
        } else if (status.role().equals(NodeStatus.REMOVED)) {
            findings.add(
                    Kind.REMOVED.of(
                            "This node was removed from the cluster.",
                            "Stop it. If it was only away for too long, it joins again by"
                                    + " itself."));
        } else if (!status.hasLeader() && status.last() == 0) {
            findings.add(
                    Kind.NO_LEADER.of(
                            "This node has no data of a cluster yet, so it serves no sites.",
                            "If the cluster is new, start all voters in nodes.yaml. Otherwise add"
                                    + " this node: neuroctl cluster add --help"));
        } else if (!status.hasLeader()) {
            findings.add(
                    Kind.NO_LEADER.of(
                            "No leader yet. Pages are served; purges fail.",
                            "Start enough nodes for a majority. If their data is lost, start a new"
                                    + " cluster: neuroctl snapshot restore --help"));
        } else if (cluster.lostForNanos() > 0) {
            findings.add(
                    Kind.LEASE_LOST.of(
                            "This node has lost its lease. It serves no uploads, and cached pages"
                                    + " only for stale-when-partitioned.",
                            "Check the connection to n" + status.leader() + ", the leader."));
        }
    }

    private void checkOthers(
            List<Finding> findings, NodeStatus status, Absent absent, long nowNanos) {
        Set<Integer> lagging = new TreeSet<>(replicaLag.lagging(status, nowNanos));
        boolean isRejected =
                Set.of(NodeStatus.LOST_DISK, NodeStatus.REMOVED).contains(status.role());
        boolean mayRemove = status.hasLeader();
        for (int id : isRejected ? List.<Integer>of() : absent.unreachable()) {
            lagging.remove(id);
            String rejection = absent.rejections().get(id);
            findings.add(rejection == null ? down(id, mayRemove) : rejected(id, rejection));
        }
        for (int id : lagging) {
            findings.add(
                    Kind.REPLICA_LAGGING.about(
                            "n" + id,
                            "n" + id + " is behind in the log.",
                            "See the log of that node, and whether its disk is slow."));
        }
    }

    private static Finding down(int id, boolean mayRemove) {
        return Kind.NODE_DOWN.about(
                "n" + id,
                "n" + id + " is down.",
                mayRemove
                        ? ("Start neurod there, or remove it: neuroctl cluster remove %1$d. If it"
                               + " is dead, neuroctl cluster fence %1$d confirms pending purges.")
                                .formatted(id)
                        : "Start neurod there.");
    }

    private static Finding rejected(int id, String reason) {
        return Kind.NODE_REJECTED.about(
                "n" + id,
                "n" + id + " cannot take part: " + reason + ".",
                "A restart does not help. See neuroctl status, and the log of that node.");
    }

    /** Detects a cluster that was split, for example by restoring a snapshot on each node. */
    private void checkOnlyMember(List<Finding> findings, NodeStatus status) {
        boolean isOnlyMember =
                expectsPeers && status.role().equals("leader") && status.peers().isEmpty();
        if (isOnlyMember) {
            findings.add(ONLY_MEMBER);
            if (!wasOnlyMember) {
                log.warn("{} {}", ONLY_MEMBER.message(), ONLY_MEMBER.hint());
            }
        }
        wasOnlyMember = isOnlyMember;
    }
}
