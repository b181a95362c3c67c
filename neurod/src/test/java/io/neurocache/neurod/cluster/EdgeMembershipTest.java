package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class EdgeMembershipTest {
    private static final HostPort ADDRESS = HostPort.parse("127.0.0.1:8081");
    private static final KeyFingerprint KEY = KeyFingerprint.ofBytes(new byte[32]);

    private final List<EdgeIdentity> announced = new ArrayList<>();
    private final List<Consumer<Reply>> callbacks = new ArrayList<>();
    private final List<PeerSet> peerSets = new ArrayList<>();
    private final EdgeMembership edgeMembership =
            new EdgeMembership(new Leader(), 2, PeerSet.Place.DEFAULT, () -> false, peerSets::add);

    private final class Leader extends FakeClusterAccess {
        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            announced.add(((EdgeRequest.Announce) request.apply(1)).identity());
            callbacks.add(callback);
        }
    }

    private static KnownEdge known(int member, String address, boolean isDraining) {
        return new KnownEdge(edge(member, address, isDraining), false);
    }

    private static EdgeIdentity edge(int member, String address, boolean isDraining) {
        return new EdgeIdentity(
                member, address, List.of(ByteString.wrap(new byte[32])), isDraining, "", 1, false);
    }

    private void reply(Reply reply) {
        callbacks.removeFirst().accept(reply);
    }

    @Test
    void announcesItselfUntilTheClusterKnowsIt() {
        edgeMembership.leaseGranted();
        assertEquals(List.of(), announced, "its address is not known yet");
        edgeMembership.announce(ADDRESS, Set.of(KEY));
        edgeMembership.leaseGranted();
        edgeMembership.leaseGranted();
        assertEquals(List.of(edge(2, "127.0.0.1:8081", false)), announced, "one request at a time");
        reply(new Reply.Failed(ErrorCode.NO_LEADER, "no leader"));
        edgeMembership.leaseGranted();
        assertEquals(2, announced.size());
        reply(new Reply.Written(7));
        edgeMembership.updateEdges(List.of(new KnownEdge(announced.getFirst(), false)));
        edgeMembership.leaseGranted();
        assertEquals(2, announced.size(), "the cluster knows it");
    }

    @Test
    void announcesItselfAgainAfterAKeyChangeAndOnShutdown() {
        edgeMembership.announce(ADDRESS, Set.of(KEY));
        reply(new Reply.Written(7));
        edgeMembership.updateEdges(List.of(new KnownEdge(announced.getLast(), false)));
        byte[] other = new byte[32];
        other[0] = 1;
        edgeMembership.announce(ADDRESS, Set.of(KeyFingerprint.ofBytes(other)));
        assertEquals(1, announced.getLast().fingerprints().getFirst().array()[0]);
        reply(new Reply.Written(8));
        edgeMembership.updateEdges(List.of(new KnownEdge(announced.getLast(), false)));
        edgeMembership.announceShutdown();
        assertTrue(announced.getLast().isDraining());
        reply(new Reply.Written(9));
        edgeMembership.announce(ADDRESS, Set.of(KEY));
        assertTrue(announced.getLast().isDraining(), "a new certificate does not end draining");
    }

    private static KnownEdge placed(int member, String zone, boolean isDrained) {
        List<ByteString> keys = List.of(ByteString.wrap(new byte[32]));
        return new KnownEdge(
                new EdgeIdentity(member, "h:" + member, keys, false, zone, 100L * member, false),
                isDrained);
    }

    @Test
    void announcesLocationsAndUsesTheCommittedOnes() {
        var membership =
                new EdgeMembership(
                        new Leader(), 2, new PeerSet.Place("syd", 999), () -> false, peerSets::add);
        membership.announce(ADDRESS, Set.of(KEY));
        assertEquals("syd", announced.getLast().zone());
        assertEquals(999, announced.getLast().cacheBytes());

        membership.updateEdges(
                List.of(
                        placed(1, "fra", false),
                        placed(2, "syd", false),
                        placed(3, "syd", false),
                        placed(4, "sin", true)));
        assertEquals(new PeerSet.Place("syd", 200), peerSets.getLast().place());
        assertEquals(
                List.of(new PeerSet.Place("fra", 100), new PeerSet.Place("syd", 300)),
                peerSets.getLast().others().stream().map(PeerSet.Peer::place).toList());
        assertEquals(Map.of("fra", List.of(1), "syd", List.of(2, 3)), membership.zones());
        assertEquals(2, membership.zoneSize());

        membership.updateEdges(List.of(placed(2, "syd", true)));
        assertEquals(0, peerSets.getLast().place().weight(), "a drained edge owns no keys");
    }

    @Test
    void isDrainedOnlyIfThisEdgeIsDrained() {
        edgeMembership.updateEdges(List.of(new KnownEdge(edge(1, "127.0.0.1:8080", false), true)));
        assertFalse(edgeMembership.isDrained());
        edgeMembership.updateEdges(List.of(new KnownEdge(edge(2, "127.0.0.1:8081", false), true)));
        assertTrue(edgeMembership.isDrained());
    }

    @Test
    void peersAreTheOtherEdgesThatAreNotDraining() {
        assertTrue(peerSets.getLast().others().isEmpty());
        edgeMembership.updateEdges(
                List.of(
                        known(1, "127.0.0.1:8080", false),
                        known(2, "127.0.0.1:8081", false),
                        known(3, "127.0.0.1:8082", true),
                        known(4, "nowhere", false),
                        known(5, "[::1]:8084", false),
                        new KnownEdge(edge(6, "127.0.0.1:8085", false), true)));
        List<PeerSet.Peer> others = peerSets.getLast().others();
        assertEquals(List.of(1, 5), others.stream().map(PeerSet.Peer::member).toList());
        assertEquals("127.0.0.1:8080", others.getFirst().address().hostAndPort());
        assertEquals(Set.of(KEY), others.getFirst().address().accepted());
    }
}
