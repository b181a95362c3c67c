package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Six simulated nodes in three zones copy popular pages from each other. Each zone has the nodes n
 * and n + 3. Every scenario also checks that no prefetch reaches the origin.
 */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("NullAway.Init") // Initialized when the cluster starts.
class PopularObjectsSimulationTest {
    private static final String HOST = "blog.example.com";

    /** The quotes around a key keep {@link SimZones} from adding a shield. */
    private static final String SITES =
            """
            sites:
              example.com: http://localhost:1
              blog.example.com:
                "origin": http://localhost:1
                shield: off
                request-headers: { Cache-Control: "" }
                routes:
                  - { path: "/off/**", prefetch: off }
                  - { path: "/restricted/**", allow: 192.0.2.1 }
            """;

    /** This is long enough for a report to the catalog and the round after it. */
    private static final int SETTLE_SECONDS = 12;

    /** This bit of an even seed turns on {@link NodePlan#hasFilms}, which makes slices tiny. */
    private static final long FILMS_BIT = 4;

    @TempDir Path folder;
    private final List<RequestHead> atOrigin = new ArrayList<>();
    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private String body;
    private String cacheControl;

    @SeededTest
    @Tag("long")
    void copiesBreakNoRuleOfPurgesOrSharingUnderFaults(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(2, 8),
                seed ->
                        NodeSimulation.liveWithCopies(
                                seed, counts, seeds.isReplay() ? System.out::println : null));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts.get("copies")).isPositive();
        }
    }

    @SeededTest
    void eachZoneGetsOneCopyWhereItsVisitorsFindIt(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    get(1, "/once");
                    makePopular("/a");
                    assertThat(holders("/a", 2, 5)).hasSize(1);
                    assertThat(holders("/a", 3, 6)).hasSize(1);
                    assertThat(holders("/once", 2, 3, 5, 6)).isEmpty();

                    assertThat(get(holders("/a", 2, 5).getFirst(), "/a")).contains("; hit");
                    assertThat(get(holders("/a", 3).isEmpty() ? 3 : 6, "/a")).contains("peer-");
                    get(2, "/a");
                    get(5, "/a");
                    cluster.runFor(SETTLE_SECONDS);
                    assertThat(atOrigin).hasSize(2);
                    assertThat(attempts()).isEqualTo(2);
                    assertThat(copies()).isEqualTo(2);
                    assertThat(copiedBytes()).isEqualTo(2L * body.length());
                    assertThat(sum(each -> each.mechanisms.waitsAvoided(Mechanism.ZONES)))
                            .isEqualTo(2);
                });
    }

    @SeededTest
    @Tag("long")
    void aCopyIsNoHitAndLeavesTheClusterIdle(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    setPrefetching(false);
                    makePopular("/a");
                    assertThat(attempts()).isZero();
                    long index = edge(1).appliedIndex();
                    int hits = edge(1).policyHits() + edge(4).policyHits();

                    setPrefetching(true);
                    cluster.runFor(SETTLE_SECONDS);
                    assertThat(copies()).isEqualTo(2);
                    assertThat(edge(1).policyHits() + edge(4).policyHits()).isEqualTo(hits);
                    cluster.runFor(30);
                    assertThat(edge(1).appliedIndex()).isEqualTo(index);
                    assertThat(attempts()).isEqualTo(2);
                });
    }

    @SeededTest
    @Tag("long")
    void excludedAndShortLivedObjectsAreNotCopied(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    makePopular("/off/a", "/restricted/a");
                    cacheControl = "max-age=25";
                    makePopular("/brief");
                    assertThat(attempts()).isZero();
                });
    }

    @SeededTest
    void aPeerWithoutAFreshCopyDoesNotFetchOne(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    cacheControl = "max-age=5, stale-while-revalidate=600";
                    get(1, "/stale");
                    cacheControl = "max-age=5";
                    get(1, "/expired");
                    cluster.runFor(6);
                    for (String path : List.of("/stale", "/expired", "/absent")) {
                        copyToNode2(path);
                    }
                    cluster.runFor(3);
                    assertThat(attempts()).isEqualTo(3);
                    assertThat(copies()).isZero();
                    assertThat(atOrigin).hasSize(2);
                    assertThat(sum(each -> each.originFailures.sum())).isZero();
                });
    }

    @SeededTest
    @Tag("long")
    void aVisitorDoesNotWaitForACopy(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    get(1, "/a");
                    cluster.simulation().network().isolate(4);
                    edge(2).core().refresher().copy(url("/a"), List.of(4), (_, _) -> {});
                    cluster.simulation().await("no copy starts", 1, () -> attempts() == 1);
                    long start = nodes.world().nowNanos();
                    get(2, "/a");
                    assertThat(nodes.world().nowNanos() - start).isLessThan(150 * World.MILLI);
                });
    }

    @SeededTest
    void aPurgeWinsAgainstACopyInFlight(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (int millis = 0; millis < 1_200; millis += 100) {
                        String path = "/race" + millis;
                        get(1, path);
                        nodes.world().after(600 * World.MILLI, () -> copyToNode2(path));
                        nodes.world().after(millis * World.MILLI, () -> purgePrefix(path));
                        cluster.runFor(3);
                        assertThat(get(2, path)).doesNotContain("; hit", "peer-");
                    }
                    assertThat(copies()).isBetween(1L, 11L);
                });
    }

    @SeededTest
    @Tag("long")
    void attemptsEndUntilTheCatalogListsANewResponse(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    // A copy cannot select this variant, because it carries no visitor's headers.
                    makePopular("/by-language");
                    cluster.runFor(70);
                    makePopular("/by-language");
                    assertThat(attempts()).isEqualTo(2 * 3);
                    assertThat(copies()).isZero();

                    purgePrefix("/");
                    cluster.runFor(3);
                    makePopular("/by-language");
                    assertThat(attempts()).isEqualTo(2 * 4);
                });
    }

    @SeededTest
    @Tag("long")
    void aRejectedResponseIsTransferredOnce(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    List.of(2, 3, 5, 6).forEach(id -> edge(id).stopAdmitting());
                    for (int i = 0; i < 4; i++) {
                        makePopular("/a");
                    }
                    assertThat(copies()).isZero();
                    assertThat(copiedBytes()).isEqualTo(2L * body.length());
                });
    }

    @SeededTest
    @Tag("long")
    void anEvictedObjectIsNotCopiedBack(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (int id : List.of(2, 5)) {
                        get(id, "/a");
                    }
                    for (int id : List.of(2, 5)) {
                        edge(id).startEvicting();
                        get(id, "/other" + id);
                    }
                    makePopular("/a");
                    assertThat(holders("/a", 2, 5)).isEmpty();
                    assertThat(holders("/a", 3, 6)).hasSize(1);
                });
    }

    @SeededTest
    @Tag("long")
    void anObjectIsRenewedOnlyWhileTheZoneUsesIt(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (int i = 0; i < 5; i++) {
                        expireAndMakePopular();
                    }
                    assertThat(copies()).isEqualTo(2 * 3);
                    assertThat(copiedBytes()).as("unchanged bodies").isEqualTo(2L * body.length());

                    get(2, "/a");
                    expireAndMakePopular();
                    assertThat(copies()).isEqualTo(2 * 3 + 1);
                });
    }

    private void expireAndMakePopular() {
        nodes.zones().skip(3_600_000);
        makePopular("/a");
        cluster.runFor(SETTLE_SECONDS);
    }

    @SeededTest
    @Tag("long")
    void theBudgetGoesToTheMostPopularObjects(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    cluster.drain(5);
                    setPrefetching(false);
                    // A tenth of the cache has room for two of these.
                    body = "x".repeat(400_000);
                    makePopular("/a", "/b", "/b", "/c", "/d", "/d");
                    setPrefetching(true);
                    cluster.runFor(SETTLE_SECONDS);
                    assertThat(pathsOn(2, "/a", "/b", "/c", "/d")).containsExactly("/b", "/d");
                    assertThat(pathsOn(5, "/a", "/b", "/c", "/d")).isEmpty();

                    // The remaining 36 KB have to grow for some time before this object fits.
                    body = "x".repeat(50_000);
                    makePopular("/e");
                    assertThat(holders("/e", 2)).isEmpty();
                    cluster.runFor(45);
                    makePopular("/e");
                    assertThat(holders("/e", 2)).hasSize(1);
                });
    }

    @SeededTest
    @Tag("long")
    void anEmptyNodeFillsAQuarterOfItsCacheFromItsOwnZone(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    String[] paths = {"/a", "/b", "/c", "/d", "/e", "/f", "/g"};
                    body = "x".repeat(400_000);
                    makePopular(paths);
                    restartEmpty(4);
                    cluster.runFor(SETTLE_SECONDS);
                    assertThat(pathsOn(4, paths)).hasSize(5);
                });
    }

    @SeededTest
    @Tag("long")
    void anEmptyNodeTriesAgainIfItsPeerWasDown(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    get(4, "/a");
                    get(4, "/a");
                    get(4, "/a");
                    cluster.runFor(SETTLE_SECONDS);
                    cluster.kill(4);
                    restartEmpty(1);
                    cluster.runFor(SETTLE_SECONDS);
                    assertThat(holders("/a", 1)).isEmpty();
                    cluster.start(4);
                    cluster.runFor(25);
                    assertThat(holders("/a", 1)).hasSize(1);
                });
    }

    @SeededTest
    @Tag("long")
    void aSlicedObjectIsNotCopied(Seeds seeds) {
        seeds.forEach(1, seed -> simulate((seed | FILMS_BIT) & ~1, this::watchAFilm));
    }

    private void watchAFilm() {
        // Every node has fetched the film at its start, so let those responses expire.
        nodes.zones().skip(7_200_000);
        var film = new Key(4, false);
        for (int i = 0; i < 4; i++) {
            nodes.traffic().read(1, film, _ -> {});
            cluster.runFor(3);
        }
        cluster.runFor(SETTLE_SECONDS);
        assertThat(edge(1).core().inspector().find(film.url())).isNotNull();
        assertThat(attempts()).isZero();
    }

    private void simulate(Seeds seeds, Runnable scenario) {
        seeds.forEach(1, seed -> simulate(seed & ~FILMS_BIT, scenario));
    }

    private void simulate(long seed, Runnable scenario) {
        Path directory = folder.resolve("seed" + seed);
        body = "a page";
        cacheControl = "max-age=3600";
        atOrigin.clear();
        try (var started =
                new ScriptedCluster(
                        seed,
                        3,
                        directory,
                        simulation ->
                                nodes =
                                        NodeSimulation.scripted(simulation, seed, directory)
                                                .withSites(SITES, this::respond)
                                                .withCopies())) {
            cluster = started;
            cluster.runFor(SETTLE_SECONDS);
            scenario.run();
            assertThat(atOrigin).noneMatch(each -> each.fields().contains("Sec-Purpose"));
        }
        NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
    }

    private Origin.Response respond(RequestHead request) {
        atOrigin.add(request);
        Fields.Builder fields =
                Fields.builder()
                        .add("Cache-Control", cacheControl)
                        .add("ETag", "\"same\"")
                        .add("Content-Length", String.valueOf(body.length()));
        boolean isByLanguage = request.target().equals("/by-language");
        fields.add("Vary", isByLanguage ? "Accept-Language" : "Accept-Encoding");
        return new Origin.Response(new ResponseHead(200, fields.build()), body);
    }

    private void makePopular(String... paths) {
        for (String path : paths) {
            get(1, path);
            get(1, path);
            assertThat(get(1, path)).contains("; hit");
        }
        cluster.runFor(SETTLE_SECONDS);
    }

    /** Requests a page and returns its {@code Cache-Status}. */
    private String get(int node, String path) {
        List<ResponseHead> heads = new ArrayList<>();
        var request =
                new RequestHead("GET", "https", HOST, path, Fields.of("Accept-Language", "en"));
        nodes.traffic().send(node, request, "", (head, _, _) -> heads.add(head));
        nodes.awaitResponse(node, path, () -> !heads.isEmpty());
        return String.valueOf(heads.getFirst().fields().first("Cache-Status"));
    }

    private void purgePrefix(String path) {
        nodes.traffic()
                .purge(2, new Purge(Purge.Target.PREFIX, List.of(url(path)), false), _ -> {});
    }

    private void copyToNode2(String path) {
        edge(2).core().refresher().copy(url(path), List.of(1), (_, _) -> {});
    }

    private void restartEmpty(int id) {
        cluster.kill(id);
        nodes.emptySlab(id);
        cluster.start(id);
    }

    private void setPrefetching(boolean isOn) {
        nodes.edges().forEach(edge -> edge.setPrefetching(isOn));
    }

    private List<Integer> holders(String path, Integer... ids) {
        return Stream.of(ids)
                .filter(id -> edge(id).core().inspector().find(url(path)) != null)
                .toList();
    }

    private List<String> pathsOn(int id, String... paths) {
        return Stream.of(paths).filter(path -> !holders(path, id).isEmpty()).toList();
    }

    private long attempts() {
        return sum(each -> each.prefetches.sum());
    }

    private long copies() {
        return sum(each -> each.mechanisms.copies());
    }

    private long copiedBytes() {
        return sum(each -> each.mechanisms.copiedBytes());
    }

    private long sum(ToLongFunction<EdgeCounters> counter) {
        return nodes.edges().stream().map(edge -> edge.core().counters()).mapToLong(counter).sum();
    }

    private SimEdge edge(int id) {
        return Objects.requireNonNull(nodes.edge(id));
    }

    private static String url(String path) {
        return "https://" + HOST + path;
    }
}
