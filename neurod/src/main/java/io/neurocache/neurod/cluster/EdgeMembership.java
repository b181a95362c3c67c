package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the edges of the cluster, as Raft has applied them, and announces this one. An
 * announcement has this edge's address, key fingerprints and place, and is repeated until the
 * cluster has it.
 *
 * <p>{@link #updateEdges} and {@link #leaseGranted} are called on Raft's event loop; the rest is
 * safe from any thread.
 */
public final class EdgeMembership {
    private static final Logger LOG = LoggerFactory.getLogger(EdgeMembership.class);

    private final ClusterAccess cluster;
    private final int member;
    private final PeerSet.Place place;
    private final PeerSet.Shields shields;
    private final Consumer<PeerSet> peers;
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private volatile List<KnownEdge> edges = List.of();
    private volatile @Nullable Own own;
    private volatile boolean isShuttingDown;
    private volatile long clusterId;
    private volatile PeerSet published = PeerSet.ALONE;

    private record Own(HostPort address, List<ByteString> keys) {}

    /**
     * Creates the membership of one member's edge.
     *
     * @param place its zone, and the size of its cache in bytes
     * @param peers gets the other edges that are available, now and after every change; must not
     *     block
     */
    public EdgeMembership(
            ClusterAccess cluster,
            int member,
            PeerSet.Place place,
            PeerSet.Shields shields,
            Consumer<PeerSet> peers) {
        this.place = place;
        this.shields = shields;
        this.cluster = cluster;
        this.member = member;
        this.peers = peers;
        publishPeers();
    }

    /** Returns the ids of all nodes with an edge, this one included. */
    public SortedSet<Integer> members() {
        SortedSet<Integer> members = new TreeSet<>(List.of(member));
        edges.forEach(edge -> members.add(edge.member()));
        return members;
    }

    /** Returns the ids of the edges in service, in order, by their zones. */
    public SortedMap<String, List<Integer>> zones() {
        SortedMap<String, List<Integer>> zones = new TreeMap<>();
        for (KnownEdge each : edges) {
            if (each.isAvailable()) {
                zones.computeIfAbsent(each.identity().zone(), _ -> new ArrayList<>())
                        .add(each.member());
            }
        }
        return zones;
    }

    /** Returns how many edges of this zone are in service; at least 1. */
    public int zoneSize() {
        return zones().getOrDefault(place.zone(), List.of(member)).size();
    }

    public void announce(HostPort address, Set<KeyFingerprint> keys) {
        List<ByteString> fingerprints =
                keys.stream()
                        .sorted(Comparator.comparing(KeyFingerprint::sha256))
                        .map(key -> ByteString.wrap(key.bytes()))
                        .toList();
        own = new Own(address, fingerprints);
        announce();
    }

    /** Announces that peers reach this edge at another host. */
    public void moveTo(String host) {
        Own old = own;
        if (old != null) {
            own = new Own(new HostPort(host, old.address.port()), old.keys);
            announce();
        }
    }

    /** Returns the edges of the other members. */
    public PeerSet peers() {
        return published;
    }

    public boolean hasKey(KeyFingerprint key) {
        ByteString bytes = ByteString.wrap(key.bytes());
        return edges.stream().anyMatch(each -> each.identity().fingerprints().contains(bytes));
    }

    public boolean isDrained() {
        return edges.stream().anyMatch(each -> each.member() == member && each.isDrained());
    }

    /** Announces that this edge is shutting down, so that peers stop sending requests to it. */
    public void announceShutdown() {
        isShuttingDown = true;
        announce();
    }

    void updateEdges(List<KnownEdge> known) {
        edges = known;
        publishPeers();
    }

    /**
     * Called when the leader has replied, so that the ID of the cluster is known and a pending
     * announcement can be sent.
     */
    void leaseGranted() {
        long id = cluster.status().clusterId();
        if (id != clusterId) {
            clusterId = id;
            publishPeers();
        }
        announce();
    }

    private void announce() {
        Own self = own;
        if (self == null) {
            return;
        }
        String address = self.address.toString();
        var identity =
                new EdgeIdentity(
                        member, address, self.keys, isShuttingDown, place.zone(), place.weight());
        boolean isKnown = edges.stream().anyMatch(each -> each.identity().equals(identity));
        if (!isKnown && isAnnouncing.compareAndSet(false, true)) {
            cluster.sendToLeader(
                    id -> new EdgeRequest.Announce(id, identity),
                    reply -> {
                        isAnnouncing.set(false);
                        if (!(reply instanceof Reply.Written)) {
                            LOG.debug("cannot announce this edge, retrying: {}", reply);
                        }
                    });
        }
    }

    private void publishPeers() {
        List<PeerSet.Peer> others = new ArrayList<>();
        List<PeerSet.Peer> drained = new ArrayList<>();
        Set<KeyFingerprint> keys = new HashSet<>();
        // All edges must agree on the owners, so the log counts for this one, too.
        PeerSet.Place logged = place;
        for (KnownEdge each : edges) {
            PeerSet.Place its =
                    new PeerSet.Place(
                            each.identity().zone(),
                            each.isAvailable() ? each.identity().cacheBytes() : 0);
            logged = each.member() == member ? its : logged;
            PeerAddress address = each.member() == member ? null : address(each.identity());
            if (address != null) {
                keys.addAll(address.accepted());
                (each.isAvailable() ? others : drained)
                        .add(new PeerSet.Peer(each.member(), address, its));
            }
        }
        PeerSet next = new PeerSet(member, others, keys, clusterId, drained, logged, shields);
        published = next;
        peers.accept(next);
    }

    private static @Nullable PeerAddress address(EdgeIdentity edge) {
        try {
            HostPort where = HostPort.parse(edge.address());
            Set<KeyFingerprint> keys =
                    edge.fingerprints().stream()
                            .map(key -> KeyFingerprint.ofBytes(key.array()))
                            .collect(Collectors.toUnmodifiableSet());
            return new PeerAddress(where.host(), where.port(), keys);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "ignored edge {} because its address {} is not valid: {}",
                    edge.member(),
                    edge.address(),
                    e.getMessage());
            return null;
        }
    }
}
