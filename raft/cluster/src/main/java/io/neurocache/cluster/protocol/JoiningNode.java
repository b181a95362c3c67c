package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.Default;

/**
 * A node that wants to be a member.
 *
 * @param directoryId the ID of its Raft directory, from 1, which identifies it
 * @param raft its Raft address, host:port
 * @param edge the address of its edge, host:port, or empty
 * @param member the id that it got earlier, or {@link HardState#NONE}
 * @param clusterId the ID of the cluster whose data it has; 0 if it has none
 */
public record JoiningNode(
        @JsonProperty("directory") long directoryId,
        String raft,
        @Default String edge,
        @Default int member,
        @Default long clusterId) {
    /** The highest id that a node gets. The next one is for nodes that still wait to join. */
    public static final int MAX_ID = 65_534;

    public JoiningNode {
        Limits.checkRange("directory", directoryId, 1, Long.MAX_VALUE);
        Limits.checkReachable(raft, edge);

        Limits.checkRange("member", member, HardState.NONE, MAX_ID);
    }
}
