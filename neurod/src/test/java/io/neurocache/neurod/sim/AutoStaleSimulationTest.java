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
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code stale-while-revalidate: auto} in a simulated cluster of three nodes. */
class AutoStaleSimulationTest {
    private static final String SITES =
            """
            sites:
              example.com: http://localhost:1
              blog.example.com: { origin: "http://localhost:1", stale-while-revalidate: auto }
            """;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;

    @SeededTest
    void aCopyFromAPeerBringsItsHistory(Seeds seeds) {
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
                                                            .withSites(SITES, _ -> page()))) {
                        cluster = started;
                        learnOnOneNodeAndServeOnTheOthers();
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    private void learnOnOneNodeAndServeOnTheOthers() {
        cluster.runFor(4);
        for (int i = 0; i < 8; i++) {
            cacheStatus(1);
            cluster.runFor(3);
        }
        // At least one of these nodes has never seen the page.
        cacheStatus(2);
        cacheStatus(3);
        cluster.runFor(3);
        assertThat(cacheStatus(2)).endsWith("auto-stale");
        cluster.runFor(3);
        assertThat(cacheStatus(3)).endsWith("auto-stale");
    }

    private static Origin.Response page() {
        return new Origin.Response(
                new ResponseHead(200, Fields.of("Cache-Control", "max-age=2")), "the same");
    }

    private String cacheStatus(int node) {
        List<ResponseHead> heads = new ArrayList<>();
        var request = new RequestHead("GET", "https", "blog.example.com", "/page/1", Fields.EMPTY);
        nodes.traffic().send(node, request, "", (head, _, _) -> heads.add(head));
        cluster.simulation().await("the response takes too long", 6, () -> !heads.isEmpty());
        return String.valueOf(heads.getFirst().fields().first("Cache-Status"));
    }
}
