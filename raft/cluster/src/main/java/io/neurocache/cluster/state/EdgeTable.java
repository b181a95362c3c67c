package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.ErrorCode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Addresses and public keys of the members' edges, and the nodes that may hold leases. Part of
 * every snapshot.
 *
 * <p>A removed member's entry is dropped. As a server may announce its edge before it is a member,
 * there can be more edges than members. Above a limit, the oldest is dropped, drained first.
 */
public final class EdgeTable {
    private static final int MAX_EDGES = 2 * Configuration.MAX_MEMBERS;

    /** The latest announcement of each member. */
    private final Map<Integer, Announcement> edges = new TreeMap<>();

    /** By member. One that was removed stays until its time is over, as it may still serve. */
    private final Map<Integer, LeaseHolder> holders = new TreeMap<>();

    private long version;

    /** A member's announcement and its log index. */
    record Announcement(long index, KnownEdge edge) {}

    EdgeTable() {}

    /** Stores an announcement; a drained edge stays drained. */
    void put(long index, EdgeIdentity edge) {
        Announcement before = edges.get(edge.member());
        put(index, new KnownEdge(edge, before != null && before.edge().isDrained()));
    }

    /** Drains an edge or puts it back into service; returns false if it is unknown. */
    boolean drain(long index, int member, boolean isDrained) {
        Announcement before = edges.get(member);
        if (before == null) {
            return false;
        }
        put(index, new KnownEdge(before.edge().identity(), isDrained));
        return true;
    }

    void put(long index, KnownEdge edge) {
        version++;
        edges.put(edge.member(), new Announcement(index, edge));
        if (edges.size() > MAX_EDGES) {
            Comparator<Announcement> order = Comparator.comparing(each -> !each.edge.isDrained());
            var first = Collections.min(list(), order.thenComparingLong(Announcement::index));
            edges.remove(first.edge.member());
        }
    }

    /** Drops the edges of members that have left, except drained ones that may join again. */
    void removeDeparted(Configuration before, Configuration now) {
        version++;
        for (KnownEdge edge : known()) {
            int id = edge.member();
            boolean mayReturn = id <= now.joins().lastId() && !now.joins().contains(id);
            if (!now.contains(id) && (edge.isDrained() ? !mayReturn : before.contains(id))) {
                edges.remove(id);
            }
        }
        if (now.all().isEmpty()) {
            // The data becomes that of a new cluster.
            holders.clear();
        }
    }

    /** Replaces or removes a holder, if it is the one that the request expects. */
    Reply register(long index, LeaseRequest.Register request) {
        int member = request.member();
        LeaseHolder before = holders.get(member);
        if (before == null
                ? request.holder() != 0 && !request.isRemoval()
                : before.index() != request.holder()) {
            return new Reply.Failed(ErrorCode.NOT_FOUND, "the holder has been replaced");
        } else if (request.isRemoval()) {
            holders.remove(member);
        } else if (before == null && holders.size() >= MAX_EDGES) {
            return new Reply.Failed(ErrorCode.OVERLOADED, "too many nodes hold leases");
        } else {
            put(new LeaseHolder(index, member, request.leaseMillis(), request.staleMillis()));
        }
        return new Reply.Written(index);
    }

    /** Removes a holder. Rejects an id that the cluster does not know. */
    Reply fence(long index, int member, Configuration members) {
        return holders.remove(member) != null
                        || edges.containsKey(member)
                        || members.contains(member)
                ? new Reply.Written(index)
                : new Reply.Failed(
                        ErrorCode.NOT_FOUND,
                        "n" + member + " is no member, and no purge waits for it");
    }

    void put(LeaseHolder holder) {
        holders.put(holder.member(), holder);
    }

    public @Nullable LeaseHolder holder(int member) {
        return holders.get(member);
    }

    /** Returns a copy of all holders, ordered by member id. */
    public List<LeaseHolder> holders() {
        return List.copyOf(holders.values());
    }

    /** Returns a number that changes whenever the announcements may have changed. */
    public long version() {
        return version;
    }

    /** Returns the announced edges, ordered by member id. */
    public List<KnownEdge> known() {
        return edges.values().stream().map(Announcement::edge).toList();
    }

    /** Returns a copy of all announcements, ordered by member id. */
    List<Announcement> list() {
        return List.copyOf(edges.values());
    }
}
