package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.SharedCatalog;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes that fetch objects from each other. */
@Tag("long")
@ParameterizedClass
@EnumSource(PeerTransport.class)
class PeersIT {
    private static final int EDGES = 3;
    private static final String ERROR = "error";

    @TempDir Path folder;

    @Parameter PeerTransport transport = PeerTransport.HTTP3;

    private final SharedCatalog directory = new SharedCatalog();
    private final FileOrigin film = new FileOrigin(9 << 20);
    private final List<EdgeRig> rigs = new ArrayList<>();
    private final List<PeerSet.Peer> peers = new ArrayList<>();
    private final AtomicReference<String> page = new AtomicReference<>("v1");
    private final AtomicReference<Runnable> beforeAnswer = new AtomicReference<>(() -> {});
    private final AtomicReference<String> tags = new AtomicReference<>("news");

    @SuppressWarnings("NullAway.Init") // Initialized by start().
    private FakeOrigin origin;

    @BeforeEach
    void start() throws Exception {
        origin = FakeOrigin.start(FakeOrigin.each(this::answer));
        for (int member = 1; member <= EDGES; member++) {
            int self = member;
            Path own = Files.createDirectory(folder.resolve("edge-" + member));
            rigs.add(
                    EdgeRig.startPeer(
                            transport,
                            own,
                            new Routes(List.of(route(origin))),
                            Limits.DEFAULTS,
                            EdgeRig.SLAB_BYTES,
                            cluster -> directory.of(self, cluster)));
            peers.add(new PeerSet.Peer(member, edge(member).peerAddress(), PeerSet.Place.DEFAULT));
        }
        for (int member = 1; member <= EDGES; member++) {
            edge(member).edge().replacePeers(inCluster(member, peers));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (EdgeRig rig : rigs) {
            rig.close();
        }
        origin.close();
    }

    private static Rule route(FakeOrigin to) {
        return Rules.of(Glob.of("site/**"), List.of(to.address()));
    }

    private EdgeRig edge(int member) {
        return rigs.get(member - 1);
    }

    private void answer(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        if (request.target().endsWith(".mp4")) {
            film.to(request, with);
            return;
        }
        beforeAnswer.getAndSet(() -> {}).run();
        String body = page.get();
        with.send(
                FakeOrigin.lines(
                        body.equals(ERROR) ? "HTTP/1.1 503 Unavailable" : "HTTP/1.1 200 OK",
                        "Cache-Control: max-age=600, stale-if-error=600",
                        "Cache-Tag: " + tags.get(),
                        "Age: 7",
                        "Content-Type: text/plain",
                        "Content-Length: " + body.length(),
                        "",
                        body));
    }

    /** Returns the node that fetches a key for the whole cluster. */
    private int fetcher(String key) {
        for (int member = 1; member <= EDGES; member++) {
            if (PeerSets.of(member, peers).ahead(key, _ -> true).isEmpty()) {
                return member;
            }
        }
        throw new AssertionError("no node fetches this key");
    }

    private int other(int... members) {
        for (int member = 1; member <= EDGES; member++) {
            boolean isTaken = false;
            for (int taken : members) {
                isTaken |= member == taken;
            }
            if (!isTaken) {
                return member;
            }
        }
        throw new AssertionError("no other node");
    }

    @Test
    void visitorsGetGzipWhilePeersGetTheOriginal() throws Exception {
        Rule rule = route(origin).with(RouteKey.COMPRESS, true);
        rigs.forEach(rig -> rig.edge().activate(new Routes(List.of(rule))));
        page.set("text ".repeat(1000));
        for (int object = 0; object < 20; object++) {
            String path = "/cache/site/" + object + ".txt";
            HttpRequest request =
                    HttpRequest.newBuilder(edge(1).uri(path))
                            .header("Accept-Encoding", "gzip")
                            .build();
            var response =
                    edge(1).client().send(request, HttpResponse.BodyHandlers.ofInputStream());
            try (var body = new GZIPInputStream(response.body())) {
                assertEquals(
                        page.get(), new String(body.readAllBytes(), StandardCharsets.US_ASCII));
            }
            assertThat(edge(1).get(path).headers().allValues("Content-Length"))
                    .containsExactly("5000");
        }
        assertThat(edge(1).edge().counters().peerFills.sum()).isPositive();
    }

    @Test
    void doesNotFetchPagesFromPeersWithoutALease() throws Exception {
        edge(1).cluster().loseLease(0);
        for (int page = 0; page < 20; page++) {
            assertEquals("v1", edge(1).get("/site/" + page).body());
        }
        assertEquals(
                0,
                edge(2).edge().counters().peerRequests.sum()
                        + edge(3).edge().counters().peerRequests.sum());
    }

    @Test
    void edgesThatReadAheadFetchEachObjectOnce() throws Exception {
        Rule rule = route(origin).with(RouteKey.EXTRA_PREFETCH, List.of(Prefetch.READ_AHEAD));
        rigs.forEach(rig -> rig.edge().activate(new Routes(List.of(rule))));
        for (int object = 0; object < 30; object++) {
            assertEquals("v1", edge(1).get("/cache/site/" + object).body());
            assertEquals("v1", edge(2).get("/cache/site/" + object).body());
        }
        assertThat(origin.requests())
                .extracting(Conversation.Request::target)
                .doesNotHaveDuplicates();
        assertThat(origin.requests())
                .filteredOn(each -> "192.88.99.1".equals(each.field("X-Forwarded-For")))
                .hasSizeGreaterThan(20);
    }

    @Test
    void aColdObjectIsFetchedOnceForAllEdges() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
        for (int object = 0; object < 20; object++) {
            for (int client = 0; client < 3 * EDGES; client++) {
                EdgeRig rig = edge(1 + client % EDGES);
                HttpRequest request =
                        HttpRequest.newBuilder(rig.uri("/cache/site/" + object)).build();
                answers.add(rig.client().sendAsync(request, HttpResponse.BodyHandlers.ofString()));
            }
        }
        for (CompletableFuture<HttpResponse<String>> answer : answers) {
            assertEquals("v1", answer.get(20, TimeUnit.SECONDS).body());
        }
        // On a busy machine a peer may time out; the node then uses the origin.
        long failedCalls = rigs.stream().mapToLong(PeersIT::failedPeerCalls).sum();
        int fetches = origin.requests().size();
        assertTrue(
                fetches >= 20 && fetches <= 20 + failedCalls,
                () -> fetches + " fetches, and " + failedCalls + " failed peer calls");
        for (int object = 0; object < 20; object++) {
            for (EdgeRig rig : rigs) {
                HttpResponse<String> again = rig.get("/cache/site/" + object);
                assertThat(EdgeRig.status(again)).contains("; hit");
            }
        }
    }

    @Test
    void edgesShareSlicesAndNewVersions() throws Exception {
        assertFilm(1, 1, 3 << 20);
        int fetches = origin.requests().size();
        assertFilm(2, 1, 3 << 20);
        assertFilm(3, 1, 3 << 20);
        long failedCalls = rigs.stream().mapToLong(PeersIT::failedPeerCalls).sum();
        assertTrue(
                failedCalls > 0 || origin.requests().size() == fetches,
                origin.requests().toString());

        film.version = 2;
        assertFilm(2, 2, 7 << 20);
    }

    @Test
    void edgesShareADownloadAndIgnoreEachOthersSlices() throws Exception {
        film.tag = () -> 1;
        for (int member = 1; member <= EDGES; member++) {
            assertFilm(member, 1, 0);
        }
        int fetches = origin.requests().size();
        film.version = 2;

        for (EdgeRig rig : rigs) {
            HttpRequest request = HttpRequest.newBuilder(rig.uri("/cache/site/film.mp4")).build();
            assertArrayEquals(
                    FileOrigin.bytes(2, 0, (int) film.length),
                    rig.client().send(request, HttpResponse.BodyHandlers.ofByteArray()).body());
        }

        long failedCalls = rigs.stream().mapToLong(PeersIT::failedPeerCalls).sum();
        assertThat(origin.requests().stream().skip(fetches))
                .allMatch(request -> request.field("Range") == null)
                .hasSizeBetween(1, 1 + (int) failedCalls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bytes=0-", "bytes=0-9437183"})
    void edgesShareOneRequestForAVideo(String range) throws Exception {
        for (int member = 1; member <= EDGES; member++) {
            HttpRequest request =
                    HttpRequest.newBuilder(edge(member).uri("/cache/site/film.mp4"))
                            .header("Range", range)
                            .build();
            edge(member).client().send(request, HttpResponse.BodyHandlers.discarding());
        }

        long failedCalls = rigs.stream().mapToLong(PeersIT::failedPeerCalls).sum();
        assertThat(origin.requests()).hasSizeBetween(1, 1 + (int) failedCalls);
    }

    private void assertFilm(int member, int version, int first) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(edge(member).uri("/cache/site/film.mp4"))
                        .header("Range", "bytes=" + first + "-" + (first + 99))
                        .build();
        assertArrayEquals(
                FileOrigin.bytes(version, first, 100),
                edge(member)
                        .client()
                        .send(request, HttpResponse.BodyHandlers.ofByteArray())
                        .body());
    }

    private static long failedPeerCalls(EdgeRig rig) {
        EdgeCounters counters = rig.edge().counters();
        return counters.peerCalls.sum() - counters.peerFills.sum();
    }

    @Test
    void threeEdgesLookLikeOneToTheOrigin() throws Exception {
        Routes behindProxy =
                new Routes(
                        new HostMap<>(Map.of()),
                        List.of(
                                route(origin)
                                        .with(
                                                RouteKey.KEY_COOKIES,
                                                List.of(Glob.ofText("a"), Glob.ofText("b")))),
                        List.of(AddressRange.parse("127.0.0.1")));
        for (EdgeRig rig : rigs) {
            rig.edge().replaceRoutes(behindProxy);
        }
        String[] fields = {
            "X-Forwarded-For: 198.51.100.1, 192.0.2.1",
            "X-Forwarded-Proto: https",
            "Via: 1.1 balancer",
            "CDN-Loop: example.com",
            "Accept-Encoding: gzip",
            "Cookie: a=1",
            "Cookie: b=2",
            "Accept: text/html"
        };
        for (int page = 0; page < 30; page++) {
            edge(1 + page % EDGES).ask("GET", "example.com", "/site/" + page, fields);
        }
        assertTrue(rigs.stream().anyMatch(rig -> rig.edge().counters().peerFills.sum() > 0));
        edge(1).edge().replacePeers(inCluster(1, List.of()));
        edge(1).ask("GET", "example.com", "/site/alone", fields);

        Conversation.Request alone =
                origin.requests().stream()
                        .filter(request -> request.target().equals("/site/alone"))
                        .findFirst()
                        .orElseThrow();
        assertEquals("192.0.2.1, 127.0.0.1", alone.field("X-Forwarded-For"));
        assertEquals("a=1; b=2", alone.field("Cookie"));
        for (Conversation.Request request : origin.requests()) {
            assertEquals(alone.fields(), request.fields());
        }
    }

    /** HTTP/3's header compression more than doubles the size of all of these except the letter. */
    @ParameterizedTest
    @CsvSource({"a, 32600", "\\, 14000", "ÿ, 11000"})
    void oneVisitorsLargeHeadersDoNotAbortOtherPeerTransfers(String character, int count)
            throws Exception {
        CountDownLatch finish = new CountDownLatch(1);
        try (FakeOrigin slow =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) -> {
                            // Without an ETag, an interrupted transfer cannot be resumed.
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 200 OK",
                                            "Cache-Control: max-age=600",
                                            "Content-Length: 4",
                                            "",
                                            "ab"));
                            if (request.field("X-Large") == null) {
                                finish.await();
                            }
                            with.send("cd");
                        }))) {
            for (EdgeRig rig : rigs) {
                rig.edge().replaceRoutes(EdgeRig.routes(slow.address()));
            }
            int owner = fetcher("site/a");
            EdgeRig entry = edge(other(owner));
            HttpRequest request = HttpRequest.newBuilder(entry.uri("/cache/site/a")).build();
            var download = entry.client().sendAsync(request, HttpResponse.BodyHandlers.ofString());
            Await.until(
                    () -> entry.edge().counters().peerFills.sum() == 1,
                    () -> "the download has not started");

            // Send several requests, because each event loop has its own connection to the owner.
            List<String> keys =
                    IntStream.range(0, 100)
                            .mapToObj(number -> "site/" + number)
                            .filter(key -> fetcher(key) == owner)
                            .limit(4)
                            .toList();
            String header = "X-Large: " + character.repeat(count);
            for (String key : keys) {
                assertThat(entry.ask("GET", "example.com", "/cache/" + key, header))
                        .endsWith("abcd");
            }
            finish.countDown();

            assertEquals("abcd", download.get(20, TimeUnit.SECONDS).body());
        }
    }

    @Test
    void detectsALoopAcrossEdges() throws Exception {
        edge(1).ask("GET", "example.com", "/site/a");
        String loop = "CDN-Loop: " + origin.requests().getFirst().field("CDN-Loop");
        for (EdgeRig rig : rigs) {
            String response = rig.ask("GET", "example.com", "/site/b", loop);
            assertThat(response).startsWith("HTTP/1.1 508");
        }
    }

    @Test
    void anUnknownEdgeDoesNotReachTheOriginAsAVisitor() throws Exception {
        String unknown = "NeuroCache-Peer: member=9, ordered=0, origins=1, key=:a2V5:";
        String response = edge(1).ask("GET", "example.com", "/site/a", unknown);
        assertThat(response).startsWith("HTTP/1.1 504");
        assertEquals(List.of(), origin.requests());
    }

    @Test
    void onlyPeersMaySetTheClientIdentity() throws Exception {
        String forged = "NeuroCache-Peer: member=2, ordered=0, origins=1, for=\"192.0.2.1\"";
        edge(1).ask("GET", "example.com", "/site/a", forged);
        assertEquals("127.0.0.1", origin.requests().getFirst().field("X-Forwarded-For"));
    }

    @Test
    void aResponseFromTheFetchingEdgeKeepsItsAge() throws Exception {
        Instant start = Instant.now();
        int fetcher = fetcher("site/a");
        HttpResponse<String> answer = edge(other(fetcher)).get("/cache/site/a");
        assertEquals(
                "NeuroCache; fwd=uri-miss; fwd-status=200; detail=fill-" + fetcher,
                EdgeRig.status(answer));
        assertTrue(answer.headers().firstValueAsLong("Age").orElse(0) >= 7, "its age");
        assertThat(answer.headers().map())
                .as("kept between edges")
                .doesNotContainKey("neurocache-peer");
        edge(other(fetcher)).get("/cache/site/a");
        String hit = EdgeRig.status(edge(other(fetcher)).get("/cache/site/a"));
        String prefix = "NeuroCache; hit; ttl=";
        assertThat(hit).startsWith(prefix);
        // Each of the two nodes may round the age by a second.
        long passed = Duration.between(start, Instant.now()).toSeconds() + 2;
        assertThat(Long.parseLong(hit.substring(prefix.length()))).isBetween(593 - passed, 593L);
    }

    @Test
    void newOwnerFetchesFromThePreviousOwner() throws Exception {
        int owner = fetcher("site/a");
        int previous = other(owner);
        edge(previous).edge().replacePeers(inCluster(previous, List.of()));
        edge(previous).get("/cache/site/a");
        edge(previous).edge().replacePeers(inCluster(previous, peers));
        page.set("v2");

        HttpResponse<String> answer = edge(other(owner, previous)).get("/cache/site/a");

        assertEquals("v1", answer.body());
        assertThat(EdgeRig.status(answer))
                .as("the source of the response")
                .endsWith("; detail=peer-" + owner);
        assertEquals(1, origin.requests().size());
    }

    @Test
    void anOwnerRarelyAsksPreviousOwnersThatHaveNothing() throws Exception {
        List<String> paths =
                IntStream.range(0, Integer.MAX_VALUE)
                        .mapToObj(number -> "site/" + number)
                        .filter(key -> fetcher(key) == 1)
                        .limit(256 + 16)
                        .map(key -> "/cache/" + key)
                        .toList();

        for (String path : paths) {
            assertEquals("v1", edge(1).get(path).body());
        }

        // Both peers are asked for each of the first 256 objects, and for one of the next 16.
        assertEquals(2 * (256 + 1), failedPeerCalls(edge(1)));
    }

    @Test
    void anUnreachablePeerIsSkipped() throws Exception {
        int fetcher = fetcher("site/a");
        edge(fetcher).close();
        rigs.set(fetcher - 1, EdgeRig.start(Files.createDirectory(folder.resolve("x")), origin));
        assertEquals("v1", edge(other(fetcher)).get("/cache/site/a").body());
        assertEquals("v1", edge(other(fetcher, other(fetcher))).get("/cache/site/a").body());
    }

    @Test
    void aPutIsVisibleThroughEveryEdge() throws Exception {
        assertEquals(201, edge(1).send("PUT", "/cache/logo", "first").statusCode());
        for (EdgeRig rig : rigs) {
            assertEquals("first", rig.get("/cache/logo").body());
            String status = EdgeRig.status(rig.get("/cache/logo"));
            assertThat(status).contains("; hit");
        }
        assertEquals(204, edge(2).send("PUT", "/cache/logo", "second").statusCode());
        for (EdgeRig rig : rigs) {
            assertEquals("second", rig.get("/cache/logo").body());
        }
        assertEquals(404, edge(3).get("/cache/unknown").statusCode());
    }

    @Test
    void aPeerThatLagsBehindIsNotUsed() throws Exception {
        int fetcher = fetcher("site/a");
        int requester = other(fetcher);
        edge(fetcher).get("/cache/site/a");
        page.set("v2");
        edge(requester).cluster().apply(Purges.key("site/a"));
        assertEquals("v2", edge(requester).get("/cache/site/a").body());
        assertEquals("v2", edge(requester).get("/cache/site/a").body());
    }

    @Test
    void skipsPeersWhileAPostInvalidationIsPending() throws Exception {
        String key = "http://example.com/site/a";
        EdgeRig requester = edge(other(fetcher(key)));
        requester.cluster().holdPurges();
        requester.ask("GET", "example.com", "/site/a");
        assertThat(edge(fetcher(key)).ask("GET", "example.com", "/site/a")).contains("; hit");
        page.set("v2");

        requester.ask("POST", "example.com", "/site/a", "Content-Length: 0");

        String next = requester.ask("GET", "example.com", "/site/a");
        assertThat(next).endsWith("v2");
    }

    /**
     * A node may have cached the page under another node's port when it fetched the page for that
     * node.
     */
    @Test
    void nameWithoutAPortMatchesAllEdgePorts() {
        List<String> names = edge(1).edge().names().parse("localhost/site/a");
        for (EdgeRig rig : rigs) {
            assertThat(names).contains("https://localhost:" + rig.port() + "/site/a");
        }
    }

    @Test
    void aPeerWaitsUntilItHasAppliedThePurge() throws Exception {
        int fetcher = fetcher("site/a");
        int requester = other(fetcher);
        edge(requester).cluster().apply(Purges.key("site/a"));
        // The peer waits only 100 ms, which another thread could miss. So the purge arrives on the
        // peer's own thread, just after it has found that it is behind.
        FakeCluster lagging = edge(fetcher).cluster();
        EdgeCounters counters = edge(fetcher).edge().counters();
        AtomicBoolean isBehind = new AtomicBoolean(true);
        lagging.afterEachIndexRead(() -> {
            if (counters.peerRequests.sum() > 0 && isBehind.getAndSet(false)) {
                lagging.apply(Purges.key("site/a"));
            }
        });
        HttpResponse<String> answer = edge(requester).get("/cache/site/a");
        assertThat(isBehind).isFalse();
        assertThat(EdgeRig.status(answer))
                .as("the source of the response")
                .endsWith("detail=fill-" + fetcher);
    }

    @Test
    void peerCopyKeepsAll8000Tags() throws Exception {
        tags.set(
                IntStream.range(0, 8000)
                        .mapToObj(i -> "cat_p_" + i)
                        .collect(Collectors.joining(",")));
        int fetcher = fetcher("site/a");
        int requester = other(fetcher);
        edge(fetcher).get("/cache/site/a");
        page.set("v2");
        HttpResponse<String> copy = edge(requester).get("/cache/site/a");
        assertEquals("v1", copy.body());
        assertTrue(copy.headers().firstValue(TagHashes.FIELD).isEmpty());
        edge(requester).get("/cache/site/a");
        assertThat(EdgeRig.status(edge(requester).get("/cache/site/a"))).contains("; hit");
        for (int member : List.of(fetcher, requester)) {
            edge(member)
                    .cluster()
                    .apply(new Purge(Purge.Target.TAGS, List.of("cat_p_7999"), false));
        }
        assertEquals("v2", edge(requester).get("/cache/site/a").body());
    }

    @Test
    void aSoftPurgedObjectIsNotServedToPeers() throws Exception {
        int fetcher = fetcher("site/a");
        int requester = other(fetcher);
        edge(fetcher).get("/cache/site/a");
        page.set("v2");
        for (EdgeRig rig : rigs) {
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("news"), true));
        }
        assertEquals("v2", edge(requester).get("/cache/site/a").body());
    }

    /** A sweep gives the stale object the index of the purge, so that a peer considers it fresh. */
    @Test
    void peersGetNoStaleIfErrorAfterASoftPurge() throws Exception {
        int fetcher = fetcher("site/a");
        edge(fetcher).get("/cache/site/a");
        page.set(ERROR);
        for (EdgeRig rig : rigs) {
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("news"), true));
        }
        Await.until(() -> edge(fetcher).edge().counters().sweeps.sum() > 0, () -> "no sweep");
        assertEquals(503, edge(other(fetcher)).get("/cache/site/a").statusCode());
        assertEquals("v1", edge(fetcher).get("/cache/site/a").body());
    }

    @Test
    void anObjectPurgedDuringAPeerTransferIsNotStored() throws Exception {
        int fetcher = fetcher("site/a");
        int requester = other(fetcher);
        edge(fetcher).get("/cache/site/a");
        page.set("v2");
        // The peer checks its lease after it has found the object. The purge arrives in between.
        edge(fetcher)
                .cluster()
                .beforeNextLeaseCheck(() ->
                        edge(requester)
                                .cluster()
                                .apply(new Purge(Purge.Target.TAGS, List.of("news"), false)));
        // A background worker's lease check must not trigger the purge.
        Thread.ofPlatform().start(() -> edge(fetcher).cluster().isLeased(0)).join();
        HttpResponse<String> answer = edge(requester).get("/cache/site/a");
        assertEquals("v2", answer.body(), "the purged body was used");
        assertEquals(1, edge(requester).edge().counters().superseded.sum());
        edge(fetcher).cluster().apply(new Purge(Purge.Target.TAGS, List.of("news"), false));
        assertEquals("v2", edge(requester).get("/cache/site/a").body());
    }

    @ParameterizedTest
    @CsvSource({
        "false, site/a, \"e\", Cache-Control: max-age=600",
        "true, site/a, \"e\", Cache-Control: max-age=600",
        "false, site/a.js, W/\"e\", Cache-Control: max-age=600",
        "false, site/a.js, \"e\", Cache-Control: private"
    })
    void theOriginResumesTheBodyOfAFailedPeer(
            boolean isPrefetch, String key, String tag, String lifetime) throws Exception {
        String half = "x".repeat(1 << 20);
        CountDownLatch halfway = new CountDownLatch(1);
        CountDownLatch dead = new CountDownLatch(1);
        try (FakeOrigin slow =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) ->
                                half(request, with, tag, lifetime, half, halfway, dead)))) {
            for (EdgeRig rig : rigs) {
                rig.edge().replaceRoutes(EdgeRig.routes(slow.address()));
            }
            int fetcher = fetcher(key);
            int requester = other(fetcher);
            if (isPrefetch) {
                edge(requester).edge().prefetch(List.of(key));
                Await.until(
                        () -> edge(requester).edge().counters().peerFills.sum() == 1,
                        () -> "the prefetch gets no head");
            }
            HttpRequest request =
                    HttpRequest.newBuilder(edge(requester).uri("/cache/" + key)).build();
            CompletableFuture<HttpResponse<String>> answer =
                    edge(requester)
                            .client()
                            .sendAsync(request, HttpResponse.BodyHandlers.ofString());
            Await.until(
                    () -> !isPrefetch || edge(requester).edge().counters().collapsed.sum() == 1,
                    () -> "the visitor does not join");
            assertTrue(halfway.await(20, TimeUnit.SECONDS), "no request to the origin");
            Await.until(
                    () -> edge(fetcher).edge().serverCounters().bodyBytesSent.sum() > 1000,
                    () -> "the asker gets nothing");
            edge(fetcher).kill();
            dead.countDown();
            assertEquals(half + half, answer.get(20, TimeUnit.SECONDS).body());
            rigs.set(
                    fetcher - 1, EdgeRig.start(Files.createDirectory(folder.resolve("x")), origin));
        }
    }

    /**
     * Sends the first half of the body, waits, and then sends the rest. Range requests get the
     * requested range.
     */
    private static void half(
            Conversation.Request request,
            Conversation with,
            String tag,
            String lifetime,
            String half,
            CountDownLatch halfway,
            CountDownLatch dead)
            throws IOException {
        String range = request.field("Range");
        int all = 2 * half.length();
        if (range != null) {
            int from = Integer.parseInt(range.replaceAll("\\D", ""));
            with.send(
                    FakeOrigin.lines(
                            "HTTP/1.1 206 Partial Content",
                            lifetime,
                            "ETag: " + tag,
                            "Content-Type: text/javascript",
                            "Content-Range: bytes %d-%d/%d".formatted(from, all - 1, all),
                            "Content-Length: " + (all - from),
                            "",
                            (half + half).substring(from)));
            return;
        }
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        lifetime,
                        "ETag: " + tag,
                        "Content-Type: text/javascript",
                        "Content-Length: " + all,
                        "",
                        half));
        halfway.countDown();
        try {
            assertTrue(dead.await(20, TimeUnit.SECONDS), "the edge is closed");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        with.send(half);
    }

    @Test
    void aPrefetchedObjectIsFetchedOnceAndThenAHit() throws Exception {
        for (EdgeRig rig : rigs) {
            rig.edge()
                    .prefetch(
                            List.of("site/a", "http://host.example/site/b?x=1", "no route", "//"));
        }
        for (EdgeRig rig : rigs) {
            Await.until(
                    () -> rig.edge().counters().stored.sum() == 2,
                    () -> "stored " + rig.edge().counters().stored.sum());
            String status = EdgeRig.status(rig.get("/cache/site/a"));
            assertThat(status).contains("; hit");
            Await.until(
                    () -> rig.edge().counters().prefetchesDropped.sum() == 2,
                    () -> "dropped " + rig.edge().counters().prefetchesDropped.sum());
            rig.edge().prefetch(List.of("site/a"));
        }
        assertEquals(
                List.of("/site/a", "/site/b?x=1"),
                origin.requests().stream().map(Conversation.Request::target).sorted().toList());
        for (Conversation.Request request : origin.requests()) {
            assertEquals("prefetch", request.field("Sec-Purpose"), "it can be told apart");
        }
    }

    @Test
    void edgesThatRefreshAnObjectSendOneConditionalRequest() throws Exception {
        String key = "http://host.example/site/hot";
        // The first response is in the last tenth of its lifetime.
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                request.field("If-None-Match") == null
                                        ? FakeOrigin.lines(
                                                "HTTP/1.1 200 OK",
                                                "Cache-Control: max-age=6000",
                                                "Age: 5500",
                                                "ETag: \"1\"",
                                                "Content-Length: 2",
                                                "",
                                                "v1")
                                        : FakeOrigin.lines(
                                                "HTTP/1.1 304 Not Modified",
                                                "Age: 0",
                                                "ETag: \"1\"",
                                                "",
                                                "")));
        try (FakeOrigin aging = FakeOrigin.start(script)) {
            for (EdgeRig rig : rigs) {
                rig.edge().activate(new Routes(List.of(route(aging))));
            }
            for (EdgeRig rig : rigs) {
                rig.ask("GET", "host.example", "/site/hot");
                assertThat(rig.ask("GET", "host.example", "/site/hot")).endsWith("v1");
            }
            List<CompletableFuture<CacheRefresher.Result>> results = new ArrayList<>();
            for (EdgeRig rig : rigs) {
                Await.until(
                        () ->
                                rig.edge().refresher().inspect(key, "").state()
                                        == CacheRefresher.State.FRESH,
                        () -> "not stored");
            }
            for (EdgeRig rig : rigs) {
                results.add(new CompletableFuture<>());
                rig.edge()
                        .refresher()
                        .refresh(key, "", Purpose.REFRESH, results.getLast()::complete);
            }
            int charged = 0;
            for (CompletableFuture<CacheRefresher.Result> result : results) {
                assertTrue(
                        result.get(1, TimeUnit.MINUTES).freshMillis() > 5_000_000,
                        result.get().toString());
                charged += result.get().source() == Outcome.MISS ? 1 : 0;
            }
            assertEquals(1, charged);
            assertEquals(2, aging.requests().size());
            assertEquals("\"1\"", aging.requests().getLast().field("If-None-Match"));
        }
    }

    @Test
    void aPrefetchThatTheOriginDropsIsSentOnce() throws Exception {
        try (FakeOrigin dropping = FakeOrigin.start(FakeOrigin.each((_, with) -> with.reset()))) {
            for (EdgeRig rig : rigs) {
                rig.edge().activate(new Routes(List.of(route(dropping))));
            }
            for (EdgeRig rig : rigs) {
                CompletableFuture<CacheRefresher.Result> result = new CompletableFuture<>();
                rig.edge()
                        .refresher()
                        .refresh(
                                "http://host.example/site/a",
                                "",
                                Purpose.REFRESH,
                                result::complete);
                assertEquals(Outcome.MISS, result.get(1, TimeUnit.MINUTES).source());
            }
            assertEquals(rigs.size(), dropping.requests().size());
        }
    }

    @Test
    void copyingFromPeersDoesNotContactTheOrigin() throws Exception {
        String key = "site/popular";
        EdgeRig holder = edge(fetcher(key));
        EdgeRig empty = edge(other(fetcher(key)));
        holder.get("/cache/" + key);
        Await.until(
                () ->
                        holder.edge().refresher().inspect(key, "").state()
                                == CacheRefresher.State.FRESH,
                () -> "not stored");

        for (String each : List.of("no route", "site/unknown", key)) {
            var done = new CompletableFuture<Outcome>();
            empty.edge()
                    .refresher()
                    .copy(each, List.of(fetcher(key)), (source, _) -> done.complete(source));
            assertEquals(each.equals(key), done.get(1, TimeUnit.MINUTES) == Outcome.PEER);
        }
        Await.until(
                () ->
                        empty.edge().refresher().inspect(key, "").state()
                                == CacheRefresher.State.FRESH,
                () -> "not copied");
        assertEquals(1, origin.requests().size());
    }

    /** This happens while a new origins.yaml is being rolled out to one node at a time. */
    @Test
    void aPeerWithOtherOriginsIsNotUsed() throws Exception {
        FakeOrigin.Script fresh =
                FakeOrigin.always(
                        "HTTP/1.1 200 OK\r\n"
                                + "Cache-Control: max-age=9\r\n"
                                + "Content-Length: 2\r\n\r\n"
                                + "v2");
        try (FakeOrigin next = FakeOrigin.start(fresh)) {
            edge(1).edge().replaceRoutes(new Routes(List.of(route(next))));
            // Use keys that node 2 fetches itself, so that no other node holds them.
            List<String> keys =
                    IntStream.range(0, 100)
                            .mapToObj(i -> "site/" + i)
                            .filter(key -> fetcher(key) == 2)
                            .limit(10)
                            .toList();
            for (String key : keys) {
                assertEquals("v1", edge(2).get("/cache/" + key).body());
                assertEquals("v2", edge(1).get("/cache/" + key).body(), key);
                assertEquals("v2", edge(1).get("/cache/" + key + "/cold").body(), key);
            }
            edge(2).edge().replaceRoutes(new Routes(List.of(route(next))));
            edge(3).edge().replaceRoutes(new Routes(List.of(route(next))));
            for (String key : keys) {
                assertEquals("v2", edge(3).get("/cache/" + key).body(), key);
            }
        }
    }

    @Test
    void forgedPeerHeaderGrantsNothing() throws Exception {
        int fetcher = fetcher("site/a");
        long origins = new Routes(List.of(route(origin))).all().getFirst().route().identity();
        String question = "member=9, ordered=0, origins=" + origins;
        HttpResponse<String> answer =
                edge(fetcher).get("/cache/site/a", "NeuroCache-Peer", question);
        assertEquals("v1", answer.body());
        assertTrue(answer.headers().firstValue("NeuroCache-Peer").isEmpty());
        assertEquals(
                200,
                edge(fetcher)
                        .get("/cache/site/a", "NeuroCache-Peer", question.replace("=0", "=99"))
                        .statusCode());
        assertEquals(
                null, origin.requests().getFirst().field("NeuroCache-Peer"), "not for origins");
    }

    private static PeerSet inCluster(int member, List<PeerSet.Peer> peers) {
        return new PeerSet(
                member,
                peers,
                PeerSets.of(member, peers).keys(),
                7,
                List.of(),
                Set.of(),
                PeerSet.Place.DEFAULT,
                _ -> true);
    }
}
