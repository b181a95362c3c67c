package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.PeerSet.Place;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.tls.ChallengeSource;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.SharedCatalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Crypt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a chain of three nodes: the node that the visitor contacts, the key's owner in that zone,
 * and the origin shield.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Order(5)
@Tag("long")
@ParameterizedClass
@EnumSource(PeerTransport.class)
class ShieldIT {
    private static final List<Place> PLACES =
            List.of(new Place("syd", 1), new Place("syd", 1L << 50), new Place("fra", 1));
    private static final int OWNERS_MAX_BODY = 64 << 10;

    @TempDir Path folder;

    @Parameter PeerTransport transport = PeerTransport.HTTP3;

    private final List<EdgeRig> rigs = new ArrayList<>();
    private final SharedCatalog catalog = new SharedCatalog();
    private FakeOrigin origin;
    private EdgeRig front;
    private EdgeRig shield;
    private volatile String page = "v1";
    private volatile String tag = "news";
    private volatile String type = "image/png";
    private volatile boolean hangs;
    private volatile boolean fails;
    private volatile boolean hasStreamEnded;
    private volatile int age;
    private volatile String cacheControl = "max-age=600, stale-if-error=600";
    private volatile boolean hasAllowList;
    private volatile Instant slowUntil = Instant.MIN;
    private volatile String validator = "ETag: \"e\"\r\n";

    private void start() throws IOException {
        origin = FakeOrigin.start(FakeOrigin.each(this::respond));
        Routes routes = new Routes(List.of(shieldedRule()));
        List<Peer> peers = new ArrayList<>();
        for (int id = 1; id <= PLACES.size(); id++) {
            int member = id;
            Limits limits =
                    id == 2
                            ? new Limits(Map.of(Limit.MAX_BODY, (long) OWNERS_MAX_BODY))
                            : Limits.DEFAULTS;
            rigs.add(
                    EdgeRig.startPeer(
                            transport,
                            Files.createDirectory(folder.resolve("n" + id)),
                            routes,
                            limits,
                            EdgeRig.SLAB_BYTES,
                            cluster -> catalog.of(member, cluster)));
            peers.add(new Peer(id, rigs.getLast().peerAddress(), PLACES.get(id - 1)));
        }
        for (Peer self : peers) {
            PeerSet set =
                    new PeerSet(
                            self.member(),
                            peers,
                            PeerSets.of(1, peers).keys(),
                            7,
                            List.of(),
                            Set.of(),
                            self.place(),
                            _ -> true);
            rigs.get(self.member() - 1).edge().replacePeers(set);
        }
        front = rigs.getFirst();
        shield = rigs.getLast();
        // Finish the handshakes first, so that they do not affect tests that measure time or stop
        // a node.
        for (int i = 0; shield.edge().counters().peerRequests.sum() < 8 && i < 1_000; i++) {
            front.ask("GET", "a", "/connect" + i);
        }
    }

    private Rule shieldedRule() {
        return Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.SHIELD, "fra");
    }

    private void replaceRule(UnaryOperator<Rule> change) throws IOException {
        Rule rule = change.apply(shieldedRule());
        for (EdgeRig rig : rigs) {
            rig.edge().replaceRoutes(new Routes(List.of(rule)));
        }
    }

    @Test
    void onlyTheShieldFetchesFromTheOriginAndSoKeepsPagesWarm() throws IOException {
        start();
        assertThat(rigs)
                .map(rig -> rig.edge().refresher().fetchesFromOrigin("http://a/p", ""))
                .containsExactly(false, false, true);
    }

    @Test
    void aRecognizedLifetimeAppliesOnlyToPublicPagesOnEveryEdge() throws IOException {
        start();
        type = "text/html";
        cacheControl = "no-transform";
        Rule own =
                new Rule(Glob.of("**"), Conditions.NONE, new Rule.Source(1, "", true))
                        .with(RouteKey.ORIGIN, List.of(origin.address()))
                        .with(RouteKey.SHIELD, "fra");
        Rule recognized =
                new Rule(Glob.of("**"), Conditions.NONE, Rule.Source.recognized("wordpress"))
                        .with(RouteKey.DEFAULT_TTL, Duration.ofHours(1));
        for (EdgeRig rig : rigs) {
            rig.edge().replaceRoutes(new Routes(List.of(own, recognized)));
        }
        for (EdgeRig rig : rigs) {
            Await.until(() -> isHit(rig, "/public"), () -> "the public page is not cached");
        }

        hasAllowList = true;
        for (int round = 0; round < 2; round++) {
            for (EdgeRig rig : rigs) {
                page = "round " + round + " on node " + rigs.indexOf(rig);
                assertThat(rig.ask("GET", "a", "/intranet", EdgeRig.BROWSER.toArray(String[]::new)))
                        .endsWith(page);
            }
        }
    }

    @Test
    void aPurgeMatchesTheCopiesThatPeersStoredForAnotherEdgesListener() throws IOException {
        start();
        var listener =
                new Listener(
                        new HostPort("127.0.0.1", 0), Listener.Scheme.HTTP, 8001, List.of(), true);
        var site = new Site(List.of("b"), true, false, List.of(shieldedRule()), List.of(listener));
        front.edge()
                .serveSites(
                        new Routes(
                                new HostMap<>(Map.of("b", site)),
                                List.of(shieldedRule()),
                                List.of()),
                        front.edge().certificates(),
                        ChallengeSource.NONE);
        front.ask("GET", "a:8001", "/p");
        for (EdgeRig rig : rigs) {
            assertThat(rig.ask("GET", "a:8001", "/p")).endsWith("v1");
        }

        page = "v2";
        var purge = new Purge(Purge.Target.PREFIX, List.of("//a/"), false);
        rigs.forEach(rig -> rig.cluster().apply(purge));

        for (EdgeRig rig : rigs) {
            assertThat(rig.ask("GET", "a:8001", "/p")).endsWith("v2");
        }
    }

    private static boolean isHit(EdgeRig rig, String path) {
        try {
            return rig.ask("GET", "a", path, EdgeRig.BROWSER.toArray(String[]::new))
                    .contains("; hit");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Responds with a validator that stays the same even when the page changes. */
    private void respond(Conversation.Request request, Conversation with) throws IOException {
        String fields =
                ("Cache-Control: " + cacheControl + "\r\n")
                        + validator
                        + ("Age: " + age + "\r\n")
                        + "Cache-Tag: "
                        + tag
                        + "\r\n";
        Await.until(() -> Instant.now().isAfter(slowUntil), () -> "too early");
        if (request.target().equals("/events")) {
            with.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");
            assertThrows(SocketException.class, with::awaitEnd);
            hasStreamEnded = true;
        } else if (hasAllowList && !"127.0.0.1".equals(request.field("X-Forwarded-For"))) {
            with.send("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
        } else if (fails) {
            with.send("HTTP/1.1 500 Error\r\nContent-Length: 5\r\n\r\nsorry");
        } else if (request.field("If-None-Match") == null) {
            with.send(
                    "HTTP/1.1 200 OK\r\n"
                            + fields
                            + ("Content-Type: " + type + "\r\n")
                            + "Content-Length: "
                            + page.length()
                            + "\r\n\r\n"
                            + page);
        } else if (!hangs) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + fields + "\r\n");
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (EdgeRig rig : rigs) {
            rig.close();
        }
        origin.close();
    }

    private List<Conversation.Request> fetches() {
        return origin.requests().stream().filter(request -> request.target().equals("/p")).toList();
    }

    private void purge(String name, boolean isSoft) {
        rigs.forEach(
                rig -> rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of(name), isSoft)));
    }

    /**
     * Soft-purges the page and waits for the sweeps, because they replace the stored headers that a
     * revalidation would update.
     */
    private void expire() {
        purge("news", true);
        rigs.forEach(
                rig -> Await.until(() -> rig.edge().counters().sweeps.sum() > 0, () -> "no sweep"));
    }

    /** Requests the page twice, because the front node does not own it. */
    private void storeOnEveryEdge() throws IOException {
        front.ask("GET", "a", "/p");
        assertGets("; stored", page, front.ask("GET", "a", "/p"));
    }

    private static void assertGets(String status, String body, String response) {
        assertThat(response).contains(status).endsWith("\r\n" + body);
    }

    @Test
    void anEdgeSharesTheRunningFetchOfTheShield() throws Exception {
        start();
        slowUntil = Instant.MAX;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var first = threads.submit(() -> shield.ask("GET", "a", "/p"));
            Await.until(() -> !fetches().isEmpty(), () -> "no fetch");
            long before = shield.edge().counters().peerRequests.sum();
            var second = threads.submit(() -> front.ask("GET", "a", "/p"));
            Await.until(
                    () -> shield.edge().counters().peerRequests.sum() > before,
                    () -> "no peer asks");
            slowUntil = Instant.MIN;
            assertGets("stored", "v1", first.get());
            assertGets("detail=peer-2", "v1", second.get());
        }
        assertEquals(1, fetches().size());
    }

    @Test
    void revalidationViaTheShieldUpdatesHeadersAndTags() throws Exception {
        start();
        assertGets("detail=fill-2", "v1", front.ask("GET", "a", "/p"));
        front.ask("GET", "a", "/p");
        tag = "sports";
        expire();

        String response = front.ask("GET", "a", "/p");

        assertGets("fwd-status=304; detail=", "v1", response);
        assertThat(response).contains("image/png");
        for (EdgeRig rig : rigs) {
            assertGets("; hit", "v1", rig.ask("GET", "a", "/p"));
        }
        assertEquals(2, fetches().size());
        page = "v2";
        purge("sports", false);
        assertGets("stored", "v2", front.ask("GET", "a", "/p"));
    }

    @Test
    void peerSendsADifferentBodyDespiteEqualValidators() throws Exception {
        start();
        storeOnEveryEdge();
        page = "v2";
        shield.edge().apply(shield.cluster().appliedIndex() + 1, Purges.key("http://a/p"));
        expire();

        assertGets("fwd-status=200", "v2", front.ask("GET", "a", "/p"));
    }

    @Test
    void aPageWithAPasswordIsSharedAndStaysProtected() throws Exception {
        String hash = Crypt.crypt("word", "$6$rounds=1000$salt");
        start();
        replaceRule(rule -> rule.with(RouteKey.BASIC_AUTH, Map.of("ali", hash)));
        String login =
                "Authorization: Basic "
                        + Base64.getEncoder().encodeToString("ali:word".getBytes(UTF_8));
        String forged =
                "NeuroCache-Peer: member=1, ordered=0, page, key=:a2V5:, origins="
                        + front.edge().routes().all().getFirst().route().identity();

        for (EdgeRig rig : rigs) {
            assertGets("HTTP/1.1 200", "v1", rig.ask("GET", "a", "/p", login));
            assertThat(rig.ask("GET", "a", "/p")).startsWith("HTTP/1.1 401");
            assertThat(rig.ask("GET", "a", "/p", forged)).startsWith("HTTP/1.1 401");
        }
        assertEquals(1, fetches().size());
        assertNull(fetches().getFirst().field("Authorization"));
    }

    @Test
    void ownerReportsTheSourceEvenIfItCannotStore() throws Exception {
        start();
        page = "x".repeat(2 * OWNERS_MAX_BODY);
        shield.ask("GET", "a", "/p");

        assertGets("detail=peer-2", page, front.ask("GET", "a", "/p"));
    }

    @Test
    void anOriginThatHangsGetsOneRequestForAllHops() throws Exception {
        start();
        storeOnEveryEdge();
        // Only the request that hangs gets the short timeout.
        replaceRule(rule -> rule.with(RouteKey.RESPONSE_TIMEOUT, Duration.ofMillis(500)));
        hangs = true;
        expire();

        assertGets("detail=unreachable", "v1", front.ask("GET", "a", "/p"));

        Await.until(() -> fetches().size() > 1, () -> "no validation");
        assertEquals(2, fetches().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ETag: \"e\"\r\n"})
    void anOriginThatSendsErrorsGetsOneRequestForAllHops(String field) throws Exception {
        validator = field;
        start();
        storeOnEveryEdge();
        fails = true;
        expire();

        assertGets("fwd-status=500; detail=stale-if-error", "v1", front.ask("GET", "a", "/p"));
        assertEquals(2, fetches().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void servesTheOwnersStaleCopyOnOriginFailure(boolean isDown) throws Exception {
        start();
        age = 700;
        shield.ask("GET", "a", "/p");
        fails = true;
        if (isDown) {
            replaceRule(rule -> rule.with(RouteKey.RESTART_TIMEOUT, Duration.ofMillis(300)));
            origin.close();
        }

        for (int i = 0; i < 2; i++) {
            assertGets("HTTP/1.1 200", "v1", front.ask("GET", "a", "/p"));
        }
        purge("news", false);
        assertThat(front.ask("GET", "a", "/p")).startsWith("HTTP/1.1 50");
    }

    @Test
    void softPurgeOfOtherPagesDoesNotWithholdTheOwnersStaleCopy() throws Exception {
        start();
        age = 700;
        shield.ask("GET", "a", "/p");
        fails = true;
        purge("sports", true);

        assertGets("HTTP/1.1 200", "v1", front.ask("GET", "a", "/p"));
    }

    @Test
    void doesNotServeAPeersSoftPurgedCopy() throws Exception {
        start();
        shield.ask("GET", "a", "/p");
        fails = true;
        expire();

        assertGets("HTTP/1.1 500", "sorry", front.ask("GET", "a", "/p"));
    }

    @Test
    void unknownEdgeFetchesFromTheOrigin() throws Exception {
        start();
        rigs.subList(1, rigs.size()).forEach(rig -> rig.edge().replacePeers(PeerSet.ALONE));

        assertGets("HTTP/1.1 200", "v1", front.ask("GET", "a", "/p"));
    }

    @Test
    void ageIncludesOriginDelayOnlyOnce() throws Exception {
        start();
        Instant start = Instant.now();
        slowUntil = start.plusMillis(1_200);

        String response = front.ask("GET", "a", "/p");

        // The Date header is truncated to whole seconds, which can add a second to the age.
        long max = Duration.between(start, Instant.now()).toSeconds() + 1;
        Matcher age = Pattern.compile("\r\nAge: (\\d+)").matcher(response);
        assertTrue(age.find() && Long.parseLong(age.group(1)) <= max, response);
    }

    @Test
    void disconnectClosesAnIdleOriginStream() throws Exception {
        start();
        try (Socket visitor = new Socket(InetAddress.getLoopbackAddress(), rigs.get(1).port())) {
            visitor.setSoTimeout(20_000);
            visitor.getOutputStream()
                    .write("GET /events HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(UTF_8));
            assertEquals('H', visitor.getInputStream().read());
        }

        Await.promptly(() -> hasStreamEnded, () -> "the origin's connection is open");
    }

    @Test
    void fallsBackToTheOriginIfTheShieldIsDown() throws Exception {
        start();
        rigs.removeLast().close();

        assertGets("detail=fill-2", "v1", front.ask("GET", "a", "/p"));
    }

    @Test
    void aTrustedProxysKeyHeaderSelectsTheCopyOnEveryEdge() throws Exception {
        start();
        Rule rule = shieldedRule().with(RouteKey.KEY_HEADERS, List.of("CF-IPCountry"));
        replaceRule(_ -> rule);
        front.edge()
                .replaceRoutes(
                        new Routes(
                                new HostMap<>(Map.of()),
                                List.of(rule),
                                List.of(AddressRange.parse("127.0.0.1"))));

        for (String country : List.of("DE", "US")) {
            page = country;
            assertGets(
                    "detail=fill-2",
                    country,
                    front.ask("GET", "a", "/p", "CF-IPCountry: " + country));
        }
        page = "nowhere";
        assertGets(
                "detail=fill-3", "nowhere", rigs.get(1).ask("GET", "a", "/p", "CF-IPCountry: DE"));
        assertGets("; stored", "DE", front.ask("GET", "a", "/p", "CF-IPCountry: DE"));
        assertGets("; hit", "DE", front.ask("GET", "a", "/p", "CF-IPCountry: DE"));
        assertThat(fetches())
                .extracting(fetch -> fetch.field("CF-IPCountry"))
                .containsExactly("DE", "US", null);
    }

    @Test
    void surrogateControlReachesEveryEdgeButNoVisitor() throws Exception {
        start();
        validator = "Surrogate-Control: max-age=99999\r\n";
        for (int i = 0; i < 2; i++) {
            assertThat(front.ask("GET", "a", "/p")).doesNotContainIgnoringCase("Surrogate");
        }
        for (EdgeRig rig : rigs) {
            assertThat(rig.ask("GET", "a", "/p"))
                    .containsPattern("hit; ttl=9\\d{4}")
                    .doesNotContainIgnoringCase("Surrogate");
        }
    }

    @Test
    void aHeadRequestFillsTheCacheThroughThePeers() throws Exception {
        start();
        assertThat(front.ask("HEAD", "a", "/p"))
                .contains("detail=fill-2")
                .containsIgnoringCase("Content-Length: 2\r\n")
                .endsWith("\r\n\r\n");

        for (EdgeRig rig : rigs) {
            assertGets("200 OK", "v1", rig.ask("GET", "a", "/p"));
        }
        assertThat(fetches()).extracting(Conversation.Request::method).containsExactly("GET");
    }

    @Test
    void aHeadRequestForAPrivatePageDoesNotAffectALaterGet() throws Exception {
        start();
        validator = "Cache-Control: private\r\n";
        assertThat(front.ask("HEAD", "a", "/p")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        page = "v2";
        assertGets("200 OK", "v2", front.ask("GET", "a", "/p"));
    }
}
