package io.neurocache.neurod.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.Routes;
import io.neurocache.neurod.events.journal.Event;
import io.neurocache.neurod.events.journal.EventBody;
import io.neurocache.neurod.events.journal.StateProjection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of the cluster, built from events, as this node sees it.
 *
 * <p>Confined to the event bus thread, except for {@link #members}, {@link #routes} and {@link
 * #annotations}.
 */
public final class ClusterProjection implements StateProjection {

    private final int self;
    private final String version;
    private final SortedMap<Integer, NodeView> views = new TreeMap<>();
    private final Annotations annotations = new Annotations();
    private volatile List<Reply.Member> members = List.of();
    private volatile Routes routes = Routes.NONE;

    ClusterProjection(int self, String version) {
        this.self = self;
        this.version = version;
        view(self).setUp(true, version);
    }

    void members(List<Reply.Member> known) {
        members = List.copyOf(known);
    }

    List<Reply.Member> members() {
        return members;
    }

    public void routes(Routes newRoutes) {
        routes = newRoutes;
    }

    /** Returns the state of a node. */
    NodeView view(int node) {
        return views.computeIfAbsent(node, _ -> new NodeView());
    }

    /** Returns the notes of operators. */
    public Annotations annotations() {
        return annotations;
    }

    /** Returns the members that this node cannot reach. */
    public List<Integer> unreachable() {
        return members.stream()
                .map(Reply.Member::id)
                .filter(id -> id != self && Boolean.FALSE.equals(view(id).isUp()))
                .toList();
    }

    /** Returns the last metrics of the other members. */
    public Map<Integer, ObjectNode> statsOfOthers() {
        Map<Integer, ObjectNode> stats = new TreeMap<>();
        for (Reply.Member member : members) {
            ObjectNode last = view(member.id()).stats();
            if (member.id() != self && last != null) {
                stats.put(member.id(), last);
            }
        }
        return stats;
    }

    @Override
    public void apply(Event event) {
        update(event);
        if (event.node() == self && event.body() instanceof EventBody.NodeUp up) {
            view(up.id()).setUp(true, up.version());
        } else if (event.node() == self && event.body() instanceof EventBody.NodeDown down) {
            view(down.id()).setUp(false, "");
        }
    }

    @Override
    public void restore(Event event) {
        update(event);
        if (event.body() instanceof EventBody.Snapshot snapshot) {
            snapshot.nodes().forEach(node -> view(node.id()).restore(node));
        }
    }

    private void update(Event event) {
        NodeView view = view(event.node());
        view.advanceTo(event.source());
        view.apply(event.body());
        if (event.body() instanceof EventBody.Annotation(String text)) {
            annotations.add(event.millis(), event.node(), text);
        }
    }

    @Override
    public EventBody.Snapshot snapshot(long oldest, long newest) {
        List<Reply.Member> known = members;
        List<Reply.Member> shown = new ArrayList<>(known);
        if (known.stream().noneMatch(member -> member.id() == self)) {
            shown.addFirst(unknownMember(self));
        }
        if (known.isEmpty()) {
            // Raft has not reported the members yet. A journal file may start with this snapshot,
            // so it must contain each node's last event id, or the next start could not resume.
            views.keySet().stream()
                    .filter(id -> id > 0 && id != self)
                    .forEach(id -> shown.add(unknownMember(id)));
        }
        NodeView own = view(self);
        return new EventBody.Snapshot(
                1,
                version,
                oldest,
                newest,
                own.leader(),
                own.term(),
                shown.stream().map(member -> view(member.id()).state(member)).toList(),
                routes.all().stream().map(ClusterProjection::origins).toList());
    }

    private static Reply.Member unknownMember(int id) {
        return new Reply.Member(id, "", "", Reply.MemberKind.LEARNER, false);
    }

    private static EventBody.RouteOrigins origins(Routes.Listed listed) {
        Route route = listed.route();
        List<String> origins = route.origins().stream().map(OriginAddress::toString).toList();
        return new EventBody.RouteOrigins(route.pattern().pattern(), listed.hosts(), origins);
    }
}
