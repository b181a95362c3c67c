package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Checks how a cluster serves the pages of WordPress and Ghost while they are refreshed. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Each run starts its own cluster.
class PresetPagesSimulationTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String SITES =
            """
            sites:
              example.com: http://localhost:1
              shop.example.com: { origin: "http://localhost:1", preset: wordpress, check-hits: off }
            """;

    /** Enough pages that every node owns some and has to ask for others. */
    private static final int PAGES = 9;

    private static final String STYLE_SHEET = "/layout.css?ver=1";
    private static final String BROWSER = "Browser";
    private static final String CRAWLER = "ExampleBot";

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private String content;
    private int renders;
    private boolean isBanned;
    private boolean isClosed;
    private boolean isClosedToNode;
    private boolean isDown;
    private boolean hasStyleSheet;

    /** Applies the faults and rules of the purge and privacy simulations, and adds a shop. */
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(4, 8),
                seed ->
                        NodeSimulation.liveWithPresetPages(
                                seed, counts, seeds.isReplay() ? System.out::println : null));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts)
                    .containsKeys(
                            "confirmed edits",
                            "refreshes for " + Application.HOST,
                            "refreshes for " + Shop.HOST,
                            "stale hits after an order",
                            "stale hits of old pages");
        }
    }

    @SeededTest
    void aPeerHandsOverItsOldPageAndRefreshesItOnce(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    pass(Duration.ofHours(2));
                    assertThat(pages(2, BROWSER)).containsOnly("old");
                    for (int id : IDS) {
                        pages(id, BROWSER);
                        assertThat(pages(id, BROWSER)).containsOnly("new");
                    }
                    assertThat(renders).isEqualTo(PAGES);
                });
    }

    @SeededTest
    void aCrawlerCausesNoRefreshOnAnyNode(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    pass(Duration.ofHours(2));
                    for (int id : List.of(2, 2, 2, 3, 3, 1)) {
                        assertThat(pages(id, CRAWLER)).containsOnly("old");
                    }
                    assertThat(renders).isZero();
                    pass(Duration.ofHours(8));
                    IDS.forEach(id -> assertThat(pages(id, CRAWLER)).containsOnly("new"));
                });
    }

    @SeededTest
    void theClusterPrefetchesEachPageOnceInItsLastHour(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    pass(Duration.ofHours(8));
                    IDS.forEach(this::prefetch);
                    assertThat(renders).isZero();
                    pass(Duration.ofMinutes(70));
                    prefetch(1);
                    pass(Duration.ofHours(2));
                    IDS.forEach(this::prefetch);
                    assertThat(renders).isEqualTo(PAGES);
                    IDS.forEach(id -> assertThat(pages(id, CRAWLER)).containsOnly("new"));
                });
    }

    @SeededTest
    void anOrderDoesNotBringBackAnEditedPageEvenAfterARestart(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    IDS.forEach(id -> pages(id, BROWSER));
                    cluster.kill(3);
                    cluster.runFor(10);
                    send(1, "POST", "/wp-json/wp/v2/posts/1", BROWSER);
                    send(2, "POST", "/?wc-ajax=checkout", BROWSER);
                    cluster.runFor(10);
                    cluster.kill(2);
                    cluster.start(2);
                    cluster.start(3);
                    cluster.runFor(15);
                    IDS.reversed()
                            .forEach(id -> assertThat(pages(id, CRAWLER)).containsOnly("new"));
                });
    }

    @SeededTest
    void anOutageBringsBackAnEditedPageOnNoNodeEvenAfterARestart(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    List.of(2, 2, 3, 3).forEach(id -> pages(id, BROWSER));
                    cluster.kill(3);
                    cluster.runFor(10);
                    Fields editor = Fields.of("Cookie", "wordpress_logged_in_1=x");
                    send(1, "POST", "/wp-json/wp/v2/posts/1", editor);
                    isDown = true;
                    cluster.runFor(10);
                    cluster.kill(2);
                    cluster.start(2);
                    cluster.start(3);
                    cluster.runFor(15);
                    IDS.forEach(id -> assertThat(pages(id, BROWSER)).doesNotContain("old"));
                });
    }

    @SeededTest
    void aVanishedStyleSheetExpiresThePagesOfAllNodesOnce(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (int id : IDS) {
                        pages(id, BROWSER);
                        send(id, "GET", STYLE_SHEET, BROWSER);
                    }
                    hasStyleSheet = false;
                    pass(Duration.ofMinutes(2));
                    for (int asked : IDS) {
                        assertThat(send(asked, "GET", STYLE_SHEET, BROWSER)).isEqualTo("gone");
                        cluster.runFor(2);
                        for (int id : IDS) {
                            assertThat(pages(id, BROWSER)).containsOnly("new");
                        }
                        content = "newer";
                    }
                });
    }

    @SeededTest
    void noNodeStoresTheCaptchaThatAnotherHasReceived(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    pass(Duration.ofHours(2));
                    isBanned = true;
                    assertThat(pages(1, BROWSER)).containsOnly("old");
                    IDS.forEach(this::prefetch);
                    for (int id : List.of(1, 2, 3, 1, 2, 3)) {
                        assertThat(pages(id, BROWSER)).containsOnly("new");
                    }
                });
    }

    @SeededTest
    void everyNodeShowsTheMaintenancePageUntilTheSiteReopens(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    List.of(2, 2).forEach(id -> pages(id, BROWSER));
                    isClosed = true;
                    send(1, "POST", "/wp-json/wp/v2/settings", BROWSER);
                    for (int id : List.of(3, 2, 1, 3, 2, 1)) {
                        assertThat(pages(id, BROWSER)).containsOnly("closed");
                    }
                    isClosed = false;
                    IDS.forEach(id -> assertThat(pages(id, BROWSER)).containsOnly("new"));
                });
    }

    @SeededTest
    void staleWindowsEndOnEveryNodeOnceItHasSeenTheMaintenancePage(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    List.of(2, 2).forEach(id -> pages(id, BROWSER));
                    pass(Duration.ofHours(2));
                    isClosed = true;
                    for (int id : List.of(2, 3, 1)) {
                        pages(id, BROWSER);
                        assertThat(pages(id, BROWSER)).containsOnly("closed");
                    }
                });
    }

    @SeededTest
    void noNodeShowsAMaintenancePageThatOnlyNodesGet(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    List.of(2, 2).forEach(id -> pages(id, BROWSER));
                    isClosedToNode = true;
                    send(1, "POST", "/wp-json/wp/v2/settings", BROWSER);
                    IDS.forEach(this::prefetch);
                    for (int id : List.of(3, 2, 1, 3, 2, 1)) {
                        assertThat(pages(id, BROWSER)).containsOnly("new");
                    }
                });
    }

    /** Caches the pages through the first node, changes them unnoticed, and runs a script. */
    private void simulate(Seeds seeds, Runnable script) {
        seeds.forEach(
                1,
                seed -> {
                    Path directory = folder.resolve("seed" + seed);
                    try (var started =
                            new ScriptedCluster(
                                    seed,
                                    0,
                                    directory,
                                    simulation ->
                                            nodes =
                                                    NodeSimulation.scripted(
                                                                    simulation, seed, directory)
                                                            .withSites(SITES, this::respond))) {
                        cluster = started;
                        cluster.moveTogether();
                        content = "old";
                        isBanned = false;
                        isClosedToNode = false;
                        isClosed = false;
                        isDown = false;
                        hasStyleSheet = true;
                        cluster.runFor(4);
                        for (int i = 0; i < 3; i++) {
                            pages(1, BROWSER);
                        }
                        content = "new";
                        renders = 0;
                        script.run();
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    private Origin.Response respond(RequestHead request) {
        if (!request.isRead()) {
            Fields saved =
                    Fields.of(
                            "Expires", "1984",
                            "Content-Type", "application/json",
                            "X-Robots-Tag", "noindex");
            return new Origin.Response(new ResponseHead(200, saved), "{}");
        }
        if (request.target().equals(STYLE_SHEET)) {
            Fields file = Fields.of("Content-Type", "text/css", "Cache-Control", "max-age=60");
            return hasStyleSheet
                    ? new Origin.Response(new ResponseHead(200, file), "h1{}")
                    : new Origin.Response(new ResponseHead(404, Fields.EMPTY), "gone");
        }
        Fields.Builder fields = Fields.builder().add("Content-Type", "text/html");
        if (isDown) {
            return new Origin.Response(new ResponseHead(502, fields.build()), "down");
        }
        boolean isNode =
                String.valueOf(request.fields().first("User-Agent")).contains("NeuroCache");
        if (isClosed || (isClosedToNode && isNode)) {
            fields.add("Retry-After", "600");
            return new Origin.Response(new ResponseHead(503, fields.build()), "closed");
        }
        if (isBanned && isNode) {
            return new Origin.Response(new ResponseHead(200, fields.build()), "captcha");
        }
        renders += request.target().startsWith("/page/") ? 1 : 0;
        fields.add("Link", "</wp-json/>; rel=\"https://api.w.org/\"");
        return new Origin.Response(new ResponseHead(200, fields.build()), content);
    }

    private void pass(Duration duration) {
        nodes.zones().skip(duration.toMillis());
    }

    private void prefetch(int node) {
        for (int page = 0; page < PAGES; page++) {
            Objects.requireNonNull(nodes.edge(node))
                    .core()
                    .refresher()
                    .refresh(
                            "https://" + Shop.HOST + "/page/" + page, "", Purpose.REFRESH, _ -> {});
        }
        cluster.runFor(2);
    }

    /** Returns the pages that a client of a node gets, once any refreshes have ended. */
    private List<String> pages(int node, String userAgent) {
        return IntStream.range(0, PAGES)
                .mapToObj(page -> send(node, "GET", "/page/" + page, userAgent))
                .toList();
    }

    private String send(int node, String method, String path, String userAgent) {
        return send(node, method, path, Fields.of("User-Agent", userAgent));
    }

    private String send(int node, String method, String path, Fields fields) {
        List<String> bodies = new ArrayList<>();
        var request = new RequestHead(method, "https", Shop.HOST, path, fields);
        nodes.traffic().send(node, request, "", (_, body, _) -> bodies.add(body));
        cluster.simulation()
                .await(
                        "the response takes too long",
                        10,
                        () ->
                                !bodies.isEmpty()
                                        && nodes.edges().stream()
                                                .allMatch(edge -> edge.core().activeFills() == 0));
        return bodies.getFirst();
    }
}
