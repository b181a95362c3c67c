package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single-page application in a cluster, whose nodes fetch from each other. */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("NullAway.Init") // Initialized when the cluster starts.
class StaticSiteSimulationTest {
    private static final String SITES =
            """
            sites:
              - hosts: example.com
                origin: http://localhost:1
              - hosts: app.example.com
                "origin": http://localhost:1
                not-found: /index.html 200
              - hosts: bucket.example.com
                "origin": s3://bucket
                not-found: /index.html 200
            """;
    private static final List<String> PATHS = List.of("/vue.js", "/report.pdf", "/jane.doe");
    private static final List<Fields> NAVIGATIONS =
            List.of(Fields.of("Sec-Fetch-Dest", "document"), Fields.of("Accept", "text/html"));
    private static final List<Fields> FILES =
            List.of(Fields.of("Sec-Fetch-Dest", "script"), Fields.of("Accept", "image/*"));

    @TempDir Path folder;
    private NodeSimulation nodes;
    private int pending;

    @Tag("long")
    @SeededTest
    void onlyNavigationsGetThePage(Seeds seeds) {
        seeds.forEach(2, this::simulate);
    }

    private void simulate(long seed) {
        Path directory = folder.resolve("seed" + seed);
        try (var cluster =
                new ScriptedCluster(
                        seed,
                        1,
                        directory,
                        simulation ->
                                nodes =
                                        NodeSimulation.scripted(simulation, seed, directory)
                                                .withSites(SITES, StaticSiteSimulationTest::respond)
                                                .withoutStartupReads())) {
            cluster.runFor(5);
            var random = new Random(seed);
            for (int round = 0; round < 60; round++) {
                String path = PATHS.get(random.nextInt(PATHS.size()));
                for (int i = 0; i < 4; i++) {
                    send(random, path);
                }
                nodes.awaitResponse(1, "the round", () -> pending == 0);
                if (round % 10 == 9) {
                    cluster.runFor(6);
                }
            }
        }
        NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
    }

    private static Origin.Response respond(RequestHead request) {
        boolean exists = List.of("/index.html", "/vue.js.html").contains(request.target());
        Fields fields = Fields.of("Cache-Control", "max-age=5", "Content-Length", "4");
        return new Origin.Response(
                new ResponseHead(exists ? 200 : 404, fields), exists ? "page" : "none");
    }

    private void send(Random random, String path) {
        boolean isNavigation = random.nextBoolean();
        Fields fields = (isNavigation ? NAVIGATIONS : FILES).get(random.nextInt(2));
        String host = random.nextBoolean() ? "app.example.com" : "bucket.example.com";
        pending++;
        nodes.traffic()
                .send(
                        1 + random.nextInt(4),
                        new RequestHead("GET", "https", host, path, fields),
                        "",
                        (head, _, _) -> {
                            assertThat(head.status())
                                    .as("%s%s with %s", host, path, fields)
                                    .isEqualTo(isNavigation ? 200 : 404);
                            pending--;
                        });
    }
}
