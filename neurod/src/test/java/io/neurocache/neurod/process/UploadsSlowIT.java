package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests uploads on three real nodes. */
class UploadsSlowIT {
    private static final int NODES = 3;
    private static final int OVERWRITES = 24;

    @TempDir Path folder;

    @Test
    void uploadsAreLinearizableAndSurviveNodeLoss() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, NODES)) {
            for (int i = 0; i < NODES; i++) {
                awaitPeers(cluster.node(i));
            }
            readersNeverGoBack(cluster);
            writersDoNotStarveReaders(cluster);
            anAcknowledgedUploadSurvivesItsNode(cluster);
        }
    }

    @Test
    void uploadsOutliveBothOfTheirFirstHolders() throws Exception {
        int uploads = 20;
        List<String> roles = List.of("voter", "learner", "learner");
        try (NeurodCluster cluster = NeurodCluster.start(folder, roles)) {
            NeurodProcess survivor = cluster.node(0);
            awaitPeers(cluster.node(1));
            for (int i = 0; i < uploads; i++) {
                put(cluster.node(1), "/cache/u" + i, i);
            }

            cluster.node(1).kill();
            remove(survivor, 2);
            cluster.await(
                    () ->
                            survivor.catalog().stream()
                                            .filter(each -> each.edges().equals(List.of(1, 3)))
                                            .count()
                                    > uploads,
                    () -> "both remaining nodes hold every upload");

            cluster.node(2).kill();
            for (int i = 0; i < uploads; i++) {
                assertThat(get(survivor, "/cache/u" + i)).isEqualTo(i);
            }
            // A dead node's copies are still counted for a minute, so this wait needs a longer
            // timeout.
            cluster.await(
                    Duration.ofMinutes(4),
                    () -> health(survivor).contains("fewer than two copies"),
                    () -> "the uploads are at risk");
        }
    }

    private void remove(NeurodProcess leader, int member) throws Exception {
        leader.neuroctl(
                folder.resolve("node-1"), 0, "cluster", "remove", String.valueOf(member), "--yes");
    }

    private static String health(NeurodProcess node) {
        try {
            return new String(node.get("/health").body(), US_ASCII);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** The edges announce themselves after they are ready. */
    private static void awaitPeers(NeurodProcess node) throws Exception {
        int attempts = 0;
        while (!copies(put(node, "/cache/first", 0)).equals("2")) {
            assertTrue(++attempts < 1000, "the node finds no peer");
        }
    }

    private static void readersNeverGoBack(NeurodCluster cluster) throws Exception {
        String path = "/cache/ordered";
        AtomicInteger seen = new AtomicInteger();
        put(cluster.node(0), path, 0);
        Callable<Boolean> writer =
                () -> {
                    for (int version = 1; version <= OVERWRITES; version++) {
                        if (put(cluster.node(version % NODES), path, version).statusCode() == 204) {
                            seen.accumulateAndGet(version, Math::max);
                        }
                    }
                    return true;
                };
        whileReading(
                cluster,
                List.of(writer),
                node -> {
                    int before = seen.get();
                    int version = get(node, path);
                    assertTrue(version >= before, version + " after " + before);
                    seen.accumulateAndGet(version, Math::max);
                });
    }

    private static void writersDoNotStarveReaders(NeurodCluster cluster) throws Exception {
        String path = "/cache/contended";
        put(cluster.node(0), path, 0);
        List<Callable<Boolean>> writers = new ArrayList<>();
        for (int i = 0; i < 2 * NODES; i++) {
            int writer = i;
            writers.add(() -> {
                for (int n = 0; n < OVERWRITES; n++) {
                    put(cluster.node(writer % NODES), path, writer * OVERWRITES + n);
                }
                return true;
            });
        }
        whileReading(cluster, writers, node -> get(node, path));
        int last = get(cluster.node(0), path);
        assertEquals(OVERWRITES - 1, last % OVERWRITES);
        for (int i = 1; i < NODES; i++) {
            assertEquals(last, get(cluster.node(i), path));
        }
    }

    private static void anAcknowledgedUploadSurvivesItsNode(NeurodCluster cluster)
            throws Exception {
        int victim = (cluster.awaitLeader() + 1) % NODES;
        assertEquals("2", copies(put(cluster.node(victim), "/cache/report", 7)));
        cluster.node(victim).kill();
        NeurodProcess one = cluster.node((victim + 1) % NODES);
        NeurodProcess other = cluster.node((victim + 2) % NODES);
        assertEquals(7, get(one, "/cache/report"));
        assertEquals(7, get(other, "/cache/report"));

        // Readers wait until the lease of the dead node has ended.
        assertEquals("2", copies(put(one, "/cache/report", 8)));
        assertEquals(8, get(other, "/cache/report"));
    }

    private interface Reader {
        void read(NeurodProcess node) throws Exception;
    }

    private static void whileReading(
            NeurodCluster cluster, List<Callable<Boolean>> writers, Reader reader)
            throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> all = new ArrayList<>();
            for (int i = 0; i < NODES; i++) {
                NeurodProcess node = cluster.node(i);
                all.add(
                        threads.submit(() -> {
                            while (!isDone.get()) {
                                reader.read(node);
                            }
                            return true;
                        }));
            }
            all.addAll(threads.invokeAll(writers));
            isDone.set(true);
            for (Future<Boolean> each : all) {
                assertTrue(each.get());
            }
        }
    }

    private static HttpResponse<byte[]> put(NeurodProcess node, String path, int version)
            throws Exception {
        HttpResponse<byte[]> response =
                node.put(path, Integer.toString(version).getBytes(US_ASCII));
        assertEquals(2, response.statusCode() / 100, () -> new String(response.body(), US_ASCII));
        return response;
    }

    private static int get(NeurodProcess node, String path) throws Exception {
        HttpResponse<byte[]> response = node.get(path);
        String body = new String(response.body(), US_ASCII);
        assertEquals(200, response.statusCode(), body);
        return Integer.parseInt(body);
    }

    private static String copies(HttpResponse<?> response) {
        return response.headers().firstValue("NeuroCache-Copies").orElse("");
    }
}
