package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.Default;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a server.
 *
 * @param version the program version
 * @param role "leader", "follower", "candidate", "preCandidate", "learner", {@link #REPAIRING},
 *     {@link #LOST_DISK}, {@link #LEFT_BEHIND} or {@link #REMOVED}
 * @param leader the known leader, or {@link io.neurocache.raft.HardState#NONE}
 * @param snapshot the last index in its snapshot
 * @param clusterId the ID of the cluster whose data it has; 0 if it has none yet
 * @param peers the other members, if the server is the leader; else empty
 * @param clusterVersion the version of the cluster's formats
 * @param maxClusterVersion the highest one that the server supports
 */
public record NodeStatus(
        int node,
        String version,
        @JsonProperty("uptime_s") long uptimeSeconds,
        String role,
        long term,
        @JsonSetter(nulls = Nulls.AS_EMPTY) int leader,
        long commit,
        long applied,
        long last,
        long snapshot,
        long keys,
        long sessions,
        @Default long clusterId,
        List<Peer> peers,
        @Default("1") int clusterVersion,
        @Default("1") int maxClusterVersion) {
    /** The role of a follower while a leader replaces what its damaged disk has lost. */
    public static final String REPAIRING = "repairing";

    /** The role of a server that the others reject, because it came back without its data. */
    public static final String LOST_DISK = "lostDisk";

    /** The role of a server that has learned from the leader that it is no member. */
    public static final String REMOVED = "removed";

    /** The role of a server that has learned that its cluster was recovered without it. */
    public static final String LEFT_BEHIND = "leftBehind";

    public static final long UNKNOWN = -1;

    public NodeStatus {
        peers = List.copyOf(peers);
    }

    public boolean hasLeader() {
        return leader != HardState.NONE;
    }

    @JsonGetter("leader")
    @Nullable Integer leaderOrNull() {
        return hasLeader() ? leader : null;
    }

    /**
     * Another server, as seen by the leader.
     *
     * @param match the last index up to which its log is known to match the leader's
     * @param rttMicros the shortest of the last round trips to it, or {@link #UNKNOWN}
     */
    public record Peer(
            int id, long match, @JsonProperty("rtt_us") @Default("" + UNKNOWN) long rttMicros) {}
}
