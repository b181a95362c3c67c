package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the inspection of pages in a cluster, where the node that contacts the origin is often not
 * the one that has seen a visitor's response.
 */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Each run starts its own cluster.
class InspectionSimulationTest {
    private static final String SITES =
            """
            trusted-proxies: 192.0.2.1
            sites:
              example.com: http://localhost:1
              app.example.com: { origin: "http://localhost:1", preset: generic }
            """;

    /** Enough URLs that every node owns some. */
    private static final int URLS = 9;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private String page;
    private int renders;

    @SeededTest
    void signedInVisitorsOfOneNodeGetImagesFromTheCache(Seeds seeds) {
        simulate(
                seeds,
                node -> {
                    for (int visit = 0; visit < 5; visit++) {
                        getAll(node, "/%d.png", Fields.of("Cookie", "session=1"));
                    }
                    assertThat(renders).isEqualTo(2 * URLS);
                });
    }

    @SeededTest
    void aPageThatChangesBeforeItIsStoredStillBecomesAHit(Seeds seeds) {
        simulate(
                seeds,
                node -> {
                    getAll(node, "/%d", Fields.EMPTY);
                    page = "A completely different text";
                    getAll(node, "/%d", Fields.EMPTY);
                    getAll(node, "/%d", Fields.EMPTY);
                    renders = 0;
                    assertThat(getAll(node, "/%d", Fields.EMPTY)).containsOnly(page);
                    assertThat(renders).isZero();
                });
    }

    @SeededTest
    void noNodeStoresASessionAfterThePagesOwnersHaveRestarted(Seeds seeds) {
        simulate(
                seeds,
                node -> {
                    getAll(node, "/%d", Fields.EMPTY);
                    getAll(node, "/%d", Fields.EMPTY);
                    page += " session=@";
                    cluster.kill(2);
                    cluster.kill(3);
                    cluster.start(2);
                    cluster.start(3);
                    cluster.runFor(15);
                    nodes.zones().skip(Duration.ofMinutes(2).toMillis());
                    List<String> seen = new ArrayList<>();
                    List.of(node, node, 2, 2, 3, 3, node, 2, 3)
                            .forEach(id -> seen.addAll(getAll(id, "/%d", Fields.EMPTY)));
                    // The copies from before the change are served once more.
                    assertThat(seen)
                            .filteredOn(each -> each.contains("session="))
                            .hasSize(8 * URLS)
                            .doesNotHaveDuplicates();
                });
    }

    /** Starts three nodes, and runs a script with the ID of the first. */
    private void simulate(Seeds seeds, Consumer<Integer> script) {
        seeds.forEach(
                1,
                seed -> {
                    Path directory = folder.resolve("seed" + seed);
                    page = "The news of the day";
                    renders = 0;
                    try (var started =
                            new ScriptedCluster(
                                    seed, 0, directory, each -> nodesOf(each, seed, directory))) {
                        cluster = started;
                        cluster.moveTogether();
                        cluster.runFor(4);
                        script.accept(1);
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    private NodeSimulation nodesOf(ServerSimulation simulation, long seed, Path directory) {
        nodes =
                NodeSimulation.scripted(simulation, seed, directory)
                        .withSites(SITES, this::respond);
        return nodes;
    }

    private Origin.Response respond(RequestHead request) {
        renders++;
        if (request.target().endsWith(".png")) {
            Fields image = Fields.of("Content-Type", "image/png", "Cache-Control", "max-age=600");
            return new Origin.Response(new ResponseHead(200, image), "pixels");
        }
        Fields html = Fields.of("Content-Type", "text/html", "Set-Cookie", "app=" + renders);
        return new Origin.Response(
                new ResponseHead(200, html), page.replace("@", Application.session(renders)));
    }

    private List<String> getAll(int node, String pattern, Fields fields) {
        return IntStream.range(0, URLS)
                .mapToObj(number -> get(node, pattern.formatted(number), fields))
                .toList();
    }

    private String get(int node, String target, Fields fields) {
        List<String> bodies = new ArrayList<>();
        Fields ofBrowser =
                fields.toBuilder()
                        .add("User-Agent", "Mozilla/5.0")
                        .add("Accept-Language", "en")
                        .build();
        var request = new RequestHead("GET", "https", Application.HOST, target, ofBrowser);
        nodes.traffic().send(node, request, "", (_, body, _) -> bodies.add(body));
        nodes.awaitResponse(node, target, () -> !bodies.isEmpty());
        return bodies.getFirst();
    }
}
