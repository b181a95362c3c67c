package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the transports between real nodes that freeze, lose their network or cannot use UDP. */
class PeerTransportSlowIT {
    private static final int NODES = 3;

    /** Enough keys that every node owns some of them. */
    private static final int KEYS = 40;

    /**
     * A timeout that expires long before a node would stop waiting for a peer that is only slow.
     */
    private static final Duration TIMEOUT = PeerOptions.defaults().head().dividedBy(2);

    @TempDir Path folder = Path.of("");

    /** A way to make a node fall silent. */
    private interface Outage {
        void begin(int asking, int victim) throws Exception;
    }

    @ParameterizedTest
    @EnumSource
    void requestsThatWaitForAStoppedPeerGoElsewhere(PeerTransport transport) throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                NODES,
                                NeurodCluster.option(transport),
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString())) {
            cluster.connectPeers();
            assertWaitingRequestsSurvive(
                    cluster, origin, (_, victim) -> cluster.node(victim).signal("STOP"));
        }
    }

    @Test
    void aRollingRestartMovesAllPeerTrafficToTcp() throws Exception {
        assumeTrue(NetworkNamespaces.areAllowed(), "requires network namespaces: Linux and root");
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
        try (NetworkNamespaces network = NetworkNamespaces.make(NODES);
                VersionedOrigin origin = new VersionedOrigin(network.outside());
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                network,
                                NODES,
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString(),
                                "--drain-delay=0s",
                                "--raft-secret-file",
                                secret.toString())) {
            restartWithTcp(cluster, 0);
            cluster.connectPeers();

            restartWithTcp(cluster, 1);
            network.blockUdp();
            restartWithTcp(cluster, 2);
            cluster.connectPeers();

            assertWaitingRequestsSurvive(
                    cluster,
                    origin,
                    (asking, victim) -> {
                        network.cut(asking, victim);
                        network.cut(victim, asking);
                    });
        }
    }

    private static void restartWithTcp(NeurodCluster cluster, int index) throws Exception {
        cluster.node(index).stop();
        NeurodProcess node = cluster.restart(index, NeurodCluster.option(PeerTransport.TCP));
        node.awaitReady();
        node.await(() -> NeurodCluster.isHealthy(node), "the node is healthy");
    }

    private static void assertWaitingRequestsSurvive(
            NeurodCluster cluster, VersionedOrigin origin, Outage outage) throws Exception {
        int leader = cluster.awaitLeader();
        var open = new CompletableFuture<Void>();
        origin.holdUntil(open);
        long before = origin.requests();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            List<CompletableFuture<HttpResponse<Void>>> responses = new ArrayList<>();
            for (int key = 0; key < KEYS; key++) {
                HttpRequest request =
                        cluster.node(leader).request("/cache/held/" + key).timeout(TIMEOUT).build();
                responses.add(client.sendAsync(request, HttpResponse.BodyHandlers.discarding()));
            }
            cluster.await(
                    () -> origin.requests() >= before + KEYS, () -> "the origin has all requests");

            outage.begin(leader, (leader + 1) % NODES);
            open.complete(null);

            for (CompletableFuture<HttpResponse<Void>> response : responses) {
                assertThat(response.get().statusCode()).as(cluster::logs).isEqualTo(200);
            }
        }
    }
}
