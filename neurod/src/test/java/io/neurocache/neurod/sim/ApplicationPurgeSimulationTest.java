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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Checks that an application's edits and deployments reach every node of a simulated cluster. */
@SuppressWarnings("NullAway.Init") // Each run starts its own cluster.
class ApplicationPurgeSimulationTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String BLOG = "blog.example.com";
    private static final String APP = "app.example.com";
    private static final String NEWS = "news.example.com";
    private static final String SITES =
            """
            sites:
              example.com: http://localhost:1
              blog.example.com:
                origin: http://localhost:1
                purge-from: 192.0.2.1
                purge-after: [{ path: /edit/**, status: 200 }]
              app.example.com:
                origin: http://localhost:1
                purge-on-build: { path: /0, response-header: X-Build }
              news.example.com:
                origin: http://localhost:1
                purge-on-build: { path: /0, response-header: X-Build, every: 10s, then: expire }
            """;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private int version;
    private int build;
    private boolean isDown;

    @SeededTest
    void aConfirmedEditIsVisibleOnEveryNodeAndSparesOtherSites(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (String path : List.of("/group/0", "/ghost/0", "/edit/0")) {
                        assertThat(edit(IDS.get(nodes.random().nextInt(3)), path))
                                .endsWith("=purged");
                        assertThat(pages(BLOG, IDS)).containsOnly("version " + version);
                    }
                    assertThat(pages(APP, IDS)).containsOnly("version 0");
                });
    }

    @SeededTest
    void aVisitorsWriteExpiresThePageOnEveryNodeAndKeepsItForAnOutage(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    for (String path : List.of("/page/1", "/group/0", "/ghost/0", "/edit/0")) {
                        edit(IDS.get(nodes.random().nextInt(3)), path);
                        cluster.runFor(3);
                        isDown = true;
                        assertThat(pages(BLOG, IDS)).containsOnly("version " + (version - 1));
                        isDown = false;
                        cluster.runFor(15);
                        assertThat(pages(BLOG, IDS)).containsOnly("version " + version);
                    }
                });
    }

    @SeededTest
    void anEditDuringAPartitionIsPendingAndArrivesLater(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    cluster.simulation().network().blockRaftPort(3);
                    assertThat(edit(1, "/group/0")).endsWith("=purge-pending");
                    cluster.runFor(5);
                    assertThat(pages(BLOG, List.of(1, 2))).containsOnly("version 1");

                    assertThat(edit(3, "/edit/0")).endsWith("=purge-pending");
                    cluster.simulation().network().heal();
                    cluster.runFor(15);
                    assertThat(pages(BLOG, IDS)).containsOnly("version 2");
                });
    }

    @SeededTest
    @Tag("long")
    void aPurgeRequestThatFailsDuringAPartitionTakesEffectLater(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    cluster.simulation().network().blockRaftPort(3);
                    cluster.runFor(3);
                    version++;
                    assertThat(send(3, "PURGE", BLOG, "/page/1").head().status()).isEqualTo(503);
                    cluster.runFor(30);
                    cluster.simulation().network().heal();
                    cluster.runFor(15);
                    assertThat(pages(BLOG, IDS)).containsOnly("version 1");
                    assertThat(pages(APP, IDS)).containsOnly("version 0");
                });
    }

    @SeededTest
    @Tag("long")
    void theNodesShareOnePurgeForANewBuild(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    cluster.kill(3);
                    cluster.runFor(2);
                    cluster.start(3);
                    cluster.runFor(10);
                    build++;
                    version++;
                    for (int i = 0; i < 8 && pages(APP, IDS).contains("version 0"); i++) {
                        cluster.runFor(1);
                    }
                    cluster.runFor(1);
                    assertThat(pages(APP, IDS)).containsOnly("version 1");

                    // The restarted node checks at different times. A second purge would reveal
                    // this version.
                    version++;
                    cluster.runFor(7);
                    assertThat(pages(APP, IDS)).containsOnly("version 1");
                    assertThat(pages(BLOG, IDS)).containsOnly("version 0");
                });
    }

    @SeededTest
    @Tag("long")
    void theNodesShareOneExpirationForAChangeThatAPollFinds(Seeds seeds) {
        simulate(
                seeds,
                () -> {
                    assertThat(pages(NEWS, IDS)).containsOnly("version 0");
                    cluster.runFor(2);
                    build++;
                    version++;
                    for (int i = 0; i < 12 && pages(NEWS, IDS).contains("version 0"); i++) {
                        cluster.runFor(1);
                    }
                    cluster.runFor(1);
                    assertThat(pages(NEWS, IDS)).containsOnly("version 1");

                    // A second expiration would reveal this version.
                    version++;
                    cluster.runFor(15);
                    assertThat(pages(NEWS, IDS)).containsOnly("version 1");
                });
    }

    private void simulate(Seeds seeds, Runnable script) {
        seeds.forEach(
                1,
                seed -> {
                    Path directory = folder.resolve("seed" + seed);
                    version = 0;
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
                        cluster.runFor(4);
                        assertThat(pages(BLOG, IDS)).containsOnly("version 0");
                        assertThat(pages(APP, IDS)).containsOnly("version 0");
                        script.run();
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    private Origin.Response respond(RequestHead request) {
        if (isDown) {
            return new Origin.Response(new ResponseHead(500, Fields.EMPTY), "down");
        }
        Fields.Builder fields = Fields.builder().add("X-Build", "b" + build);
        if (request.authority().equals(NEWS) && request.target().startsWith("/page/")) {
            fields.add("Content-Type", "text/html");
        }
        switch (request.target()) {
            case "/group/0" -> fields.add("Cache-Group-Invalidation", "\"posts\"");
            case "/ghost/0" -> fields.add("X-Cache-Invalidate", "/*");
            default ->
                    fields.add("Cache-Groups", "\"posts\"")
                            .add("Cache-Control", "max-age=3600, stale-while-revalidate=3600");
        }
        return new Origin.Response(new ResponseHead(200, fields.build()), "version " + version);
    }

    /** Changes every page, and returns the Cache-Status that the editor receives. */
    private String edit(int node, String path) {
        version++;
        Origin.Response response = send(node, "POST", BLOG, path);
        assertThat(response.body()).isEqualTo("version " + version);
        return String.valueOf(response.head().fields().first("Cache-Status"));
    }

    private List<String> pages(String host, List<Integer> ids) {
        return ids.stream().map(id -> send(id, "GET", host, "/page/1").body()).toList();
    }

    private Origin.Response send(int node, String method, String host, String path) {
        List<Origin.Response> responses = new ArrayList<>();
        var request = new RequestHead(method, "https", host, path, Fields.EMPTY);
        nodes.traffic()
                .send(
                        node,
                        request,
                        "",
                        (head, body, _) -> responses.add(new Origin.Response(head, body)));
        // Without a leader, a PURGE request takes longer to time out than an edit does.
        int seconds = method.equals("PURGE") ? 20 : 6;
        cluster.simulation()
                .await("the response takes too long", seconds, () -> !responses.isEmpty());
        return responses.getFirst();
    }
}
