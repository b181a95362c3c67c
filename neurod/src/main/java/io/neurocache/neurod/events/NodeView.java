package io.neurocache.neurod.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.events.journal.EventBody;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node, built from its own events and those of others. Confined to the event bus
 * thread.
 */
final class NodeView {

    private final SortedSet<Integer> misses = new TreeSet<>();
    private String role = "unknown";
    private String version = "";
    private String action = "";
    private long term;
    private int leader;
    private long commit;
    private long applied;
    private long electionMillis;

    private @Nullable Boolean isUp;
    private @Nullable ObjectNode stats;
    private int[] occupied = {};
    private int[] classes = {};

    /** Returns whether this node receives messages from it; null if unknown. */
    @Nullable Boolean isUp() {
        return isUp;
    }

    void setUp(boolean isReachable, String knownVersion) {
        isUp = isReachable;
        if (!knownVersion.isEmpty()) {
            version = knownVersion;
        }
    }

    /** Returns its last metrics, or null. */
    @Nullable ObjectNode stats() {
        return stats;
    }

    /** Applies one of its events. */
    void apply(EventBody event) {
        switch (event) {
            case EventBody.Stats all -> stats = all.stats();
            case EventBody.Leader known -> {
                leader = known.id();
                term = Math.max(term, known.term());
                electionMillis =
                        known.electionMillis() > 0 ? known.electionMillis() : electionMillis;
            }
            case EventBody.Commit progress -> {
                commit = progress.index();
                applied = progress.applied();
                term = progress.term();
                role = progress.role();
            }
            case EventBody.NodeUp other -> misses.remove(other.id());
            case EventBody.NodeDown other when other.id() > 0 -> misses.add(other.id());
            case EventBody.Policy active -> action = active.action();
            case EventBody.SlabRange range -> merge(range);
            default -> {
                // Other events do not change the state.
            }
        }
    }

    private void merge(EventBody.SlabRange range) {
        if (range.cells() != occupied.length) {
            occupied = new int[range.cells()];
            classes = new int[range.cells()];
        }
        System.arraycopy(range.occ(), 0, occupied, range.base(), range.occ().length);
        System.arraycopy(range.cls(), 0, classes, range.base(), range.cls().length);
    }

    /** Returns the leader that it follows. */
    int leader() {
        return leader;
    }

    long term() {
        return term;
    }

    /** Returns its part of a snapshot. */
    EventBody.NodeState state(Reply.Member member) {
        var slab = new EventBody.SlabCells(occupied.length, occupied.clone(), classes.clone());
        return new EventBody.NodeState(
                member.id(),
                member.raft(),
                member.edge(),
                member.kind(),
                member.zone(),
                electionMillis,
                isUp,
                version,
                role,
                term,
                leader,
                commit,
                applied,
                List.copyOf(misses),
                action,
                slab,
                stats);
    }
}
