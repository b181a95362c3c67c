package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests purges, and their effect on fetches that are in progress. */
class PurgeHandlerTest {
    private static final String KEY = "img/a";
    private static final String PATH = "/cache/" + KEY;

    @TempDir Path folder;

    private VirtualEdge rig(TaggedOrigin origin) throws Exception {
        return VirtualEdge.start(
                folder,
                EdgeRig.routes(origin.origin().address()),
                edge -> new FakeCluster(edge::apply));
    }

    /**
     * Triggers a sweep and waits for it. The next sweep cannot start for several seconds, so the
     * test's lookups run before it.
     */
    private static void sweepOnce(VirtualEdge rig) {
        rig.cluster().apply(new Purge(Target.TAGS, List.of("none"), false));
        rig.passUntil(() -> rig.edge().counters().sweeps.sum() == 1, () -> "no sweep");
    }

    private static Purge purge(Target target, boolean soft) {
        return switch (target) {
            case KEYS -> new Purge(target, List.of(KEY), soft);
            case PREFIX -> new Purge(target, List.of("img/"), soft);
            case TAGS -> new Purge(target, List.of("t"), soft);
            case ALL -> new Purge(target, List.of(), soft);
        };
    }

    private static String json(Target target) {
        return switch (target) {
            case KEYS -> "{\"keys\":[\"" + KEY + "\"]}";
            case PREFIX -> "{\"prefix\":\"img/\"}";
            case TAGS -> "{\"tags\":[\"t\"]}";
            case ALL -> "{\"all\":true}";
        };
    }

    @ParameterizedTest
    @EnumSource
    void aPurgedObjectIsFetchedAgain(Target target) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            sweepOnce(rig);
            assertEquals("v001", rig.get(PATH).body());
            HttpResponse<String> answer = rig.send("POST", "/purge", json(target));

            assertEquals(200, answer.statusCode());
            String found = target == Target.KEYS ? ",\"found\":true" : "";
            assertEquals("{\"index\":12" + found + "}\n", answer.body());
            assertEquals(
                    "application/json", answer.headers().firstValue("Content-Type").orElse(""));
            assertEquals("v002", rig.get(PATH).body(), "fetched whole: nothing is validated");
            assertEquals("v002", rig.get(PATH).body());
            assertEquals(2, origin.requests());
            assertEquals(2, rig.edge().counters().purgesApplied.sum());
            assertEquals(target == Target.KEYS ? 0 : 1, rig.edge().counters().foundPurged.sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSoftPurgedObjectIsValidatedAndThenFresh(Target target) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            sweepOnce(rig);
            rig.get(PATH);
            rig.send("POST", "/purge", json(target).replace("}", ",\"soft\":true}"));
            HttpResponse<String> validated = rig.get(PATH);
            HttpResponse<String> hit = rig.get(PATH);

            assertEquals("v001", validated.body());
            assertThat(EdgeRig.status(validated)).contains("fwd=stale; fwd-status=304");
            assertThat(EdgeRig.status(hit)).contains("hit");
            assertEquals(2, origin.requests());
            assertEquals(1, rig.edge().counters().foundPurged.sum());
        }
    }

    @Test
    void aSoftPurgedObjectCanBeServedDuringValidation() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("CDN-Cache-Control: max-age=60, stale-while-revalidate=60\r\n");
            origin.changes();
            rig.get(PATH);
            rig.cluster().apply(purge(Target.TAGS, true));

            HttpResponse<String> stale = rig.get(PATH);
            assertEquals("v001", stale.body());
            assertThat(EdgeRig.status(stale)).contains("hit; ttl=-1");
            assertEquals(2, rig.edge().counters().stored.sum());
            assertEquals("v002", rig.get(PATH).body());
        }
    }

    @Test
    void staleWindowStartsAtTheSoftPurge() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("CDN-Cache-Control: max-age=60, stale-while-revalidate=2\r\n");
            origin.changes();
            sweepOnce(rig);
            rig.get("/cache/requested");
            rig.get("/cache/swept");
            rig.cluster().apply(purge(Target.TAGS, true));

            rig.pass(Duration.ofSeconds(3));
            assertEquals(1, rig.edge().counters().sweeps.sum());
            assertEquals("v003", rig.get("/cache/requested").body());
            rig.passUntil(() -> rig.edge().counters().sweeps.sum() == 2, () -> "no sweep");
            assertEquals("v004", rig.get("/cache/swept").body());
        }
    }

    @ParameterizedTest
    @CsvSource({"KEYS, //example.com/a?z=1&b=2", "PREFIX, //example.com/a?z=1"})
    void purgeMatchesAcrossEdgesWithDifferentKeyRules(Target target, String name) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.origin().address()));
            rig.edge().activate(new Routes(List.of(rule.with(RouteKey.SORT_QUERY, true))));
            assertThat(rig.ask("GET", "example.com", "/a?z=1&b=2")).endsWith("v001");

            rig.cluster().apply(new Purge(target, List.of(name), false));
            assertThat(rig.ask("GET", "example.com", "/a?z=1&b=2")).endsWith("v002");
        }
    }

    @Test
    @Tag("long")
    void namesThatGrowTooLargeAreRejected() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            // Each entry expands to two names, which are six times as long once they are
            // percent-encoded.
            String many =
                    IntStream.range(0, 404)
                            .mapToObj(i -> i + "\\u00e9".repeat(430))
                            .collect(Collectors.joining("\",\""));
            for (String keys : List.of("a".repeat(20_000), many)) {
                HttpResponse<String> purge =
                        rig.send("POST", "/purge", "{\"keys\":[\"" + keys + "\"]}");
                assertEquals(
                        "Nothing was purged because the request is too large. Send fewer or shorter"
                                + " names.\n",
                        purge.body());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"xkey, a", "Cache-Tag, a", "X-Cache-Tags, cat(1)", "Surrogate-Key, a|b"})
    void purgesAnUploadByItsTagHeader(String field, String tag) throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            assertEquals(201, rig.send("PUT", PATH, "upload", field, tag).statusCode());
            assertEquals(
                    200,
                    rig.send("PURGE", "/", "", field, tag, "xkey-softpurge", "other").statusCode());
            assertEquals(404, rig.get(PATH).statusCode());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"public, max-age=0, must-revalidate", "no-cache, max-age=3600"})
    void alreadyExpiredUploadReplacesNothing(String cacheControl) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            assertEquals(
                    201, rig.send("PUT", PATH, "old", "Cache-Control", "no-cache").statusCode());
            assertEquals(
                    400, rig.send("PUT", PATH, "new", "Cache-Control", cacheControl).statusCode());
            assertEquals("old", rig.get(PATH).body());
        }
    }

    @Test
    void keyResemblingPurgeAllIsTreatedLiterally() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            assertEquals(201, rig.send("PUT", "/cache///", "x").statusCode());
            assertEquals(204, rig.send("DELETE", "/cache///", "").statusCode());
            assertEquals(404, rig.get("/cache///").statusCode());
        }
    }

    @Test
    void noOriginCanConfirmAPurge() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.origin().address()));
            rig.edge().activate(new Routes(List.of(rule.when(Conditions.ofHost("127.0.0.1")))));
            rig.cluster().cutOff(new Cluster.PendingNode(7, 0, 3_600_000));

            HttpResponse<String> purge = rig.send("POST", "/purge", json(Target.ALL));
            String status = purge.headers().firstValue("Location").orElseThrow();
            assertEquals(
                    202, rig.get(status, "Authorization", "Bearer " + EdgeRig.TOKEN).statusCode());
            assertEquals("v001", rig.get("/purge/of-the-site").body());
            // This method is also accepted where all paths belong to the origin.
            assertTrue(rig.send("PURGE", "/a", "").headers().firstValue("Location").isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" b", "a, b"})
    void rejectsAnInvalidTag(String tag) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            assertEquals(
                    400, rig.send("POST", "/purge", "{\"tags\":[\"" + tag + "\"]}").statusCode());
        }
    }

    @Test
    void servesASoftPurgedObjectOnError() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("CDN-Cache-Control: max-age=60, stale-if-error=60\r\n");
            rig.get(PATH);
            rig.cluster().apply(purge(Target.ALL, true));
            origin.fails();

            assertEquals("v001", rig.get(PATH).body());
            assertEquals(1, rig.edge().traffic().total().requests(List.of(Outcome.STALE)));
        }
    }

    @Test
    void possiblyPurgedObjectIsNotRevalidatedOrServedStale() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds(
                    "CDN-Cache-Control: max-age=60, stale-if-error=60,"
                            + " stale-while-revalidate=60\r\n");
            rig.get(PATH);
            rig.get("/cache/other");
            rig.cluster().missed();

            assertThat(EdgeRig.status(rig.get(PATH))).contains("fwd=uri-miss");
            assertThat(EdgeRig.status(rig.get(PATH))).contains("hit");
            origin.fails();
            assertEquals(503, rig.get("/cache/other").statusCode());
            assertEquals(0, rig.edge().traffic().total().requests(List.of(Outcome.STALE)));
        }
    }

    @Test
    void removesStaleOrPossiblyPurgedOriginlessObjects() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply))) {
            rig.send("PUT", "/cache/img/a", "a");
            rig.send("PUT", "/cache/b", "b");
            rig.cluster().apply(purge(Target.PREFIX, true));
            assertEquals(404, rig.get("/cache/img/a").statusCode());
            assertEquals("b", rig.get("/cache/b").body());

            rig.cluster().missed();
            assertEquals(404, rig.get("/cache/b").statusCode());
            assertEquals(404, rig.get("/cache/img/a").statusCode());
        }
    }

    @Test
    void aReplayedPurgeRemovesOnlyOlderObjects() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            long index = rig.cluster().apply(Purges.key(KEY));
            rig.get(PATH);

            assertEquals(0, rig.edge().apply(index, Purges.key(KEY)));
            assertEquals("v001", rig.get(PATH).body());
            assertEquals(1, rig.edge().apply(index + 1, Purges.key(KEY)));
            assertEquals("v002", rig.get(PATH).body());
        }
    }

    @Test
    void everyVariantOfAKeyIsPurged() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("Vary: Accept-Language\r\n");
            rig.get(PATH, "Accept-Language", "de");
            rig.get(PATH, "Accept-Language", "fr");
            long index = rig.cluster().apply(new Purge(Target.TAGS, List.of("none"), false));
            rig.get(PATH, "Accept-Language", "it");

            assertEquals(1, rig.edge().apply(index, Purges.key(KEY)), "two of three are older");
            assertEquals("v003", rig.get(PATH, "Accept-Language", "it").body());
            assertEquals("v004", rig.get(PATH, "Accept-Language", "fr").body());
            rig.cluster().apply(Purges.key(KEY));
            assertEquals("v005", rig.get(PATH, "Accept-Language", "it").body());
        }
    }

    // ---- Purges during a fetch.

    @ParameterizedTest
    @CsvSource({
        "KEYS, false", "PREFIX, false", "TAGS, false", "ALL, false",
        "KEYS, true", "PREFIX, true", "TAGS, true", "ALL, true",
    })
    void aFillFromBeforeThePurgeIsNeitherJoinedNorPublished(Target target, boolean soft)
            throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            CountDownLatch goOn = origin.hold();
            Call filling = rig.begin(PATH);
            assertEquals("v0", filling.read(2));
            rig.cluster().apply(purge(target, soft));
            Call later = rig.begin(PATH);
            assertEquals(2, origin.requests());
            goOn.countDown();

            assertEquals("v001", filling.get().body(), "who asked before gets it whole");
            assertEquals("v002", later.get().body());
            assertEquals("v002", rig.get(PATH).body());
            assertEquals(2, origin.requests());
            assertEquals(1, rig.edge().counters().superseded.sum());
        }
    }

    /** The tags are unknown until the head arrives, so requests that joined before that retry. */
    @Test
    void collapsedRequestRetriesAfterAnEarlyTagPurge() throws Exception {
        CountDownLatch headMayCome = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    boolean first = request.field("X-First") != null;
                    if (first) {
                        with.await(headMayCome);
                    }
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nCache-Tag: t\r\n"
                                    + "Content-Length: 3\r\n\r\n"
                                    + (first ? "old" : "new"));
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                EdgeRig.routes(origin.address()),
                                edge -> new FakeCluster(edge::apply))) {
            Call leader = rig.begin("GET", PATH, "", "X-First", "1");
            assertEquals(1, origin.requests().size());
            rig.cluster().apply(purge(Target.TAGS, false));
            Call follower = rig.begin(PATH);
            assertEquals(1, rig.edge().counters().collapsed.sum());
            headMayCome.countDown();

            assertEquals("old", leader.get().body());
            assertEquals("new", follower.get().body());
            assertEquals("new", rig.get(PATH).body());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aValidationFromBeforeThePurgeFreshensNothing(Target target) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().apply(purge(Target.ALL, true));
            CountDownLatch goOn = origin.hold();
            Call validated = rig.begin(PATH);
            assertEquals(2, origin.requests());
            rig.cluster().apply(purge(target, false));
            goOn.countDown();

            assertEquals("v001", validated.get().body());
            assertEquals("v002", rig.get(PATH).body(), "fetched whole");
        }
    }

    /** The tag is unknown until the 304 arrives, as with the head of a complete response. */
    @Test
    void aJoinedRequestRetriesIfTheNewTagOfA304WasPurged() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            rig.cluster().apply(purge(Target.ALL, true));
            origin.confirmsWithTag("u");
            CountDownLatch goOn = origin.hold();
            Call leader = rig.begin(PATH);
            assertEquals(2, origin.requests());
            rig.cluster().apply(new Purge(Target.TAGS, List.of("u"), false));
            Call follower = rig.begin(PATH);
            assertEquals(1, rig.edge().counters().collapsed.sum());
            goOn.countDown();

            assertEquals("v001", leader.get().body());
            assertEquals("v001", follower.get().body());
            assertEquals(3, origin.requests(), "asked after the purge");
        }
    }

    /** The soft purge would allow stale-if-error, but the later hard purge forbids it. */
    @ParameterizedTest
    @EnumSource
    void objectPurgedDuringRevalidationIsNotServedOnError(Target target) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            origin.adds("CDN-Cache-Control: max-age=60, stale-if-error=60\r\n");
            rig.get(PATH);
            rig.cluster().apply(purge(Target.ALL, true));
            CountDownLatch goOn = origin.hold();
            Call validated = rig.begin(PATH);
            assertEquals(2, origin.requests());
            rig.cluster().apply(purge(target, false));
            origin.fails();
            goOn.countDown();

            assertEquals(503, validated.get().statusCode());
        }
    }

    // ---- Outcomes.

    @Test
    void aDeleteReturnsTheOutcomeOfThePurge() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get(PATH);
            assertEquals(204, rig.send("DELETE", PATH, "").statusCode());
            assertEquals(404, rig.send("DELETE", PATH, "").statusCode());

            rig.cluster().holdPurges();
            Call waiting = rig.begin("DELETE", PATH, "");
            FakeCluster.Held held = rig.cluster().nextHeld();
            assertEquals(Purges.key(KEY), held.purge());
            rig.get(PATH);
            assertEquals(false, waiting.isDone(), "no answer before the order is in force");
            held.answer().accept(new Cluster.Outcome.Committed(99, true, List.of()));
            assertEquals(204, waiting.get().statusCode());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NO_LEADER, The outcome is unknown",
        "TIMEOUT, The outcome is unknown",
        "OVERLOADED, Nothing was changed",
        "REJECTED, Nothing was changed",
    })
    void anUnconfirmedPurgeIsReported(Cluster.Reason reason, String sentence) throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.cluster().rejectPurges(new Cluster.Outcome.Unknown(reason, "it failed"));
            List<HttpResponse<String>> answers =
                    List.of(
                            rig.send("DELETE", PATH, ""),
                            rig.send("POST", "/purge", "{\"all\":true}"),
                            rig.send("PUT", PATH, "mine"));
            for (HttpResponse<String> answer : answers) {
                assertEquals(503, answer.statusCode());
                assertEquals("1", answer.headers().firstValue("Retry-After").orElse(""));
                assertThat(answer.body()).startsWith("It failed. " + sentence);
            }
            assertEquals("v001", rig.get(PATH).body(), "the upload is dropped");
        }
    }

    @Test
    void anOutcomeAfterTheClientDisconnectedIsIgnored() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.cluster().holdPurges();
            Call leaving = rig.begin("DELETE", PATH, "");
            FakeCluster.Held held = rig.cluster().nextHeld();
            leaving.disconnect();
            held.answer().accept(new Cluster.Outcome.Committed(99, true, List.of()));

            assertEquals("v001", rig.get(PATH).body());
        }
    }

    @Test
    void anInvalidPurgeBodyIsRejected() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            HttpResponse<String> unknown = rig.send("POST", "/purge", "{\"kyes\":[\"a\"]}");
            assertEquals(400, unknown.statusCode());
            assertThat(unknown.body()).startsWith("Unknown field \"kyes\"");
            assertEquals(400, rig.send("POST", "/purge", "").statusCode());

            HttpResponse<String> wrongMethod = rig.get("/purge");
            assertEquals(405, wrongMethod.statusCode());
            assertEquals("POST", wrongMethod.headers().firstValue("Allow").orElse(""));
            String large = " ".repeat(ObjectApi.MAX_PURGE_BYTES + 1);
            assertEquals(413, rig.send("POST", "/purge", large).statusCode());
            assertEquals(0, rig.edge().counters().purgesApplied.sum());
            assertEquals(0, origin.requests(), "the path is the node's own");
        }
    }

    @Test
    void aPurgeNeedsWriteAccess() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            String[] proxied = {"X-Forwarded-For", "192.0.2.1"};
            String[] foreign = {"Origin", "https://evil.example"};
            assertEquals(401, rig.send("POST", "/purge", "{\"all\":true}", proxied).statusCode());
            assertEquals(401, rig.send("POST", "/purge", "{\"all\":true}", foreign).statusCode());
            assertEquals(0, rig.edge().counters().purgesApplied.sum());
        }
    }

    @Test
    void unsafeRequestInvalidatesLocallyThenOnPeers() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            rig.get("/page");
            rig.send("POST", "/page", "x");

            String key = "//127.0.0.1:" + rig.port() + "/page";
            List<Purge> soon = rig.cluster().submitted();
            rig.passUntil(() -> !soon.isEmpty(), () -> "nothing is purged elsewhere");
            assertEquals(
                    List.of(new Purge(Target.KEYS, List.of(key), Purge.Mode.INVALIDATE)), soon);
            assertEquals("v003", rig.get("/page").body());
        }
    }

    @Test
    void unsafeRequestInvalidatesObjectsHeldOnlyByPeers() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            var address =
                    new PeerAddress(
                            "n2.example.com", 8080, Set.of(KeyFingerprint.ofBytes(new byte[32])));
            List<PeerSet.Peer> drained =
                    List.of(new PeerSet.Peer(2, address, PeerSet.Place.DEFAULT));
            rig.edge()
                    .replacePeers(
                            new PeerSet(
                                    1,
                                    List.of(),
                                    Set.of(),
                                    0,
                                    drained,
                                    Set.of(),
                                    PeerSet.Place.DEFAULT,
                                    _ -> true));
            // The cluster would reject a purge with this name.
            assertThat(rig.ask("POST", "localhost", "/page?\205", "Content-Length: 0"))
                    .startsWith("HTTP/1.1 200");
            rig.send("POST", "/page", "x");
            List<Purge> soon = rig.cluster().submitted();
            rig.passUntil(() -> !soon.isEmpty(), () -> "nothing is purged elsewhere");
            assertEquals(
                    List.of(
                            new Purge(
                                    Target.KEYS,
                                    List.of("//127.0.0.1:" + rig.port() + "/page"),
                                    Purge.Mode.INVALIDATE)),
                    soon);
        }
    }

    @Test
    @Tag("long")
    void singleEdgePurgesOnlyCachedObjectsOncePerSecond() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            for (int i = 0; i < 50; i++) {
                rig.send("POST", "/never-cached/" + i, "x");
            }
            assertEquals(List.of(), rig.cluster().submitted());

            for (int i = 0; i < 50; i++) {
                rig.get("/page/" + i);
                rig.send("POST", "/page/" + i, "x");
            }
            List<Purge> soon = rig.cluster().submitted();
            rig.passUntil(
                    () -> soon.stream().mapToInt(purge -> purge.names().size()).sum() == 50,
                    soon::toString);
            assertTrue(soon.size() <= 2, soon::toString);
        }
    }

    @Test
    @Tag("long")
    void aPurgeDoesNotAffectOtherFills() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = rig(origin)) {
            CountDownLatch hold = origin.hold();
            Call download = rig.begin(PATH);
            assertEquals(1, origin.requests());
            for (int i = 0; i < 20_000; i++) {
                rig.cluster().apply(Purges.key("other/" + i));
            }
            hold.countDown();
            assertEquals("v001", download.get().body());
            assertThat(EdgeRig.status(rig.get(PATH))).contains("; hit");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPurgeWithoutAPortMatchesThePagesOfAPeersPort(boolean restarts) throws Exception {
        var address =
                new PeerAddress("localhost", 8081, Set.of(KeyFingerprint.ofBytes(new byte[32])));
        var peer = new PeerSet.Peer(2, address, PeerSet.Place.DEFAULT);
        try (TaggedOrigin origin = TaggedOrigin.inMemory()) {
            try (VirtualEdge rig = rig(origin)) {
                rig.ask("GET", "example.com:8081", "/a");
                rig.edge().replacePeers(PeerSets.of(1, List.of(peer)));
                rig.edge().replacePeers(PeerSet.ALONE);
                rig.settle();
                if (!restarts) {
                    assertSitePurgeMatchesPort8081(rig);
                    return;
                }
            }
            try (VirtualEdge rig = rig(origin)) {
                assertSitePurgeMatchesPort8081(rig);
            }
        }
    }

    private static void assertSitePurgeMatchesPort8081(VirtualEdge rig) throws Exception {
        assertThat(rig.ask("GET", "example.com:8081", "/a")).endsWith("v001");
        rig.cluster().apply(new Purge(Target.PREFIX, List.of("//example.com/"), false));
        assertThat(rig.ask("GET", "example.com:8081", "/a")).endsWith("v002");
    }
}
