package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Limit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of nodes.yaml: the nodes of the cluster and the limits of their edges.
 *
 * @param list the nodes, at least one, with unique ids and addresses
 * @param limits the configured limits, each in its own unit
 */
public record Nodes(List<Member> list, Map<Limit, Long> limits, Timing timing) {
    /** No file, or one that cannot be read. */
    static final Nodes NONE = new Nodes(List.of(), Map.of(), Timing.DEFAULT);

    /**
     * A node.
     *
     * @param id 1 to {@link #MAX_ID}
     * @param edge the address of its HTTP edge; null in the short form, where {@code --edge-listen}
     *     sets it
     * @param role its role when the cluster is bootstrapped
     * @param zone empty if the file names none
     */
    public record Member(int id, HostPort raft, @Nullable HostPort edge, Role role, String zone) {}

    /**
     * A node's role when the cluster is bootstrapped. Later changes go through the cluster itself.
     */
    public enum Role {
        VOTER,
        /** An edge that replicates the log but does not vote. */
        LEARNER,
        /** Not an initial member; waits until it is added to the cluster. */
        JOINS
    }

    public static final int MAX_ID = 65_535;

    public Nodes {
        list = List.copyOf(list);
        limits = Map.copyOf(limits);
    }

    public @Nullable Member find(int id) {
        return list.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    static int parseId(String text) {
        int id = text.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(text) : 0;
        Check.argument(id >= 1 && id <= MAX_ID, "must be a whole number from 1 to " + MAX_ID);
        return id;
    }
}
