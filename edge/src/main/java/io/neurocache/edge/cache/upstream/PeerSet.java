package io.neurocache.edge.cache.upstream;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.coherence.NameHashes;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.model.tls.PeerKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the nodes in the cluster, used to decide which node owns (fetches and stores) each
 * key. Within a zone, the owner is chosen by weighted rendezvous hashing, in which the node with
 * the highest score for the key wins. A membership change therefore moves only the keys of the
 * nodes that join or leave.
 *
 * @param self the ID of this node
 * @param others the other nodes that are in service, from which objects may be fetched
 * @param keys the fingerprints of the authentication keys of all nodes that may send requests,
 *     including drained nodes
 * @param clusterId the ID that all nodes in the cluster share, or 0 if it is unknown
 * @param drained the out-of-service nodes, which receive requests only for uploaded objects
 * @param empty the IDs of the nodes that have announced that they have not stored anything yet
 * @param place this node's zone and weight, as known to its peers. The weight is 0 while the node
 *     is out of service.
 * @param canServe tests whether the peer with a member ID responded to its latest health probe and
 *     had a lease. It is true for a peer that has not been probed yet. Unlike the other components,
 *     it reflects the current state, and it must be thread-safe.
 */
public record PeerSet(
        int self,
        List<Peer> others,
        Set<KeyFingerprint> keys,
        long clusterId,
        List<Peer> drained,
        Set<Integer> empty,
        Place place,
        IntPredicate canServe) {
    /** A set without peers. */
    public static final PeerSet ALONE =
            new PeerSet(1, List.of(), Set.of(), 0, List.of(), Set.of(), Place.DEFAULT, _ -> true);

    /**
     * The zone and relative capacity of a node.
     *
     * @param weight a non-negative value that determines the node's share of the keys in its zone
     */
    public record Place(String zone, long weight) {
        /** The zone and weight that are assumed when nothing is known about a node. */
        public static final Place DEFAULT = new Place("", 1);

        public Place {
            Check.argument(weight >= 0, "weight must not be negative");
        }
    }

    /**
     * Another node in the cluster.
     *
     * @param member the node's member ID
     */
    public record Peer(int member, PeerAddress address, Place place) {}

    public PeerSet {
        others = others.stream().filter(peer -> peer.member() != self).toList();
        keys = Set.copyOf(keys);
        drained = List.copyOf(drained);
        empty = Set.copyOf(empty);
    }

    /** Returns the other nodes, including the drained ones. */
    public List<Peer> all() {
        return Stream.concat(others.stream(), drained.stream()).toList();
    }

    /**
     * Returns the in-service peers that match the predicate, in descending order of their score for
     * the key.
     */
    List<Peer> ranked(String key, Predicate<Peer> wanted) {
        long name = NameHashes.key(Slice.ownerKey(key));
        List<Map.Entry<Double, Peer>> scored = new ArrayList<>();
        for (Peer peer : others) {
            if (wanted.test(peer)) {
                scored.add(Map.entry(score(name, peer.member(), peer.place()), peer));
            }
        }
        scored.sort(Map.Entry.comparingByKey(Comparator.reverseOrder()));
        List<Peer> ranked = new ArrayList<>(scored.size());
        scored.forEach(each -> ranked.add(each.getValue()));
        return ranked;
    }

    /**
     * Returns how many of the peers that match the predicate have a higher score for the key than
     * this node, regardless of zone.
     */
    public int rank(String key, Predicate<Peer> wanted) {
        long name = NameHashes.key(Slice.ownerKey(key));
        double own = score(name, self, place);
        return (int)
                others.stream()
                        .filter(wanted)
                        .filter(peer -> score(name, peer.member(), peer.place()) > own)
                        .count();
    }

    /** Returns whether an authentication key belongs to a node in the cluster. */
    boolean accepts(PeerKey key) {
        return keys.contains(key.fingerprint());
    }

    /**
     * Returns the peers in this zone that have a higher score for the key than this node, highest
     * first. The list is empty if this node is the owner.
     *
     * @param usable selects the peers to consider
     */
    public List<Peer> ahead(String key, Predicate<Peer> usable) {
        long name = NameHashes.key(Slice.ownerKey(key));
        double own = score(name, self, place);
        return ranked(
                key,
                peer ->
                        isNear(peer)
                                && score(name, peer.member(), peer.place()) > own
                                && usable.test(peer));
    }

    /**
     * Returns the weights of this node and of the in-service peers in its zone, keyed by member ID.
     */
    Map<Integer, Long> zoneWeights() {
        Map<Integer, Long> weights = new HashMap<>(Map.of(self, place.weight()));
        others.stream()
                .filter(this::isNear)
                .forEach(peer -> weights.put(peer.member(), peer.place().weight()));
        return weights;
    }

    /** Returns the IDs of the in-service peers in this zone that may hold objects. */
    Set<Integer> nearHolders() {
        return others.stream()
                .filter(peer -> isNear(peer) && !empty.contains(peer.member()))
                .map(Peer::member)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether a peer is in the same zone as this node. */
    public boolean isNear(Peer peer) {
        return peer.place().zone().equals(place.zone());
    }

    /**
     * Computes a node's score for a key using the logarithmic method (Schindelhauer and Schomaker,
     * "Weighted Distributed Hash Tables"). {@link StrictMath} ensures that all nodes compute the
     * same result.
     */
    private static double score(long name, int member, Place place) {
        long hash = Hashes.mix(name + member * 0x9e3779b97f4a7c15L);
        return place.weight() / -StrictMath.log(((hash >>> 12) + 0.5) * 0x1p-52);
    }
}
