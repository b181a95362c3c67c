package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Acknowledged writes survive crashes, in a cluster and on a single node. */
@Order(3)
class ClusterSlowIT {
    private static final int NODES = 3;
    private static final int WRITES = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path folder;

    @Test
    void noAcknowledgedWriteIsLostIfTheLeaderIsKilled() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, NODES);
                RaftClient client = cluster.client(TIMEOUT)) {
            for (int i = 0; i < WRITES; i++) {
                put(client, "before/" + i, "value-" + i);
            }
            int old = cluster.awaitLeader();
            cluster.node(old).kill();
            long killed = System.nanoTime();
            put(client, "after", "written");
            long millis = (System.nanoTime() - killed) / 1_000_000;
            System.out.println("the first write after a kill took " + millis + " ms");

            NeurodProcess again = cluster.restart(old);
            again.awaitReady();
            again.await(() -> NeurodCluster.isHealthy(again), "the killed node has rejoined");
            for (int i = 0; i < WRITES; i++) {
                assertEquals("value-" + i, get(client, "before/" + i));
            }
            assertEquals("written", get(client, "after"));
            again.await(
                    () -> NeurodCluster.keys(again) == WRITES + 1,
                    "the restarted node has caught up");
        }
    }

    private static String health(NeurodProcess node) {
        return new String(response(node, "/health").body(), UTF_8);
    }

    private static int status(NeurodProcess node, String path) {
        return response(node, path).statusCode();
    }

    private static HttpResponse<byte[]> response(NeurodProcess node, String path) {
        try {
            return node.get(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static void put(RaftClient client, String key, String value) throws IOException {
        client.put(ByteString.utf8(key), ByteString.utf8(value));
    }

    private static String get(RaftClient client, String key) throws IOException {
        ByteString value =
                client.get(ByteString.utf8(key), Consistency.LINEARIZABLE).orElseThrow().value();
        return new String(value.array(), UTF_8);
    }

    private static RaftClient client(NeurodProcess node) {
        Endpoint endpoint = new Endpoint("127.0.0.1", node.raftPort());
        return new RaftClient(new ClientConfig(List.of(endpoint), TIMEOUT));
    }

    @Test
    void withoutAQuorumTheNodeIsReadyButTakesNoWrites() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, NODES)) {
            NeurodProcess last = cluster.node(2);
            last.upload("/cache/a", Bytes.of(1, 100), 201);
            cluster.node(0).kill();
            cluster.node(1).kill();

            last.await(() -> !NeurodCluster.isHealthy(last), "the node knows no leader");
            assertThat(health(last)).contains("\"reason\":\"no leader is known\"");
            last.await(() -> health(last).contains("\"no-leader"), "the problem is listed");
            assertEquals(200, last.get("/health").statusCode());
            // Objects without an origin cannot be revalidated by a partitioned node.
            last.await(() -> status(last, "/cache/a") == 503, "the lease has expired");
            assertEquals(503, last.put("/cache/b", Bytes.of(2, 100)).statusCode());
        }
    }

    @Test
    void aSingleNodeKeepsItsDataAfterACrash() throws Exception {
        Path data = folder.resolve("lone");
        try (NeurodProcess first = NeurodProcess.start(data, "--slab-size", "16m");
                RaftClient client = client(first)) {
            put(client, "alpha", "123");
            first.kill();
        }
        try (NeurodProcess second = NeurodProcess.start(data, "--slab-size", "16m");
                RaftClient client = client(second)) {
            assertEquals("123", get(client, "alpha"));
            second.awaitMetric("keys", 1);
            second.stop();
            assertEquals(List.of(), second.complaints());
        }
    }
}
