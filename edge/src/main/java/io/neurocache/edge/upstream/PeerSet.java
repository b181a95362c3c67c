package io.neurocache.edge.upstream;

import io.neurocache.base.Hashes;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.coherence.NameHashes;
import io.neurocache.edge.tls.KeyFingerprint;
import io.neurocache.edge.tls.PeerKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The edges of the cluster. Selects the one that fetches an object from its origin for all of them
 * by rendezvous hashing: each edge has a weight for each key, and the highest wins. So a membership
 * change only affects the keys of edges that join or leave.
 *
 * @param self the id of this edge
 * @param others the edges that objects may be fetched from
 * @param keys those of all edges that may send requests, which includes drained ones
 * @param clusterId the ID that all edges of the cluster share; 0 if it is unknown
 * @param drained the edges that are out of service. They only get requests for uploads
 */
public record PeerSet(
        int self, List<Peer> others, Set<KeyFingerprint> keys, long clusterId, List<Peer> drained) {
    /** A set without peers. */
    public static final PeerSet ALONE = new PeerSet(1, List.of());

    /**
     * A peer.
     *
     * @param member its id in the cluster
     */
    public record Peer(int member, PeerAddress address) {}

    /** Creates a set of edges that are all in service, in a cluster whose ID is unknown. */
    public PeerSet(int self, List<Peer> others) {
        this(
                self,
                others,
                others.stream()
                        .flatMap(peer -> peer.address().accepted().stream())
                        .collect(Collectors.toSet()),
                0,
                List.of());
    }

    public PeerSet {
        others = others.stream().filter(peer -> peer.member() != self).toList();
        keys = Set.copyOf(keys);
        drained = List.copyOf(drained);
    }

    /** Returns the other edges, including the drained ones. */
    List<Peer> all() {
        return Stream.concat(others.stream(), drained.stream()).toList();
    }

    /** Returns the other edges in service, the one with the highest weight for a key first. */
    List<Peer> ranked(String key) {
        long name = NameHashes.key(key);
        return others.stream()
                .sorted(
                        Comparator.comparingLong((Peer peer) -> weight(name, peer.member()))
                                .reversed())
                .toList();
    }

    /** Returns whether a key identifies an edge of the cluster. */
    boolean accepts(PeerKey key) {
        return keys.contains(key.fingerprint());
    }

    /**
     * Returns the edges that should fetch an object rather than this one, highest weight first.
     * Empty if this edge should fetch it.
     *
     * @param usable selects the edges to consider
     */
    public List<Peer> ahead(String key, Predicate<Peer> usable) {
        long name = NameHashes.key(key);
        long own = weight(name, self);
        List<Peer> ahead = new ArrayList<>(2);
        for (Peer each : others) {
            if (isAhead(weight(name, each.member()), each.member(), own) && usable.test(each)) {
                ahead.add(each);
            }
        }
        ahead.sort(Comparator.comparingLong((Peer peer) -> weight(name, peer.member())).reversed());
        return ahead;
    }

    private boolean isAhead(long weight, int member, long own) {
        return weight > own || (weight == own && member < self);
    }

    /**
     * Computes the weight of a member for a key with the finalizer of SplitMix64, in which every
     * input bit affects every output bit with a probability of one half.
     */
    private static long weight(long name, int member) {
        return Hashes.mix(name + member * 0x9e3779b97f4a7c15L);
    }
}
