package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.edge.client.PeerTransport;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests hits and purges while real nodes are paused, dead or stopped. */
class PendingPurgeSlowIT {
    private static final String KEY = "g/a";
    private static final String PATH = "/cache/" + KEY;

    @TempDir Path folder;

    private NeurodCluster start(VersionedOrigin origin, PeerTransport transport)
            throws IOException {
        String route = "origins: [{ pattern: \"g/**\", origin: \"" + origin.address() + "\" }]\n";
        Path file = Files.writeString(folder.resolve("origins.yaml"), route);
        return NeurodCluster.start(
                folder, 3, NeurodCluster.option(transport), "--origins", file.toString());
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }

    private static HttpResponse<byte[]> purge(NeurodProcess node) throws Exception {
        return node.post("/purge", "{\"prefix\":\"g/\"}");
    }

    /** Asserts that a purge is pending, and returns the path for polling its status. */
    private static String assertPending(HttpResponse<byte[]> purge, int id) {
        assertEquals(202, purge.statusCode(), text(purge));
        assertThat(text(purge)).contains("{\"node\":" + id + ",\"until\":");
        return purge.headers().firstValue("Location").orElseThrow();
    }

    @ParameterizedTest
    @EnumSource
    void purgeWaitsForPausedButNotFencedOrStoppedNodes(PeerTransport transport) throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster = start(origin, transport);
                RaftClient client = cluster.client(Duration.ofSeconds(30))) {
            NeurodProcess leader = cluster.node(cluster.awaitLeader());
            int away = (cluster.awaitLeader() + 1) % 3;
            origin.publish(KEY, 1);
            cluster.node(away).awaitMetric("held", 1);
            cluster.node(away).get(PATH);
            assertEquals("1", text(cluster.node(away).get(PATH)));

            cluster.node(away).signal("STOP");
            origin.publish(KEY, 2);
            String paused = assertPending(purge(leader), away + 1);
            assertPending(leader.get(paused), away + 1);
            cluster.node(away).signal("CONT");
            leader.awaitConfirmed(paused);
            assertEquals("2", text(cluster.node(away).get(PATH)));

            cluster.node(away).kill();
            String dead = assertPending(purge(leader), away + 1);
            leader.awaitMetric("unconfirmed_purge_nodes", 1);
            client.fence(away + 1, false);
            leader.awaitConfirmed(dead);
            leader.awaitMetric("unconfirmed_purge_nodes", 0);

            NeurodProcess back = cluster.restart(away);
            back.awaitReady();
            back.awaitMetric("held", 1);
            back.stop();
            HttpResponse<byte[]> purge = purge(leader);
            assertThat(text(purge)).doesNotContain("\"node\":" + (away + 1));
        }
    }

    @Test
    void restartWithoutQuorumServesHitsAndHonorsPurges() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/sys/kernel/random/boot_id")), "requires Linux");
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster = start(origin, PeerTransport.HTTP3)) {
            NeurodProcess last = cluster.node(2);
            last.awaitMetric("held", 1);
            origin.publish(KEY, 1);
            origin.publish("g/kept", 1);
            // A node stores a peer's object on the second request.
            for (int i = 0; i < 2; i++) {
                last.get(PATH);
                last.get("/cache/g/kept");
            }
            origin.publish(KEY, 2);
            HttpResponse<byte[]> purge = last.post("/purge", "{\"prefix\":\"" + KEY + "\"}");
            purge.headers().firstValue("Location").ifPresent(last::awaitConfirmed);
            for (int i = 2; i >= 0; i--) {
                cluster.node(i).kill();
            }
            NeurodProcess again = cluster.restart(2);
            again.awaitReady();

            String status =
                    again.get("/cache/g/kept").headers().firstValue("Cache-Status").orElseThrow();
            assertThat(status).contains("hit").contains("lease-lost");
            assertEquals("2", text(again.get(PATH)));
            assertEquals(503, purge(again).statusCode());
        }
    }
}
