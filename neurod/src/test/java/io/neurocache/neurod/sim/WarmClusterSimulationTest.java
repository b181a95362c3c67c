package io.neurocache.neurod.sim;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.neurod.prediction.SimulatedWarmer;
import io.neurocache.neurod.sim.NodeSimulation.Refresh;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Checks how three nodes keep a slow generic site warm, and what that costs its origin. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Each run starts its own cluster.
class WarmClusterSimulationTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String HOST = "wiki.example.com";
    private static final String SITES =
            """
            trusted-proxies: 192.0.2.1
            sites:
              example.com: http://localhost:1
              %s: { origin: "http://localhost:2", check-hits: off, %s }
            """
                    .formatted(HOST, SiteVisitors.Settings.WARM.yaml);

    private static final Duration RENDER = Duration.ofSeconds(3);

    /** An allowance that a few edits use up. */
    private static final Duration SMALL_ALLOWANCE = Duration.ofMinutes(2);

    /** Enough pages that every node owns some. */
    private static final List<String> PAGES =
            IntStream.range(0, 12).mapToObj(page -> "/page/" + page).toList();

    /** The time in which one node could refresh most of the pages, with a rest after each. */
    private static final int WARMING_SECONDS = 360;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private int edition;
    private int lastClient;

    /** What a visitor has received, and how long that took. */
    private record View(String body, Duration delay) {}

    @SeededTest
    void oneNodeRefreshesEachPageAndNoVisitorOfAnyNodeWaits(Seeds seeds) {
        simulate(
                seeds,
                Duration.ofHours(1),
                () -> {
                    assertThatAnEditIsWarmed();
                    crash(1);
                    restart(2);
                    assertThatAnEditIsWarmed();
                    assertThat(
                                    nodes.refreshes().stream()
                                            .collect(
                                                    groupingBy(
                                                            Refresh::target,
                                                            mapping(Refresh::node, toSet()))))
                            .allSatisfy((_, senders) -> assertThat(senders).hasSize(1));
                    assertThat(nodes.refreshes()).extracting(Refresh::node).containsAll(IDS);
                });
    }

    private void assertThatAnEditIsWarmed() {
        int earlier = nodes.refreshes().size();
        edit(3);
        cluster.runFor(WARMING_SECONDS);
        // A second render has to confirm each page that has changed.
        assertThat(nodes.refreshes().stream().skip(earlier).map(Refresh::target))
                .containsExactlyInAnyOrderElementsOf(
                        PAGES.stream().flatMap(page -> Stream.of(page, page)).toList());
        for (int id : IDS) {
            assertThat(visitAll(id))
                    .allSatisfy(view -> {
                        assertThat(view.body()).isEqualTo("edition " + edition);
                        assertThat(view.delay()).isLessThan(RENDER.dividedBy(10));
                    });
        }
    }

    @SeededTest
    void theAllowanceHoldsThroughCrashesAndRestartsAndReturnsADayLater(Seeds seeds) {
        simulate(
                seeds,
                SMALL_ALLOWANCE,
                () -> {
                    // A node that crashes forgets the pages that it has learned since its last
                    // save.
                    edit(1);
                    cluster.runFor(3);
                    for (int round = 0; round < 12; round++) {
                        edit(Application.any(nodes.random(), IDS));
                        cluster.runFor(nodes.random().between(1, 30));
                        if (round % 2 == 0) {
                            crash(Application.any(nodes.random(), IDS));
                        } else {
                            restart(Application.any(nodes.random(), IDS));
                        }
                    }
                    Duration firstDay = timeOfRefreshes();
                    assertThat(firstDay).isBetween(SMALL_ALLOWANCE.dividedBy(2), SMALL_ALLOWANCE);

                    nodes.zones().skip(Duration.ofHours(23).toMillis());
                    cluster.runFor(10);
                    assertThat(timeOfRefreshes()).isLessThanOrEqualTo(SMALL_ALLOWANCE);
                    nodes.zones().skip(Duration.ofHours(2).toMillis());
                    cluster.runFor(20);
                    assertThat(timeOfRefreshes().minus(firstDay))
                            .isGreaterThanOrEqualTo(RENDER.multipliedBy(IDS.size()));
                });
    }

    @SeededTest
    void theShareOfANodeThatHasShutDownIsNotSpentAgain(Seeds seeds) {
        simulate(
                seeds,
                SMALL_ALLOWANCE,
                () -> {
                    useUpTheAllowance();
                    edge(3).announceShutdown();
                    cluster.runFor(1);
                    cluster.kill(3);
                    edit(1);
                    cluster.runFor(WARMING_SECONDS);
                    assertThat(timeOfRefreshes()).isLessThanOrEqualTo(SMALL_ALLOWANCE);
                });
    }

    @SeededTest
    void aNodeThatRestartsWithoutItsClusterDoesNotTakeTheWholeAllowance(Seeds seeds) {
        simulate(
                seeds,
                SMALL_ALLOWANCE,
                () -> {
                    useUpTheAllowance();
                    IDS.forEach(cluster::kill);
                    cluster.start(3);
                    cluster.runFor(WARMING_SECONDS);
                    assertThat(timeOfRefreshes()).isLessThanOrEqualTo(SMALL_ALLOWANCE);
                });
    }

    /** Lets visitors read all pages on every node, and runs a script. */
    private void simulate(Seeds seeds, Duration allowance, Runnable script) {
        var warmers = new SimulatedWarmer.Settings(allowance, 1);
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
                                                    NodeSimulation.calm(simulation, seed, directory)
                                                            .withSites(SITES, this::respond)
                                                            .withoutStartupReads()
                                                            .withRenderTime(RENDER)
                                                            .withWarmers(warmers))) {
                        cluster = started;
                        cluster.moveTogether();
                        edition = 0;
                        lastClient = 0;
                        cluster.runFor(4);
                        IDS.forEach(this::visitAll);
                        IDS.forEach(this::visitAll);
                        script.run();
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    private Origin.Response respond(RequestHead request) {
        edition += request.isRead() ? 0 : 1;
        Fields fields = Fields.of("Content-Type", "text/html", "Cache-Control", "private");
        return new Origin.Response(new ResponseHead(200, fields), "edition " + edition);
    }

    /** Returns the time that the origin has spent on the requests of all warmers. */
    private Duration timeOfRefreshes() {
        return RENDER.multipliedBy(nodes.refreshes().size());
    }

    private void useUpTheAllowance() {
        for (int i = 0; i < 12; i++) {
            edit(1);
            cluster.runFor(20);
        }
        assertThat(timeOfRefreshes())
                .isGreaterThan(SMALL_ALLOWANCE.minus(RENDER.multipliedBy(2L * IDS.size())));
    }

    private void crash(int id) {
        cluster.kill(id);
        cluster.runFor(1);
        cluster.start(id);
        cluster.runFor(5);
    }

    private void restart(int id) {
        edge(id).announceShutdown();
        cluster.runFor(1);
        nodes.host(id).restartGracefully();
        cluster.runFor(5);
    }

    private SimEdge edge(int id) {
        return Objects.requireNonNull(nodes.edge(id));
    }

    /** Saves a change as a signed-in visitor, which expires all pages. */
    private void edit(int node) {
        send(node, "POST", List.of("/save"), Fields.of("Cookie", "sid=editor"));
    }

    /** Lets a new visitor request all pages at once. */
    private List<View> visitAll(int node) {
        Fields browser =
                Fields.of(
                        "User-Agent",
                        "Mozilla/5.0",
                        "Accept-Language",
                        "en",
                        "X-Forwarded-For",
                        "198.51.100." + ++lastClient);
        return send(node, "GET", PAGES, browser);
    }

    private List<View> send(int node, String method, List<String> paths, Fields fields) {
        World world = nodes.world();
        long startNanos = world.nowNanos();
        List<View> views = new ArrayList<>();
        Traffic.Callback record =
                (_, body, _) ->
                        views.add(new View(body, Duration.ofNanos(world.nowNanos() - startNanos)));
        for (String path : paths) {
            var request = new RequestHead(method, "https", HOST, path, fields);
            nodes.traffic().send(node, request, "", record);
        }
        cluster.simulation()
                .await("the responses take too long", 20, () -> views.size() == paths.size());
        return views;
    }
}
