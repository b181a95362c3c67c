package io.neurocache.neurod.monitoring.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.neurod.monitoring.events.journal.Event;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.StateProjection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Derives this node's view of the cluster's state from the event stream. The view provides the
 * snapshots from which clients such as the dashboard start.
 *
 * <p>This class is confined to the event bus thread, except for {@link #members} and {@link
 * #routes}.
 */
public final class ClusterProjection implements StateProjection {

    private final int self;
    private final String version;
    private final SortedMap<Integer, NodeView> views = new TreeMap<>();
    private final LongSupplier sinceMillis;
    volatile List<Reply.Member> members = List.of();
    volatile Routes routes = Routes.NONE;

    /**
     * Creates an empty projection.
     *
     * @param sinceMillis supplies the time of the oldest entry in the event archive
     */
    ClusterProjection(int self, String version, LongSupplier sinceMillis) {
        this.sinceMillis = sinceMillis;
        this.self = self;
        this.version = version;
        view(self).setUp(true, version);
    }

    private NodeView view(int node) {
        return views.computeIfAbsent(node, _ -> new NodeView());
    }

    public List<Integer> unreachable() {
        return members.stream()
                .map(Reply.Member::id)
                .filter(id -> id != self && Boolean.FALSE.equals(view(id).isUp))
                .toList();
    }

    public Map<Integer, ObjectNode> statsOfOthers() {
        Map<Integer, ObjectNode> stats = new TreeMap<>();
        for (Reply.Member member : members) {
            ObjectNode last = view(member.id()).stats;
            if (member.id() != self && last != null) {
                stats.put(member.id(), last);
            }
        }
        return stats;
    }

    @Override
    public void apply(Event event) {
        view(event.node()).apply(event.body());
        if (event.node() == self && event.body() instanceof EventBody.NodeUp up) {
            view(up.id()).setUp(true, up.version());
        } else if (event.node() == self && event.body() instanceof EventBody.NodeDown down) {
            view(down.id()).setUp(false, "");
        }
    }

    @Override
    public EventBody.Snapshot snapshot(long oldest, long newest) {
        List<Reply.Member> shown = new ArrayList<>(members);
        if (shown.stream().noneMatch(member -> member.id() == self)) {
            shown.addFirst(new Reply.Member(self, "", "", Reply.MemberKind.LEARNER, false));
        }

        NodeView own = view(self);
        return new EventBody.Snapshot(
                1,
                version,
                oldest,
                newest,
                sinceMillis.getAsLong(),
                own.leader,
                own.term,
                shown.stream().map(member -> view(member.id()).state(member)).toList(),
                routes.all().stream().map(ClusterProjection::origins).toList());
    }

    private static EventBody.RouteOrigins origins(Routes.Listed listed) {
        Route route = listed.route();
        List<String> origins = route.origins().stream().map(OriginAddress::toString).toList();
        return new EventBody.RouteOrigins(route.pattern().pattern(), listed.hosts(), origins);
    }

    /** The latest known state of one node. */
    private static final class NodeView {

        private final SortedSet<Integer> misses = new TreeSet<>();
        private EventBody.Commit commit = new EventBody.Commit(0, 0, 0, "unknown");
        private String version = "";
        private String action = "";
        private long term;
        private int leader;
        private long electionMillis;

        /**
         * Whether the local node receives messages from the node that this view describes, or null
         * if that is not known yet.
         */
        private @Nullable Boolean isUp;

        private @Nullable ObjectNode stats;
        private int[] occupied = {};
        private int[] classes = {};

        void setUp(boolean isReachable, String knownVersion) {
            isUp = isReachable;
            if (!knownVersion.isEmpty()) {
                version = knownVersion;
            }
        }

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
                    commit = progress;
                    term = progress.term();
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
                    commit.role(),
                    term,
                    leader,
                    commit.index(),
                    commit.applied(),
                    List.copyOf(misses),
                    action,
                    slab,
                    stats);
        }
    }
}
