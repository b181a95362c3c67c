package io.neurocache.edge.cache.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.testing.PeerSets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerSetTest {
    private static final int KEYS = 10_000;

    private static List<Peer> edges(int... members) {
        Set<KeyFingerprint> keys = Set.of(KeyFingerprint.ofBytes(new byte[32]));
        List<Peer> edges = new ArrayList<>();
        for (int member : members) {
            edges.add(
                    new Peer(
                            member,
                            new PeerAddress("127.0.0.1", 8000 + member, keys),
                            PeerSet.Place.DEFAULT));
        }
        return edges;
    }

    /** Returns the node that fetches a key: the only one without another node ahead of it. */
    private static int fetcher(String key, int... members) {
        List<Integer> first = new ArrayList<>();
        for (int member : members) {
            if (PeerSets.of(member, edges(members)).ahead(key, _ -> true).isEmpty()) {
                first.add(member);
            }
        }
        assertEquals(1, first.size(), key);
        return first.getFirst();
    }

    @Test
    @Tag("long")
    void allEdgesAgreeAndTheLoadIsBalanced() {
        int[] shares = new int[4];
        for (int i = 0; i < KEYS; i++) {
            shares[fetcher("img/" + i + ".png", 1, 2, 3)]++;
        }
        for (int member = 1; member <= 3; member++) {
            int share = shares[member];
            assertTrue(share > KEYS * 0.31 && share < KEYS * 0.36, "a third, not " + share);
        }
    }

    @Test
    void aMembershipChangeOnlyMovesKeysOfTheAffectedEdge() {
        for (int i = 0; i < KEYS / 10; i++) {
            int with = fetcher("k" + i, 1, 2, 3, 4);
            int without = fetcher("k" + i, 1, 2, 3);
            assertTrue(with == 4 || with == without, "k" + i);
        }
    }

    @Test
    void assignsOwnersPerZoneByWeight() {
        List<Peer> edges = new ArrayList<>();
        for (Peer each : edges(1, 2, 3, 4)) {
            int member = each.member();
            edges.add(
                    new Peer(
                            member,
                            each.address(),
                            new PeerSet.Place(member < 4 ? "fra" : "syd", member == 3 ? 8 : 1)));
        }
        int[] percent = {10, 10, 80, 100};

        for (int member = 1; member <= 4; member++) {
            PeerSet view = PeerSets.of(member, edges);
            long owned =
                    IntStream.range(0, KEYS)
                            .filter(i -> view.ahead("k" + i, _ -> true).isEmpty())
                            .count();
            assertEquals(percent[member - 1], 100.0 * owned / KEYS, 1.5);
        }
    }

    @Test
    void skipsUnusablePeers() {
        List<Peer> edges = edges(1, 2, 3);
        PeerSet last = PeerSets.of(1, edges);
        String key = "a";
        for (int i = 0; last.ahead(key, _ -> true).size() < 2; i++) {
            key = "a" + i;
        }
        List<Peer> ahead = last.ahead(key, _ -> true);
        assertEquals(ahead.getFirst().member(), fetcher(key, 1, 2, 3));
        Peer first = ahead.getFirst();
        assertEquals(ahead.subList(1, 2), last.ahead(key, peer -> peer.member() != first.member()));
        assertEquals(List.of(), last.ahead(key, _ -> false));
    }

    @Test
    void anEdgeIsNotItsOwnPeer() {
        PeerSet ring = PeerSets.of(2, edges(1, 2));
        assertEquals(2, ring.self());
        assertEquals(edges(1), ring.others());
    }
}
