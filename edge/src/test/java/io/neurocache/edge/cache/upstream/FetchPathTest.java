package io.neurocache.edge.cache.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.PeerSet.Place;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.client.pool.RecordingListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Zones;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.model.tls.PeerKey;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.SharedCatalog;
import io.neurocache.edge.testing.Unobserved;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes 1 to 4 are in syd, 5 to 7 in fra and 8 in iad. The weights rank lower IDs first. */
class FetchPathTest {
    private static final List<String> ZONES =
            List.of("syd", "syd", "syd", "syd", "fra", "fra", "fra", "iad");
    private static final List<OriginAddress> ORIGINS =
            List.of(OriginAddress.parse("http://localhost:1"));

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final Set<Integer> failed = new HashSet<>();
    private final Set<Integer> empty = new HashSet<>();
    private final FakeCluster cluster = new FakeCluster((_, _) -> 0);
    private final UpstreamSelector selector = selector();
    private boolean waitsForPeer;
    private String shieldZone = Zones.OFF;

    private UpstreamSelector selector() {
        time.freezeTime();

        var environment = new LoopEnvironment(time.eventLoop(), Instant.EPOCH, new Random(0));
        EdgeContext context =
                new EdgeContext(
                        environment,
                        new SteadyClock(environment, List.of()),
                        Limits.DEFAULTS,
                        cluster,
                        new SharedCatalog().of(1, cluster),
                        new EdgeCounters(),
                        Unobserved.CACHE);
        return new UpstreamSelector(context, new Unconnected(), new Unconnected());
    }

    private void join(int self, String shield, int members) {
        Set<KeyFingerprint> keys = Set.of(KeyFingerprint.ofBytes(new byte[32]));
        List<Peer> edges = new ArrayList<>();
        for (int id = 1; id <= members; id++) {
            edges.add(
                    new Peer(
                            id,
                            new PeerAddress("localhost", id, keys),
                            new Place(ZONES.get(id - 1), 1L << (8 * (8 - id)))));
        }
        selector.replacePeers(
                new PeerSet(
                        self,
                        edges,
                        keys,
                        1,
                        List.of(),
                        empty,
                        edges.get(self - 1).place(),
                        _ -> true));
        shieldZone = shield;
    }

    private void settle(int self, String shield) {
        join(self, shield, ZONES.size());
        time.advanceTimeBy(1, TimeUnit.HOURS);
    }

    private FetchPath path(Hop first) {
        Rule rule = Rules.of(Glob.of("**"), ORIGINS).with(RouteKey.SHIELD, shieldZone);
        Route route = new Routes(List.of(rule)).all().getFirst().route();
        RequestHead head = new RequestHead("GET", "http", "a", "/p", Fields.EMPTY);
        return selector.path(
                new ClientRequest(head, "http://a/p", "/p", route, Visitor.none("http")),
                first,
                null);
    }

    private String steps(Hop first) {
        return path(first).steps().stream()
                .map(step -> step.hop() + " " + step.peer().member())
                .collect(Collectors.joining(", "));
    }

    @Test
    void requestContinuesWithTheRemainingHops() {
        settle(4, "fra");

        assertEquals("OWNER 1, OWNER 2, SHIELD 5, SHIELD 6", steps(Hop.OWNER));
        assertEquals("SHIELD 5, SHIELD 6", steps(Hop.SHIELD));
        assertEquals("", steps(Hop.PREVIOUS_OWNER));
    }

    @Test
    void withoutAShieldAMissStaysInItsZone() {
        settle(2, Zones.OFF);
        assertEquals("OWNER 1", steps(Hop.OWNER));
    }

    @Test
    void aMissInTheShieldZoneStaysThere() {
        settle(6, "fra");

        assertEquals("OWNER 5", steps(Hop.OWNER));
    }

    @Test
    void failsOverToTheNextEdge() {
        settle(2, "fra");
        failed.addAll(List.of(1, 5));
        assertEquals("SHIELD 6, SHIELD 7", steps(Hop.OWNER));

        failed.addAll(List.of(6, 7));
        assertEquals("", steps(Hop.OWNER));
    }

    @Test
    void triesPreviousOwnersForAnHourAfterAZoneChange() {
        join(1, "fra", 2);
        time.advanceTimeBy(1, TimeUnit.HOURS);
        join(1, "fra", 5);
        time.advanceTimeBy(59, TimeUnit.MINUTES);
        assertEquals("PREVIOUS_OWNER 2, PREVIOUS_OWNER 3, SHIELD 5", steps(Hop.OWNER));

        join(1, "iad", 8);
        time.advanceTimeBy(1, TimeUnit.MINUTES);
        assertEquals("SHIELD 8", steps(Hop.OWNER));
    }

    @Test
    void triesPreviousOwnersAgainAfterASuccessOrAnotherZoneChange() {
        join(1, "syd", 2);
        findNothingAtPreviousOwners();
        selector.handover.record(true);
        assertEquals("PREVIOUS_OWNER 2", steps(Hop.OWNER));

        findNothingAtPreviousOwners();
        join(1, "syd", 3);
        assertEquals("PREVIOUS_OWNER 2, PREVIOUS_OWNER 3", steps(Hop.OWNER));
    }

    @Test
    void skipsEdgesThatWereEmptyWhenTheZoneChanged() {
        empty.addAll(List.of(2, 3, 4));
        join(1, "syd", 3);
        empty.remove(3);
        join(1, "syd", 3);
        assertEquals("", steps(Hop.OWNER));

        join(1, "syd", 4);
        assertEquals("PREVIOUS_OWNER 3", steps(Hop.OWNER));
    }

    @Test
    void aRestartedEdgeTriesTheEdgesThatHaveStoredSomethingSinceTheZoneChanged() {
        cluster.loseLease(0);
        empty.add(2);
        join(1, "syd", 2);
        empty.clear();
        join(1, "syd", 2);
        assertEquals("PREVIOUS_OWNER 2", steps(Hop.OWNER));
    }

    private void findNothingAtPreviousOwners() {
        for (int i = 0; i < 512; i++) {
            selector.handover.record(false);
        }
        assertEquals("", steps(Hop.OWNER));
    }

    @Test
    void peerJoinsOnlyFillsThatArePastItsHop() {
        settle(2, "fra");
        FetchPath path = path(Hop.OWNER);
        assertFalse(path.hasReached(Hop.SHIELD));

        path.asking(Hop.SHIELD);
        assertTrue(path.hasReached(Hop.SHIELD));
        assertFalse(path.hasReached(Hop.PREVIOUS_OWNER));
    }

    @Test
    void fillFromAPreviousOwnerMayStillWaitForTheShield() {
        join(1, "fra", 8);
        FetchPath path = path(Hop.OWNER);

        path.asking(Hop.PREVIOUS_OWNER);

        assertFalse(path.hasReached(Hop.PREVIOUS_OWNER));
    }

    @ParameterizedTest
    @CsvSource({"30, false", "120, true"})
    void peerControlsTheTimeoutOnLongTimeoutRoutes(int seconds, boolean expected) {
        settle(2, "fra");
        Rule rule =
                Rules.of(Glob.of("**"), ORIGINS)
                        .with(RouteKey.RESPONSE_TIMEOUT, Duration.ofSeconds(seconds));
        OriginGroup origins = new Routes(List.of(rule)).all().getFirst().route().originGroup();
        RequestHead head = new RequestHead("GET", "http", "a", "/p", Fields.EMPTY);

        selector.fetch(
                time.eventLoop(),
                new FetchRequest(
                        "http://a/p",
                        null,
                        path(Hop.OWNER),
                        head,
                        head,
                        origins,
                        new Caller(Caller.EDGE, null),
                        /* isProbe= */ false,
                        /* copy= */ null),
                new RecordingListener());
        time.runPendingTasks();

        assertEquals(expected, waitsForPeer);
    }

    @Test
    void thePeerHeaderIsParsedOnlyWhenTheRequestArrives() {
        var key = new PeerKey("a2V5");
        var address = new PeerAddress("localhost", 2, Set.of(key.fingerprint()));
        selector.replacePeers(PeerSets.of(1, List.of(new Peer(2, address, Place.DEFAULT))));
        String name = PeerRequestInfo.NAME;
        Fields sent = Fields.of(name, "page", name, "member=2, ordered=0, origins=1, key=:a2V5:");

        Fields received =
                selector.received(new RequestHead("GET", "https", "a", "/p", sent)).fields();

        assertThat(StructuredDictionary.of(received.toBuilder().add("A", "b").build(), name))
                .isSameAs(StructuredDictionary.of(received, name))
                .isEqualTo(StructuredDictionary.of(sent, name));
        assertThat(StructuredDictionary.of(received.toBuilder().add(name, "shield").build(), name))
                .containsKeys("page", "shield");
    }

    private final class Unconnected implements PeerClient, OriginClient {
        @Override
        public boolean isBackingOff(PeerAddress peer) {
            return failed.contains(peer.port());
        }

        @Override
        public OriginCall fetch(
                EventLoop loop,
                PeerAddress peer,
                RequestHead request,
                Object client,
                OriginListener listener) {
            return new OriginCall() {
                @Override
                public void waitForClient() {
                    waitsForPeer = true;
                }

                @Override
                public void pause() {}

                @Override
                public void resume() {}

                @Override
                public void cancel() {}

                @Override
                public String upstream() {
                    return peer.hostAndPort();
                }
            };
        }

        @Override
        public OriginCall send(
                EventLoop loop,
                OriginGroup group,
                RequestHead head,
                long bodyLength,
                Caller caller,
                OriginListener listener) {
            throw new AssertionError("selecting a path sends nothing");
        }

        @Override
        public List<PeerAddress> order(Collection<PeerAddress> peers) {
            return List.copyOf(peers);
        }

        @Override
        public void retain(Collection<PeerAddress> members) {}

        @Override
        public boolean isFailing(OriginGroup group) {
            return false;
        }

        @Override
        public boolean takeRetry(OriginGroup group) {
            return false;
        }
    }
}
