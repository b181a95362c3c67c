package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.client.PeerTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Publishers update objects at an origin and purge them, or replace them with PUT, while readers
 * use every node and nodes are killed, paused or disconnected. Once a purge or PUT is confirmed, no
 * node may serve an older version. While it is pending, only the nodes that the 202 response listed
 * may do so.
 *
 * <p>{@code -Dpurge.seconds=600} runs longer, {@code -Dpurge.seed=N} repeats the faults of a run.
 * {@code -Dpurge.faults=REGEX} selects the {@link SimulatedFaults} by name, so {@code .*} runs all
 * of them. Under those faults, peers use TCP if the seed is even, and HTTP/3 otherwise.
 */
class PurgeTortureSlowIT {
    private static final int NODES = 3;

    /** Prefetched objects must not be older than a purge, either. */
    private static final String PREFETCH = System.getProperty("purge.prefetch", "1h");

    private static final String SECRET = "the-secret-of-a-cluster-in-a-test";

    private final long seconds = Long.getLong("purge.seconds", 15);
    private final long seed = Long.getLong("purge.seed", 1);

    @TempDir Path folder = Path.of("");

    @BeforeEach
    void printSeed() {
        System.out.println("purges: seed " + seed + ", " + seconds + " s");
    }

    @ParameterizedTest
    @EnumSource
    void servesNoPurgedVersionWhileNodesAreKilledAndPaused(PeerTransport transport)
            throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin();
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                NODES,
                                NeurodProcess.ALL_COMPILERS,
                                NeurodCluster.option(transport),
                                "--origins",
                                routes(origin, "1h"),
                                "--prefetch-time",
                                PREFETCH)) {
            PurgeTraffic traffic = new PurgeTraffic(cluster, origin, false);
            judge(cluster, traffic, random -> killAndPause(cluster, traffic, random));
        }
    }

    @ParameterizedTest
    @EnumSource
    void servesNoPurgedVersionWhileNodesAreDisconnected(PeerTransport transport) throws Exception {
        assumeTrue(NetworkNamespaces.areAllowed(), "requires network namespaces: Linux and root");
        Path secret = Files.writeString(folder.resolve("secret"), SECRET);
        try (NetworkNamespaces network = NetworkNamespaces.make(NODES);
                VersionedOrigin origin = new VersionedOrigin(network.outside());
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                network,
                                NODES,
                                NeurodProcess.ALL_COMPILERS,
                                NeurodCluster.option(transport),
                                "--origins",
                                routes(origin, "1h"),
                                "--prefetch-time",
                                PREFETCH,
                                "--raft-secret-file",
                                secret.toString())) {
            PurgeTraffic traffic = new PurgeTraffic(cluster, origin, false);
            judge(
                    cluster,
                    traffic,
                    random -> {
                        isolateWarmNode(cluster, network, traffic, random.nextInt(NODES));
                        cutOff(network, traffic, random);
                    });
        }
    }

    @Test
    void servesNoPurgedVersionUnderTheFaultsOfTheSimulation() throws Exception {
        String selected = System.getProperty("purge.faults");
        if (!FaultyHosts.areAvailable()) {
            // A run that was requested explicitly must not pass by being skipped.
            assertNull(selected, FaultyHosts.REQUIREMENTS);
            abort(FaultyHosts.REQUIREMENTS);
        }
        String names = selected == null ? "ISOLATE_WITH_LEADER|LOST_DISK" : selected;
        Path secret = Files.writeString(folder.resolve("secret"), SECRET);
        int size = SimulatedFaults.ROLES.size();
        try (NetworkNamespaces network = NetworkNamespaces.make(size);
                FaultyHosts hosts = new FaultyHosts(folder, network, size);
                VersionedOrigin origin = new VersionedOrigin(network.outside())) {
            hosts.createDisks();
            try (NeurodCluster cluster =
                    NeurodCluster.start(
                            folder,
                            hosts,
                            SimulatedFaults.ROLES,
                            NeurodCluster.option(
                                    seed % 2 == 0 ? PeerTransport.TCP : PeerTransport.HTTP3),
                            "--origins",
                            routes(origin, FaultyHosts.LEASE_MILLIS + "ms"),
                            "--prefetch-time",
                            PREFETCH,
                            "--drain-delay",
                            "0s",
                            "--raft-secret-file",
                            secret.toString())) {
                PurgeTraffic traffic = new PurgeTraffic(cluster, origin, true);
                judge(
                        cluster,
                        traffic,
                        random ->
                                new SimulatedFaults(cluster, hosts, origin, traffic, random)
                                        .inject(names));
            }
        }
    }

    private String routes(VersionedOrigin origin, String staleWhenPartitioned) throws IOException {
        String route =
                "trusted-proxies: [0.0.0.0/0]\norigins:\n  - { pattern: \"g*/**\", origin: \""
                        + origin.address()
                        + "\", stale-when-partitioned: "
                        + staleWhenPartitioned
                        + " }\n";
        return Files.writeString(folder.resolve("origins.yaml"), route).toString();
    }

    private void judge(NeurodCluster cluster, PurgeTraffic traffic, PurgeTraffic.Faults faults)
            throws Exception {
        traffic.run(seed, faults);
        traffic.report();
        assertEquals(List.of(), traffic.stale(), cluster::logs);
        traffic.assertHits();
    }

    private void killAndPause(NeurodCluster cluster, PurgeTraffic traffic, SplittableRandom random)
            throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        while (traffic.continuesAfter(end)) {
            PurgeTraffic.pass(random.nextInt(1_500, 4_000));
            int victim = random.nextInt(NODES);
            traffic.troubleBegins();
            if (random.nextInt(3) == 0) {
                cluster.node(victim).kill();
                PurgeTraffic.pass(random.nextInt(1_000));
                traffic.replace(victim, cluster.restart(victim));
                cluster.node(victim).awaitReady();
            } else {
                cluster.node(victim).signal("STOP");
                PurgeTraffic.pass(random.nextInt(200, 3_500));
                cluster.node(victim).signal("CONT");
            }
            // Purges stay pending until the node has a lease again.
            PurgeTraffic.pass(1_000);
            traffic.troubleEnds();
        }
    }

    /**
     * Makes a node serve purged content, so that the test exercises the guarantee for 202
     * responses.
     */
    private static void isolateWarmNode(
            NeurodCluster cluster, NetworkNamespaces network, PurgeTraffic traffic, int victim)
            throws Exception {
        traffic.setPublishing(false);
        cluster.await(() -> traffic.isWarm(victim), () -> "the cache does not fill");
        Cut cut = new Cut(victim, NODES - 1, NODES, true, true);
        traffic.troubleBegins();
        cut.apply(network);
        traffic.setPublishing(true);
        cluster.await(
                traffic::hasSeenOldVersionOnPendingNode,
                () ->
                        "no node served an old version while it was pending; violations: "
                                + traffic.stale());
        cut.heal(network);
        traffic.expectRecovery();
        cluster.await(traffic::hasRecovered, () -> "the cluster does not recover");
        traffic.troubleEnds();
    }

    private void cutOff(NetworkNamespaces network, PurgeTraffic traffic, SplittableRandom random)
            throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        while (traffic.continuesAfter(end)) {
            PurgeTraffic.pass(random.nextInt(1_500, 4_000));
            int victim = random.nextInt(NODES);
            Cut cut = Cut.draw(random, victim, NODES);
            traffic.troubleBegins();
            cut.apply(network);
            PurgeTraffic.pass(random.nextInt(200, 4_000));
            cut.heal(network);
            PurgeTraffic.pass(2_000);
            traffic.troubleEnds();
        }
    }
}
