package io.neurocache.neurod.cluster;

import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.raft.Recovery;

/**
 * Makes this node obey a <i>fence</i>, with which the cluster has declared it dead. Purges no
 * longer wait for a fenced node, so the purge guarantee requires it to stop serving from its cache.
 * The news arrives in a {@link Probe}, because the node's Raft server may have stalled.
 *
 * <p>This class is thread-safe, and never waits for a disk or for the Raft thread.
 */
public final class Fencing {
    private final ClusterServer raft;
    private final RaftCluster cluster;

    // Guarded by this.
    private Recovery recovery = Recovery.NONE;

    /** Creates an instance for the node that runs the given server. */
    public Fencing(ClusterServer raft, RaftCluster cluster) {
        this.raft = raft;
        this.cluster = cluster;
    }

    /** Stops serving from the cache if another node reports that this one has been fenced. */
    public synchronized void obey(Probe probe) {
        followRecovery();
        // Accept the fence only if the sender's log contains this node's latest recovery. If it
        // does not, the sender was left out of that recovery or recovered separately, so its log
        // indexes are not comparable with ours.
        boolean isSameRecovery = probe.recoveryTerm() == recovery.term();
        if (!isSameRecovery && probe.forkTerm() < recovery.term()) {
            return;
        }
        if (probe.fenceIndex() == Probe.LEFT_BEHIND) {
            // If both nodes know of the same recovery, this node has since been added back to the
            // cluster, and the sender does not know that yet.
            if (!isSameRecovery) {
                // Stop serving immediately, because the Raft event loop may be stalled. If this
                // node is a new member that is catching up, the fence ends when it receives the
                // recovery's log entry.
                cluster.fence(Probe.LEFT_BEHIND);
                raft.reportedLost(probe.cluster(), probe.recoveryTerm(), probe.forkTerm());
            }
        } else {
            cluster.fence(probe.fenceIndex());
            // The sender may have restarted and forgotten the fence. However, if this node is still
            // serving although the log gives it no lease, the node must have been fenced.
            if (cluster.mayServe(cluster.appliedIndex(), Long.MAX_VALUE)) {
                cluster.fence(probe.noLeaseIndex());
            }
        }
    }

    /**
     * Moves the fence back to the start of the new log after a cluster recovery. The recovery may
     * have discarded the fence's log entry, and the new log could take a very long time to reach
     * that entry's index.
     */
    public synchronized void followRecovery() {
        Recovery latest = raft.vitals().recovery();
        if (latest.term() > recovery.term()) {
            cluster.limitFence(latest.forkIndex() + 1);
        }
        recovery = latest;
    }
}
