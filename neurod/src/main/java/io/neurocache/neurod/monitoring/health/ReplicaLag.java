package io.neurocache.neurod.monitoring.health;

import io.neurocache.cluster.protocol.NodeStatus;
import java.util.List;

/**
 * Finds lagging members: those without an entry that was committed {@value #SECONDS} seconds ago.
 * Only the leader knows this, and it needs two calls that far apart.
 *
 * <p>Safe from any thread.
 */
final class ReplicaLag {
    static final int SECONDS = 5;

    private static final long NANOS = SECONDS * 1_000_000_000L;

    private record Checkpoint(long commit, long nanos) {}

    private long term;

    /** At least {@link #SECONDS} old, or zero at the start of a term. */
    private Checkpoint reference = new Checkpoint(0, 0);

    private Checkpoint next = reference;

    synchronized List<Integer> lagging(NodeStatus status, long nowNanos) {
        if (status.term() != term) {
            // A new leader does not know yet how far the others are.
            term = status.term();
            reference = new Checkpoint(0, nowNanos);
            next = new Checkpoint(status.commit(), nowNanos);
        } else if (nowNanos - next.nanos >= NANOS) {
            reference = next;
            next = new Checkpoint(status.commit(), nowNanos);
        }
        return status.peers().stream()
                .filter(peer -> peer.match() < reference.commit)
                .map(NodeStatus.Peer::id)
                .toList();
    }
}
