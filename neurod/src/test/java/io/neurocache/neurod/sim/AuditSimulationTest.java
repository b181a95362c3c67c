package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a simulated cluster catches a leaking page, resists a visitor who provokes
 * differences, and resumes sharing.
 */
@SuppressWarnings("NullAway.Init") // Each run starts its own cluster.
class AuditSimulationTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String LIVE = "live.example.com";
    private static final String OBSERVED = "observed.example.com";
    private static final String PERSONAL = "/personal/1";
    private static final String NEWS = "/news/1";
    private static final int ATTACKER = 250;
    private static final String SITES =
            """
            trusted-proxies: [192.0.2.1]
            sites:
              example.com: http://localhost:1
              live.example.com: http://localhost:1
              observed.example.com: { origin: "http://localhost:1", observe: on }
            """;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private boolean isLeaking;
    private boolean hasNonce;
    private int edition;

    @SeededTest
    void leaksAreCaughtAndSharingResumes(Seeds seeds) {
        seeds.forEach(
                TestSize.of(1, 5),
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
                                                            .withSites(SITES, this::respond)
                                                            .withChecks())) {
                        cluster = started;
                        cluster.runFor(4);
                        isLeaking = true;
                        hasNonce = nodes.random().chance(500);
                        edition = 0;
                        observe();
                        int detector = anyNode();
                        leak(detector);
                        provoke(detector % 3 + 1);
                        repair();
                        restart(detector);
                        relapse();
                    }
                    NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
                });
    }

    /**
     * Visitors of an observed site always get their own, current page, and the report tells the two
     * faults apart.
     */
    private void observe() {
        int node = anyNode();
        for (int visitor = 1; visitor <= 4; visitor++) {
            edition = visitor / 4;
            assertThat(visit(node, OBSERVED, PERSONAL, visitor).body())
                    .contains("member" + visitor);
            assertThat(visit(node, OBSERVED, NEWS, visitor).body()).contains("edition" + edition);
            cluster.runFor(3);
        }
        Map<String, AuditLog.Result> results = new HashMap<>();
        Objects.requireNonNull(edge(node).counters().audit.reports().get(OBSERVED))
                .pages()
                .forEach((url, counts) -> results.put(CacheKey.target(url), counts.worst()));
        assertThat(results)
                .isEqualTo(
                        Map.of(
                                PERSONAL,
                                AuditLog.Result.PERSONALIZED,
                                NEWS,
                                AuditLog.Result.OUTDATED));
    }

    /**
     * What one node finds reaches the others, even if a node is down or partitioned at the time.
     */
    private void leak(int detector) {
        IDS.forEach(id -> visit(id, LIVE, PERSONAL, 200));
        int victim = detector % 3 + 1;
        boolean isKilled = nodes.random().chance(500);
        if (isKilled) {
            cluster.kill(victim);
        } else {
            cluster.simulation().network().blockRaftPort(anyNode());
        }
        for (int round = 0;
                round < 40 && pages(detector, PERSONAL).allMatch(PersonalizedPage::isShared);
                round++) {
            burst(
                    detector,
                    PERSONAL,
                    pages(detector, PERSONAL).findAny().isEmpty() ? 300 : 5,
                    () -> 1 + nodes.random().nextInt(100));
        }
        if (isKilled) {
            cluster.start(victim);
        }
        cluster.simulation().network().heal();
        cluster.runFor(15);
        for (int id : IDS) {
            assertThat(visit(id, LIVE, PERSONAL, 201).body()).contains("member201");
            assertThat(visit(id, LIVE, PERSONAL, 202).body()).contains("member202");
        }
    }

    private void provoke(int node) {
        IDS.forEach(id -> visit(id, LIVE, NEWS, 1));
        for (int round = 0; round < 20 && pages(node, NEWS).findAny().isEmpty(); round++) {
            burst(node, NEWS, 300, () -> ATTACKER);
        }
        for (int round = 0; round < 5; round++) {
            burst(node, NEWS, 5, () -> ATTACKER);
        }
        assertThat(pages(node, NEWS)).singleElement().matches(PersonalizedPage::isShared);
        IDS.forEach(id -> assertIsShared(id, NEWS));
    }

    private void repair() {
        isLeaking = false;
        for (int round = 0; round < 20; round++) {
            IDS.forEach(id -> burst(id, PERSONAL, 3, () -> 1 + nodes.random().nextInt(100)));
        }
        for (int id : IDS) {
            assertThat(pages(id, PERSONAL)).isEmpty();
            visit(id, LIVE, PERSONAL, 1);
            assertIsShared(id, PERSONAL);
        }
    }

    /** A restarted node applies its log again, including the notice for the repaired page. */
    private void restart(int node) {
        cluster.kill(node);
        cluster.start(node);
        cluster.runFor(15);
        assertThat(pages(node, PERSONAL)).isEmpty();
    }

    /** If the page becomes personalized again, no node stores a member's version of it. */
    private void relapse() {
        isLeaking = true;
        for (int id : IDS) {
            nodes.traffic()
                    .send(id, request(LIVE, PERSONAL, 1).withMethod("POST"), "", (_, _, _) -> {});
            cluster.runFor(3);
            assertThat(visit(id, LIVE, PERSONAL, 201).body()).contains("member201");
            IDS.forEach(other ->
                    assertThat(visit(other, LIVE, PERSONAL, 202).body())
                            .doesNotContain("member201"));
        }
    }

    /** Asserts that a signed-in visitor gets a hit, after at most one check. */
    private void assertIsShared(int node, String path) {
        Origin.Response response = visit(node, LIVE, path, 2);
        if (String.valueOf(response.head().fields().first("Cache-Status"))
                .contains("detail=checked")) {
            response = visit(node, LIVE, path, 2);
        }
        assertThat(response.head().fields().first("Cache-Status")).contains("hit");
        assertThat(response.body()).doesNotContain("member");
    }

    private Origin.Response respond(RequestHead request) {
        String cookie = Objects.requireNonNullElse(request.fields().first("Cookie"), "guest");
        boolean isPersonal =
                cookie.contains("member" + ATTACKER)
                        || (isLeaking && request.target().equals(PERSONAL));
        String body =
                (isPersonal ? cookie : "edition" + edition)
                        + (hasNonce ? " n" + nodes.random().nextInt(1 << 30) : "");
        return new Origin.Response(
                new ResponseHead(200, Fields.of("Cache-Control", "public, max-age=3600")), body);
    }

    private int anyNode() {
        return IDS.get(nodes.random().nextInt(IDS.size()));
    }

    private EdgeCore edge(int node) {
        return Objects.requireNonNull(nodes.edge(node)).core();
    }

    private Stream<PersonalizedPage> pages(int node, String path) {
        return edge(node).personalizedPages().stream()
                .filter(page -> page.url().endsWith(LIVE + path));
    }

    private RequestHead request(String host, String path, int visitor) {
        String suffix = visitor == ATTACKER ? "-" + nodes.random().nextInt(1_000) : "";
        return new RequestHead(
                "GET",
                "https",
                host,
                path,
                Fields.of(
                        "X-Forwarded-For",
                        "198.51.100." + visitor,
                        "Cookie",
                        "user=member" + visitor + suffix));
    }

    /** Sends concurrent requests, and lets a second pass. */
    private void burst(int node, String path, int count, IntSupplier visitors) {
        for (int i = 0; i < count; i++) {
            nodes.traffic()
                    .send(node, request(LIVE, path, visitors.getAsInt()), "", (_, _, _) -> {});
        }
        cluster.runFor(1);
    }

    private Origin.Response visit(int node, String host, String path, int visitor) {
        List<Origin.Response> responses = new ArrayList<>();
        nodes.traffic()
                .send(
                        node,
                        request(host, path, visitor),
                        "",
                        (head, body, _) -> responses.add(new Origin.Response(head, body)));
        cluster.simulation().await("the response takes too long", 6, () -> !responses.isEmpty());
        return responses.getFirst();
    }
}
