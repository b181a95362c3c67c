package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.testing.LinearTime;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that neither reaching a limit nor a 304 response can restore purged content. The origin's
 * validator never changes.
 */
@Tag("long")
class PurgeLimitsTest {
    private static final String PATH = "/cache/a";

    private final TaggedOrigin origin = TaggedOrigin.inMemory();

    @SuppressWarnings("NullAway.Init") // Initialized by start().
    private VirtualEdge rig;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        rig =
                VirtualEdge.start(
                        folder,
                        EdgeRig.routes(origin.origin().address()),
                        Limits.DEFAULTS,
                        EdgeRig.SLAB_BYTES,
                        edge -> new FakeCluster(edge::apply));
        // Trigger a sweep now. The next one starts several seconds later, after the test's lookups.
        purge("none");
        rig.settle();
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private void purge(String tag) {
        rig.cluster().apply(new Purge(Target.TAGS, List.of(tag), false));
    }

    private void makeStale() {
        rig.cluster().apply(new Purge(Target.KEYS, List.of("a"), true));
    }

    private static List<String> tags(int count) {
        return IntStream.range(0, count).mapToObj(i -> "cat_p_" + i).toList();
    }

    /** Purges more tags than the table of a {@link FakeCluster} holds. */
    private void overflowTheTable() {
        tags(2500).forEach(this::purge);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "tags"})
    void aLargePurgeIsSplitIntoEntriesThatTheLeaderAccepts(String target) throws IOException {
        List<String> names = tags(600).stream().map(name -> name + "x".repeat(240)).toList();
        String body = "{\"%s\":[\"%s\"]}".formatted(target, String.join("\",\"", names));

        assertEquals(200, rig.send("POST", "/purge", body).statusCode());

        assertThat(rig.cluster().submitted())
                .hasSize(2)
                .allMatch(part -> String.join("", part.names()).length() <= Purge.MAX_BYTES)
                .flatExtracting(Purge::names)
                .isEqualTo(names);
    }

    @Test
    void purgingManyVariantsOfOneKeyTakesLinearTime() throws IOException {
        rig.get(PATH);
        LinearTime.assertLinear(
                "variants",
                4000,
                count -> tags(count).stream().map(digest -> "a#variant=" + digest).toList(),
                names -> {
                    rig.cluster().apply(new Purge(Target.KEYS, names, false));
                    rig.settle();
                });
    }

    @Test
    void manyPrefixesRemoveTheirPagesAndNoOthers() throws IOException {
        rig.get("/cache/p/0/page");
        rig.get("/cache/other");
        for (int i = 0; i < 3000; i++) {
            rig.cluster().apply(new Purge(Target.PREFIX, List.of("p/" + i + "/"), false));
        }
        assertEquals("v003", rig.get("/cache/p/0/page").body());
        assertEquals("v002", rig.get("/cache/other").body());
        assertEquals(3, origin.requests());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 128, 7999})
    void anyOf8000TagsPurgesTheResponse(int purged) throws IOException {
        origin.adds("X-Magento-Tags: " + String.join(",", tags(8000)) + "\r\n");
        rig.get(PATH);
        purge("other");
        assertEquals("v001", rig.get(PATH).body());
        makeStale();
        assertEquals("v001", rig.get(PATH).body());
        assertEquals(2, origin.requests());

        purge("cat_p_" + purged);
        assertEquals("v002", rig.get(PATH).body());
    }

    @Test
    void doesNotStoreAResponseWithAnUnpurgeableTag() throws IOException {
        String tooMany = String.join(",", tags(CacheTag.MAX_TAGS));
        for (String tags : List.of("x".repeat(CacheTag.MAX_TAG_CHARS + 1), "\u00fc", tooMany)) {
            origin.adds("Cache-Tags: " + tags + "\r\n");
            String status = EdgeRig.status(rig.get(PATH));
            assertThat(status).endsWith("detail=tags");
        }
        assertEquals(0, rig.edge().storage().objects());
    }

    @Test
    void rejectsAnUploadWithAnUnpurgeableTag() throws IOException {
        String tag = "x".repeat(CacheTag.MAX_TAG_CHARS + 1);
        assertEquals(400, rig.send("PUT", PATH, "a", "Cache-Tag", tag).statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "u"})
    void a304AddsTagsAndRemovesNone(String purged) throws IOException {
        rig.get(PATH);
        makeStale();
        origin.confirmsWithTag("u");
        assertEquals("v001", rig.get(PATH).body());
        purge(purged);
        assertEquals("v002", rig.get(PATH).body());
    }

    @Test
    void purgeAppliesEvenIfAConcurrent304OmitsTheTag() throws IOException {
        rig.get(PATH);
        makeStale();
        origin.confirmsWithTag("u");
        CountDownLatch goOn = origin.hold();
        Call validating = rig.begin(PATH);
        purge("t");
        goOn.countDown();
        validating.get();
        assertEquals("v002", rig.get(PATH).body());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void honorsAPurgeBetweenLookupAndRevalidation(boolean isByTag) throws IOException {
        rig.get(PATH);
        makeStale();
        rig.cluster()
                .beforeNextLeaseCheck(
                        isByTag ? () -> purge("t") : () -> rig.cluster().apply(Purges.key("a")));
        assertEquals("v002", rig.get(PATH).body());
        assertNull(origin.origin().requests().getLast().field("If-None-Match"));
    }

    @Test
    void aFetchIsNotStoredIfItsPurgeHasLeftTheTable() throws IOException {
        CountDownLatch goOn = origin.hold();
        Call fetching = rig.begin(PATH);
        purge("t");
        overflowTheTable();
        goOn.countDown();
        fetching.get();
        assertEquals("v002", rig.get(PATH).body());
    }

    @Test
    void unconfirmedUploadSurvivesUnrelatedPurges() throws Exception {
        rig.cluster().holdPurges();
        Call put = rig.begin("PUT", PATH, "upload", "Cache-Tag", "none");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Cluster.Outcome done = rig.cluster().applied(held);
        overflowTheTable();
        held.answer().accept(done);

        assertEquals(201, put.get().statusCode());
        assertEquals("upload", rig.get(PATH).body());
    }

    @Test
    void invalidationsWaitForALeaderAndNoneIsLost() throws IOException {
        rig.cluster().rejectPurges(new Cluster.Outcome.Unknown(Cluster.Reason.NO_LEADER, ""));
        for (int i = 0; i < 1100; i++) {
            rig.get("/page/" + i);
            rig.send("POST", "/page/" + i, "x");
        }
        rig.pass(Duration.ofSeconds(30));
        rig.cluster().rejectPurges(null);
        List<Purge> submitted = rig.cluster().submitted();
        submitted.clear();
        rig.pass(Duration.ofSeconds(30));

        assertEquals(
                List.of(1000, 100), submitted.stream().map(each -> each.names().size()).toList());
    }

    /** A staged upload that a purge may cover blocks the sweep. */
    @Test
    void publishersWaitWhileTheTableWaitsForASweep() throws Exception {
        rig.cluster().holdPurges();
        Call put = rig.begin("PUT", PATH, "upload", "Cache-Tag", "cat_p_0");
        FakeCluster.Held upload = rig.cluster().nextHeld();
        tags(900).forEach(this::purge);
        HttpResponse<String> late = rig.send("POST", "/purge", "{\"tags\":[\"x\"]}");
        assertEquals(503, late.statusCode());
        assertThat(late.body()).contains("Nothing was changed");

        Call waiting = rig.begin("POST", "/purge", "{\"tags\":[\"y\"]}");
        assertFalse(waiting.isDone());
        upload.answer().accept(rig.cluster().applied(upload));
        rig.pass(Duration.ofSeconds(1));
        FakeCluster.Held purge = rig.cluster().nextHeld();
        assertEquals(List.of("y"), purge.purge().names());
        purge.answer().accept(rig.cluster().applied(purge));

        assertEquals(200, waiting.get().statusCode());
        assertEquals(201, put.get().statusCode());
        assertEquals("upload", rig.get(PATH).body(), "it is later than the purge of its tag");
    }
}
