package io.neurocache.edge.cache.upstream;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.model.coherence.NameHashes;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.model.tls.PeerKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The edges of the cluster. In each zone, a key has an owner by weighted rendezvous hashing: each
 * edge has a score for each key, and the highest wins. So a membership change only affects the keys
 * of edges that join or leave.
 *
 * @param self the id of this edge
 * @param others the edges that objects may be fetched from
 * @param keys those of all edges that may send requests, which includes drained ones
 * @param clusterId the ID that all edges of the cluster share; 0 if it is unknown
 * @param drained the edges that are out of service. They only get requests for uploads
 * @param place that of this edge, as the others know it; its weight is 0 while it is out of service
 */
public record PeerSet(
        int self,
        List<Peer> others,
        Set<KeyFingerprint> keys,
        long clusterId,
        List<Peer> drained,
        Place place,
        Shields shields) {
    /** A set without peers. */
    public static final PeerSet ALONE =
            new PeerSet(1, List.of(), Set.of(), 0, List.of(), Place.DEFAULT, Shields.NONE);

    /**
     * Where an edge is, and how much it stores.
     *
     * @param weight its share of the keys of its zone is in proportion to this
     */
    public record Place(String zone, long weight) {
        /** That of all edges if nothing else is known. */
        public static final Place DEFAULT = new Place("", 1);

        public Place {
            Check.argument(weight >= 0, "weight must not be negative");
        }
    }

    /** Selects the zone that asks an origin for all others. Called for each miss, on any thread. */
    public interface Shields {
        /** Each zone asks the origins itself. */
        Shields NONE = _ -> null;

        /** Returns the shield zone of a route that has origins; null if it has none. */
        @Nullable String zoneOf(Route route);
    }

    /**
     * A peer.
     *
     * @param member its id in the cluster
     */
    public record Peer(int member, PeerAddress address, Place place) {}

    public PeerSet {
        others = others.stream().filter(peer -> peer.member() != self).toList();
        keys = Set.copyOf(keys);
        drained = List.copyOf(drained);
    }

    /** Returns the other edges, including the drained ones. */
    public List<Peer> all() {
        return Stream.concat(others.stream(), drained.stream()).toList();
    }

    /**
     * Returns some of the other edges in service, the one with the highest score for a key first.
     */
    List<Peer> ranked(String key, Predicate<Peer> wanted) {
        long name = NameHashes.key(key);
        return others.stream()
                .filter(wanted)
                .map(peer -> Map.entry(score(name, peer.member(), peer.place()), peer))
                .sorted(Map.Entry.comparingByKey(Comparator.reverseOrder()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns how many of the selected edges, in any zone, rank above this one for a key. */
    public int rank(String key, Predicate<Peer> wanted) {
        long name = NameHashes.key(key);
        double own = score(name, self, place);
        return (int)
                others.stream()
                        .filter(wanted)
                        .filter(peer -> score(name, peer.member(), peer.place()) > own)
                        .count();
    }

    /** Returns whether a key identifies an edge of the cluster. */
    boolean accepts(PeerKey key) {
        return keys.contains(key.fingerprint());
    }

    /**
     * Returns the edges of this zone that own a key rather than this one, highest score first.
     * Empty if this edge is the owner.
     *
     * @param usable selects the edges to consider
     */
    public List<Peer> ahead(String key, Predicate<Peer> usable) {
        long name = NameHashes.key(key);
        double own = score(name, self, place);
        return ranked(
                key,
                peer ->
                        isNear(peer)
                                && score(name, peer.member(), peer.place()) > own
                                && usable.test(peer));
    }

    /** Returns the weights of the members of this zone that are in service. */
    Map<Integer, Long> zoneWeights() {
        Map<Integer, Long> weights = new HashMap<>(Map.of(self, place.weight()));
        others.stream()
                .filter(this::isNear)
                .forEach(peer -> weights.put(peer.member(), peer.place().weight()));
        return weights;
    }

    /** Returns whether a peer is in the zone of this edge. */
    boolean isNear(Peer peer) {
        return peer.place().zone().equals(place.zone());
    }

    /**
     * Computes the score of a member for a key by the logarithmic method (Schindelhauer and
     * Schomaker, Weighted Distributed Hash Tables). StrictMath has the same result on all nodes.
     */
    private static double score(long name, int member, Place place) {
        long hash = Hashes.mix(name + member * 0x9e3779b97f4a7c15L);
        return place.weight() / -StrictMath.log(((hash >>> 12) + 0.5) * 0x1p-52);
    }
}
