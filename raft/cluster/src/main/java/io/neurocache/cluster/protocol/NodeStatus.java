package io.neurocache.cluster.protocol;

import java.util.List;

/**
 * The status of a server. Immutable; safe from any thread.
 *
 * @param node the server's id
 * @param version the program version
 * @param uptimeSeconds the time since its start
 * @param role "leader", "follower", "candidate", "preCandidate", "learner", {@link #REPAIRING} or
 *     {@link #LOST_DISK}
 * @param leader the known leader, or {@link io.neurocache.raft.HardState#NONE}
 * @param snapshot the last index in its snapshot
 * @param clusterId the ID of the cluster whose data it has; 0 if it has none yet
 * @param peers the other members, if the server is the leader; else empty
 */
public record NodeStatus(
        int node,
        String version,
        long uptimeSeconds,
        String role,
        long term,
        int leader,
        long commit,
        long applied,
        long last,
        long snapshot,
        long keys,
        long sessions,
        long clusterId,
        List<Peer> peers) {
    /** The role of a follower while a leader replaces what its damaged disk has lost. */
    public static final String REPAIRING = "repairing";

    /** The role of a server that the others reject, because it came back without its data. */
    public static final String LOST_DISK = "lostDisk";

    /** The round-trip time is unknown. */
    public static final long UNKNOWN = -1;

    /** Copies the list. */
    public NodeStatus {
        peers = List.copyOf(peers);
    }

    /**
     * Another server, as seen by the leader.
     *
     * @param match the last index up to which its log is known to match the leader's
     * @param rttMicros its average response time, or {@link #UNKNOWN}
     */
    public record Peer(int id, long match, long rttMicros) {}
}
