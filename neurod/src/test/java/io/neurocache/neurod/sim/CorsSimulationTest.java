package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests CORS in a cluster whose origin sends CORS headers only to some sites, and never sends Vary.
 */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("NullAway.Init") // Initialized when the cluster starts.
class CorsSimulationTest {
    private static final String ALLOW = "Access-Control-Allow-Origin";
    private static final String HOST = "cdn.example.com";

    /** This site shares its cache keys with {@link #HOST}, but is another origin to a browser. */
    private static final String BLOG = "https://blog.example.com";

    private static final String SHOP = "https://shop.example";
    private static final List<String> SENDERS =
            List.of("", BLOG, SHOP, "https://other.example", "https://" + HOST);
    private static final String SITES =
            """
            sites:
              - hosts: example.com
                origin: http://localhost:1
              - hosts: [blog.example.com, cdn.example.com]
                "origin": http://localhost:1
                share-hosts: on
            """;

    @TempDir Path folder;
    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private int fetches;
    private int pending;

    @Tag("long")
    @SeededTest
    void allowedSitesAlwaysGetTheirHeader(Seeds seeds) {
        seeds.forEach(
                3,
                seed ->
                        simulate(
                                seed,
                                () -> {
                                    var random = new Random(seed);
                                    for (int round = 0; round < 120; round++) {
                                        String path =
                                                (random.nextBoolean() ? "/any" : "/some")
                                                        + List.of(
                                                                        "/a.woff2",
                                                                        "/data",
                                                                        "/stale",
                                                                        "/film.mp4")
                                                                .get(random.nextInt(4));
                                        for (int i = random.nextInt(5); i >= 0; i--) {
                                            send(
                                                    1 + random.nextInt(4),
                                                    path,
                                                    SENDERS.get(random.nextInt(SENDERS.size())));
                                        }
                                        await();
                                        if (round % 20 == 19) {
                                            cluster.runFor(6);
                                        }
                                    }
                                }));
    }

    @SeededTest
    void concurrentRequestsShareOneFetchForEachCopy(Seeds seeds) {
        seeds.forEach(
                2,
                seed ->
                        simulate(
                                seed,
                                () -> {
                                    for (int i = 0; i < 12; i++) {
                                        send(
                                                1,
                                                "/some/data",
                                                List.of("", "https://" + HOST, SHOP).get(i % 3));
                                    }
                                    await();
                                    send(4, "/some/data", "https://" + HOST);
                                    send(4, "/some/data", SHOP);
                                    await();
                                    // The host is an alias, so its first visit passes through.
                                    assertThat(fetches).isEqualTo(1 + 2);
                                }));
    }

    @SeededTest
    void aPeersConfirmationCannotTakeCorsAway(Seeds seeds) {
        seeds.forEach(
                1,
                seed ->
                        simulate(
                                seed,
                                () -> {
                                    // Each node owns some of these paths. The first sender makes
                                    // the nodes keep variant lists.
                                    for (int i = 0; i < 8; i++) {
                                        String path = "/any/" + i;
                                        for (String site :
                                                List.of(
                                                        "https://other.example",
                                                        "https://other.example",
                                                        SHOP)) {
                                            send(1, path, site);
                                            await();
                                        }
                                        cluster.runFor(6);
                                        for (String site : List.of("", SHOP)) {
                                            send(1, path, site);
                                            await();
                                        }
                                    }
                                }));
    }

    private void simulate(long seed, Runnable scenario) {
        Path directory = folder.resolve("seed" + seed);
        fetches = 0;
        // These bits make the nodes store a film in slices.
        long seedWithFilms = (seed << 3) | 4;
        try (var started =
                new ScriptedCluster(
                        seed,
                        1,
                        directory,
                        simulation ->
                                nodes =
                                        NodeSimulation.scripted(
                                                        simulation, seedWithFilms, directory)
                                                .withSites(SITES, this::respond)
                                                .withoutStartupReads())) {
            cluster = started;
            cluster.runFor(5);
            scenario.run();
        }
        NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
    }

    private Origin.Response respond(RequestHead request) {
        fetches++;
        String path = request.target();
        String site = String.valueOf(request.fields().first("Origin"));
        Fields.Builder fields =
                Fields.builder()
                        .add("ETag", "\"1\"")
                        .add("Accept-Ranges", "bytes")
                        .add(
                                "Cache-Control",
                                path.endsWith("stale")
                                        ? "max-age=5, stale-while-revalidate=60"
                                        : "max-age=5");
        if (isAllowed(site)) {
            fields.add(ALLOW, permission(path, site));
        }
        if (request.fields().contains("If-None-Match") && path.contains(".")) {
            return new Origin.Response(new ResponseHead(304, fields.build()), "");
        }
        int status = 200;
        String body = "0123456789";
        String range = request.fields().first("Range");
        if (path.endsWith(".mp4")) {
            body = Film.part(0, 0, Film.BYTES);
        }
        if (range != null
                && ByteRanges.parse(range, body.length()) instanceof ByteRanges.Single part) {
            status = 206;
            fields.add("Content-Range", ByteRanges.contentRange(part, body.length()));
            body = body.substring((int) part.first(), (int) part.last() + 1);
        }
        fields.add("Content-Length", String.valueOf(body.length()));
        return new Origin.Response(new ResponseHead(status, fields.build()), body);
    }

    private static boolean isAllowed(String site) {
        return site.equals(BLOG) || site.equals(SHOP);
    }

    private static String permission(String path, String site) {
        return path.startsWith("/any") ? "*" : site;
    }

    /**
     * Starts a request from a site, or without Origin if the site is empty, and checks its
     * response.
     */
    private void send(int node, String path, String site) {
        pending++;
        var request =
                new RequestHead(
                        "GET",
                        "https",
                        HOST,
                        path,
                        site.isEmpty() ? Fields.EMPTY : Fields.of("Origin", site));
        nodes.traffic()
                .send(
                        node,
                        request,
                        "",
                        (head, body, _) -> {
                            String allowed = head.fields().first(ALLOW);
                            assertThat(body).hasSize(path.endsWith(".mp4") ? Film.BYTES : 10);
                            if (isAllowed(site)) {
                                assertThat(allowed)
                                        .as("%s for %s", path, site)
                                        .isEqualTo(permission(path, site));
                            } else {
                                assertThat(allowed).isNotIn(BLOG, SHOP);
                            }
                            pending--;
                        });
    }

    private void await() {
        nodes.awaitResponse(1, "the round", () -> pending == 0);
    }
}
