package io.neurocache.edge.testing;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.PeerSet.Place;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Sets of peers for tests. */
public final class PeerSets {
    private PeerSets() {}

    /** Creates a set of nodes that are all in service, without a cluster ID. */
    public static PeerSet of(int self, List<Peer> edges) {
        return new PeerSet(
                self,
                edges,
                edges.stream()
                        .flatMap(peer -> peer.address().accepted().stream())
                        .collect(Collectors.toSet()),
                0,
                List.of(),
                Set.of(),
                edges.stream()
                        .filter(peer -> peer.member() == self)
                        .map(Peer::place)
                        .findAny()
                        .orElse(Place.DEFAULT),
                _ -> true);
    }
}
