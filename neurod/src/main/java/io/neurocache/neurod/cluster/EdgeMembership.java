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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the edges that are registered in the cluster's replicated state, and registers this node's
 * edge there so that peers can fetch from it. To register, the node sends an announcement that
 * contains the edge's address, key fingerprints, zone and cache size. The announcement is repeated
 * until the cluster has recorded it. A node that starts with an empty cache says so, and announces
 * itself again when it has stored something. Its peers can therefore tell whether it may hold
 * objects whose keys move to them.
 *
 * <p>{@link #updateEdges} and {@link #leaseGranted} are called on Raft's event loop. The other
 * methods are thread-safe.
 */
public final class EdgeMembership {
    private static final Logger LOG = LoggerFactory.getLogger(EdgeMembership.class);

    private final ClusterAccess cluster;
    private final int member;
    private final PeerSet.Place place;

    private final BooleanSupplier isEmpty;
    private final Consumer<PeerSet> peers;
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private volatile List<KnownEdge> edges = List.of();
    private volatile @Nullable Own own;
    private volatile boolean isShuttingDown;
    private volatile boolean hasStored;
    private volatile long clusterId;
    private volatile Set<Integer> unable = Set.of();
    private volatile PeerSet published = PeerSet.ALONE;

    /** The address and key fingerprints that this node announces. */
    private record Own(HostPort address, List<ByteString> keys) {}

    /**
     * Creates the membership tracker for this node's edge.
     *
     * @param member this node's ID
     * @param place this node's zone and its cache size in bytes
     * @param isEmpty tests whether this node's cache is empty, and must not block
     * @param peers receives the set of peers immediately and again after every change, and must not
     *     block
     */
    public EdgeMembership(
            ClusterAccess cluster,
            int member,
            PeerSet.Place place,
            BooleanSupplier isEmpty,
            Consumer<PeerSet> peers) {
        this.isEmpty = isEmpty;

        this.place = place;

        this.cluster = cluster;
        this.member = member;
        this.peers = peers;
        publishPeers();
    }

    /** Returns the IDs of all nodes that have an edge, including this node. */
    public SortedSet<Integer> members() {
        SortedSet<Integer> members = new TreeSet<>(List.of(member));
        edges.forEach(edge -> members.add(edge.member()));
        return members;
    }

    /** Returns the IDs of the nodes that are in service, grouped by zone and in ascending order. */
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

    /** Returns the number of nodes that are in service in this zone, which is always at least 1. */
    public int zoneSize() {
        return zones().getOrDefault(place.zone(), List.of(member)).size();
    }

    /**
     * Announces this node to the cluster without waiting for a reply.
     *
     * @param address the address at which peers can reach this node
     * @param keys the fingerprints of the keys with which this node authenticates to its peers
     */
    public void announce(HostPort address, Set<KeyFingerprint> keys) {
        List<ByteString> fingerprints =
                keys.stream()
                        .sorted(Comparator.comparing(KeyFingerprint::sha256))
                        .map(key -> ByteString.wrap(key.bytes()))
                        .toList();
        own = new Own(address, fingerprints);
        announce();
    }

    /**
     * Announces a new host for this node, keeping the same port. Does nothing before the first
     * announcement.
     */
    public void moveTo(String host) {
        Own old = own;
        if (old != null) {
            own = new Own(new HostPort(host, old.address.port()), old.keys);
            announce();
        }
    }

    /** Records which members cannot serve their peers, according to the latest health probes. */
    public void setUnableToServe(Set<Integer> members) {
        unable = Set.copyOf(members);
    }

    /** Returns the other members that have announced an HTTP address. */
    public PeerSet peers() {
        return published;
    }

    /** Returns whether any node in the cluster has announced a key with this fingerprint. */
    public boolean hasKey(KeyFingerprint key) {
        ByteString bytes = ByteString.wrap(key.bytes());
        return edges.stream().anyMatch(each -> each.identity().fingerprints().contains(bytes));
    }

    public boolean isDrained() {
        return edges.stream().anyMatch(each -> each.member() == member && each.isDrained());
    }

    /** Announces that this node is shutting down, so that peers stop sending requests to it. */
    public void announceShutdown() {
        isShuttingDown = true;
        announce();
    }

    void updateEdges(List<KnownEdge> known) {
        edges = known;
        publishPeers();
    }

    /**
     * Refreshes the cluster ID and sends any pending announcement. This is done whenever the leader
     * grants a lease, because at that point the cluster ID is known and the leader is reachable.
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
        if (!hasStored && !isEmpty.getAsBoolean()) {
            hasStored = true;
        }
        String address = self.address.toString();
        var identity =
                new EdgeIdentity(
                        member,
                        address,
                        self.keys,
                        isShuttingDown,
                        place.zone(),
                        place.weight(),
                        !hasStored);
        boolean isKnown = edges.stream().anyMatch(each -> each.identity().equals(identity));
        if (!isKnown && isAnnouncing.compareAndSet(false, true)) {
            cluster.sendToLeader(
                    id -> new EdgeRequest.Announce(id, identity),
                    reply -> {
                        isAnnouncing.set(false);
                        if (!(reply instanceof Reply.Written)) {
                            LOG.debug(
                                    "cannot announce this node to the cluster, retrying: {}",
                                    reply);
                        }
                    });
        }
    }

    private void publishPeers() {
        List<PeerSet.Peer> others = new ArrayList<>();
        List<PeerSet.Peer> drained = new ArrayList<>();
        Set<KeyFingerprint> keys = new HashSet<>();
        // Use the zone and cache size from the log even for this node, because all nodes must agree
        // on which node owns each key.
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
        PeerSet next =
                new PeerSet(
                        member,
                        others,
                        keys,
                        clusterId,
                        drained,
                        edges.stream()
                                .filter(each -> each.identity().isEmpty())
                                .map(KnownEdge::member)
                                .collect(Collectors.toSet()),
                        logged,
                        id -> !unable.contains(id));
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
                    "ignored node {} because its address {} is not valid: {}",
                    edge.member(),
                    edge.address(),
                    e.getMessage());
            return null;
        }
    }
}
