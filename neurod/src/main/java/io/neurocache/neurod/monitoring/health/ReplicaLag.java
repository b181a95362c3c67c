package io.neurocache.neurod.monitoring.health;

import io.neurocache.cluster.protocol.NodeStatus;
import java.util.List;

/**
 * Detects lagging members. A member is lagging if it is still missing a log entry that was
 * committed at least {@value #SECONDS} seconds ago. A new member gets at least that long to catch
 * up. Only the leader can detect lag, because only the leader knows each member's progress. The
 * leader must call {@link #lagging} regularly, since each call compares against a commit index
 * recorded by an earlier call.
 *
 * <p>This class is thread-safe.
 */
final class ReplicaLag {
    static final int SECONDS = 5;

    private static final long NANOS = SECONDS * 1_000_000_000L;

    /** The commit index and the other members' IDs at a point in time. */
    private record Checkpoint(long commit, List<Integer> peers, long nanos) {
        static final Checkpoint NONE = new Checkpoint(0, List.of(), 0);

        static Checkpoint of(NodeStatus status, long nanos) {
            List<Integer> peers = status.peers().stream().map(NodeStatus.Peer::id).toList();
            return new Checkpoint(status.commit(), peers, nanos);
        }
    }

    private long term;

    /**
     * The checkpoint that every member should have reached. It is at least {@link #SECONDS} seconds
     * old, except at the start of a term, when its commit index is zero.
     */
    private Checkpoint reference = Checkpoint.NONE;

    private Checkpoint next = reference;

    synchronized List<Integer> lagging(NodeStatus status, long nowNanos) {
        if (status.term() != term) {
            // Start over in each term, because a new leader does not know its followers' progress
            // yet.
            term = status.term();
            reference = Checkpoint.NONE;
            next = Checkpoint.of(status, nowNanos);
        } else if (nowNanos - next.nanos >= NANOS) {
            reference = next;
            next = Checkpoint.of(status, nowNanos);
        }
        return status.peers().stream()
                .filter(peer -> peer.match() < reference.commit)
                .map(NodeStatus.Peer::id)
                .filter(reference.peers::contains)
                .toList();
    }
}
