package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code neuroctl cluster recover} on real nodes. */
@MayLogError("that the cluster was recovered without it")
class RecoverSlowIT {
    private static final int PAGES = 100;
    private static final int REQUESTS_PER_PHASE = 1000;

    @TempDir Path folder;

    @Test
    void twoOfFiveVotersRecoverUnderLoadAndKeepTheirCaches() throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster = start(origin, 5)) {
            warm(cluster);
            try (Load load = new Load(cluster, origin)) {
                load.measureHitRatio(); // This fills the caches.
                load.purge(0);
                double before = load.measureHitRatio();
                assertThat(recover(cluster, 1, "--yes")).contains("does not need to be recovered");

                load.purge(1);
                // Survivors that are too slow to see any voter stop would empty their caches.
                cluster.node(2).kill();
                awaitProblem(cluster.node(0), "node-down:n3");
                awaitProblem(cluster.node(1), "node-down:n3");
                cluster.awaitLeader();
                load.measureHitRatio();
                cluster.node(3).kill();
                cluster.node(4).kill();
                awaitProblem(cluster.node(0), "neuroctl cluster recover");
                awaitProblem(cluster.node(1), "neuroctl cluster recover");
                assertThat(recover(cluster, 2)).contains("are stopped: n3, n4, n5");
                long fetched = origin.requests();
                assertThat(recover(cluster, 0, "--yes")).contains("n1, n2; the caches were kept");
                load.purge(2);
                double after = load.measureHitRatio();
                fetched = origin.requests() - fetched;
                assertThat(recover(cluster, 1, "--yes")).contains("does not need to be recovered");

                for (int node = 2; node < 5; node++) {
                    cluster.restart(node);
                }
                for (int node = 2; node < 5; node++) {
                    assertLeftBehind(cluster.node(node));
                    awaitProblem(cluster.node(0), "old-member:n" + (node + 1));
                }
                load.purge(3);
                load.measureHitRatio();

                System.out.printf(
                        "recovery: %s requests, %d failed, %s purged pages served; hit ratio %.3f"
                                + " before and %.3f after, with %d fetches%n",
                        load.requests,
                        load.failures.size(),
                        load.purgedServed,
                        before,
                        after,
                        fetched);
                assertThat(load.failures).isEmpty();
                assertThat(load.purgedServed).hasValue(0);
                assertThat(after).isGreaterThan(before - 0.02);
                assertThat(fetched).isLessThan(PAGES / 2);
            }

            for (int node = 0; node < 5; node++) {
                cluster.node(node).kill();
            }
            assertLeftBehind(cluster.restart(2));
            cluster.restart(0);
            cluster.restart(1);
            assertThat(cluster.awaitLeader()).isIn(0, 1);
        }
    }

    @Test
    void recoveryWithAPausedMemberNeedsForceAndClearsCaches() throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster = start(origin, 3)) {
            warm(cluster);
            origin.publish(key(2), 1);
            cluster.node(0).kill();
            cluster.node(2).signal("STOP");
            awaitProblem(cluster.node(1), "neuroctl cluster recover");

            assertThat(recover(cluster, 1, "--yes")).contains("still running: n3");
            assertThat(recover(cluster, 0, "--yes", "--force")).contains("the caches were emptied");

            assertThat(text(cluster.node(1).get(path(2)))).isEqualTo("1");
            assertThat(text(cluster.node(1).post("/purge", "{\"prefix\":\"g/\"}")))
                    .contains("\"node\":3")
                    .doesNotContain("\"node\":1");
            cluster.node(2).signal("CONT");
            assertLeftBehind(cluster.node(2));
        }
    }

    private NeurodCluster start(VersionedOrigin origin, int size) throws Exception {
        String route = "origins: [{ pattern: 'g/**', origin: '" + origin.address() + "' }]\n";
        Path file = Files.writeString(folder.resolve("origins.yaml"), route);
        return NeurodCluster.start(folder, size, "--origins", file.toString());
    }

    /** Lets every node cache version 0 of the page that {@link #assertLeftBehind} requests. */
    private static void warm(NeurodCluster cluster) {
        for (int index = 0; index < cluster.size(); index++) {
            NeurodProcess node = cluster.node(index);
            node.awaitMetric("held", 1);
            node.await(() -> isHit(assertDoesNotThrow(() -> node.get(path(2)))), "a hit");
        }
    }

    /** Runs the command on n2. */
    private String recover(NeurodCluster cluster, int exitCode, String... options)
            throws Exception {
        String[] arguments =
                Stream.concat(Stream.of("cluster", "recover"), Stream.of(options))
                        .toArray(String[]::new);
        return cluster.node(1).neuroctl(folder.resolve("node-2"), exitCode, arguments);
    }

    private static void assertLeftBehind(NeurodProcess node) throws Exception {
        node.awaitReady();
        awaitProblem(node, "\"id\":\"left-behind\"");
        assertThat(node.get("/health").statusCode()).isEqualTo(503);
        assertThat(text(node.get(path(2)))).isEqualTo("1");
    }

    private static void awaitProblem(NeurodProcess node, String part) {
        node.await(
                () -> text(assertDoesNotThrow(() -> node.get("/metrics.json"))).contains(part),
                "a problem with " + part);
    }

    private static String key(int page) {
        return "g/" + page;
    }

    private static String path(int page) {
        return "/cache/" + key(page);
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }

    private static boolean isHit(HttpResponse<byte[]> response) {
        return response.headers().firstValue("Cache-Status").orElse("").contains("; hit");
    }

    /** Two visitors on each of the first two nodes, who request all pages in turn. */
    private static final class Load implements AutoCloseable {
        final AtomicLong requests = new AtomicLong();
        final AtomicLong purgedServed = new AtomicLong();
        final Queue<String> failures = new ConcurrentLinkedQueue<>();

        private final NeurodCluster cluster;
        private final VersionedOrigin origin;
        private final AtomicLong misses = new AtomicLong();
        private final AtomicIntegerArray confirmedVersions = new AtomicIntegerArray(PAGES);
        private final ExecutorService visitors = Executors.newVirtualThreadPerTaskExecutor();

        Load(NeurodCluster cluster, VersionedOrigin origin) {
            this.cluster = cluster;
            this.origin = origin;
            for (int visitor = 0; visitor < 4; visitor++) {
                NeurodProcess node = cluster.node(visitor % 2);
                visitors.execute(() -> visit(node));
            }
        }

        private void visit(NeurodProcess node) {
            for (int page = 0; !visitors.isShutdown(); page = (page + 1) % PAGES) {
                int confirmed = confirmedVersions.get(page);
                try {
                    HttpResponse<byte[]> response = node.get(path(page));
                    if (response.statusCode() != 200) {
                        failures.add(response.toString());
                    } else if (Integer.parseInt(text(response)) < confirmed) {
                        purgedServed.incrementAndGet();
                    }
                    misses.addAndGet(isHit(response) ? 0 : 1);
                } catch (IOException | InterruptedException | NumberFormatException e) {
                    failures.add(e.toString());
                }
                requests.incrementAndGet();
            }
        }

        void purge(int page) throws Exception {
            origin.publish(key(page), 1);
            String body = "{\"keys\":[\"" + key(page) + "\"]}";
            HttpResponse<byte[]> reply = cluster.node(0).post("/purge", body);
            // A busy machine causes elections, and the reply then asks the client to try again.
            for (int tries = 1; reply.statusCode() == 503 && tries < 10; tries++) {
                reply = cluster.node(0).post("/purge", body);
            }
            assertThat(reply.statusCode()).as(text(reply)).isIn(200, 202);
            reply.headers().firstValue("Location").ifPresent(cluster.node(0)::awaitConfirmed);
            confirmedVersions.set(page, 1);
        }

        double measureHitRatio() {
            long firstRequest = requests.get();
            long firstMiss = misses.get();
            cluster.await(
                    () -> requests.get() - firstRequest >= REQUESTS_PER_PHASE,
                    () -> "the visitors are served");
            return 1 - (double) (misses.get() - firstMiss) / (requests.get() - firstRequest);
        }

        @Override
        public void close() {
            visitors.close();
        }
    }
}
