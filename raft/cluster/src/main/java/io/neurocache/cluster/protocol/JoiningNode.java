package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.Default;

/**
 * Describes a node that is asking to join the cluster.
 *
 * @param directoryId the positive ID of the node's Raft directory, by which the cluster recognizes
 *     the node
 * @param raft the node's Raft address, as host:port
 * @param edge the host:port address of the node's edge (its HTTP cache), or an empty string
 * @param member the member ID that the node was assigned earlier, or {@link HardState#NONE}
 * @param clusterId the ID of the cluster that the node's data belongs to, or 0 if the node has no
 *     data
 * @param term the node's current Raft term, which shows whether it has missed a recovery of the
 *     cluster
 */
public record JoiningNode(
        @JsonProperty("directory") long directoryId,
        String raft,
        @Default String edge,
        @Default int member,
        @Default long clusterId,
        @Default long term) {
    /**
     * The highest member ID that can be assigned. The next higher ID is reserved for nodes that are
     * still waiting to join.
     */
    public static final int MAX_ID = 65_534;

    public JoiningNode {
        Limits.checkRange("directory", directoryId, 1, Long.MAX_VALUE);
        Limits.checkReachable(raft, edge);

        Limits.checkRange("member", member, HardState.NONE, MAX_ID);
    }
}
