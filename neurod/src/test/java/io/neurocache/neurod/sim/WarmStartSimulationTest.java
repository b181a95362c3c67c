package io.neurocache.neurod.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.edge.EdgeCore;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A simulated node with an empty cache copies popular pages from its peers. */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("NullAway.Init") // Initialized when the cluster starts.
class WarmStartSimulationTest {
    // The simulated clients never request these pages.
    private static final Key CACHED = new Key(12, false);
    private static final Key UNCACHED = new Key(16, false);
    private static final int EMPTY_NODE = 3;

    @TempDir Path folder;

    private NodeSimulation nodes;

    @SeededTest
    void pagesAreCopiedEvenIfThePeersAreUnreachableAtFirst(Seeds seeds) {
        seeds.forEach(1, this::simulate);
    }

    private void simulate(long seed) {
        Path directory = folder.resolve("seed" + seed);
        try (var cluster =
                new ScriptedCluster(
                        seed,
                        0,
                        directory,
                        simulation ->
                                nodes = NodeSimulation.scripted(simulation, seed, directory))) {
            cluster.runFor(8);
            nodes.edges().forEach(edge -> edge.prefetch(CACHED));
            cluster.runFor(1);
            cluster.kill(EMPTY_NODE);
            nodes.emptySlab(EMPTY_NODE);
            cluster.start(EMPTY_NODE);
            cluster.runFor(8);
            EdgeCore empty = requireNonNull(nodes.edge(EMPTY_NODE)).core();

            cluster.simulation().network().isolate(EMPTY_NODE);
            empty.refresher().copyFromPeers(List.of(CACHED.url(), UNCACHED.url()));
            cluster.runFor(3);
            cluster.simulation().network().heal();
            assertThat(empty.inspector().find(CACHED.url())).isNull();

            cluster.runFor(30);
            assertThat(empty.inspector().find(CACHED.url())).isNotNull();
            assertThat(empty.inspector().find(UNCACHED.url())).isNull();

            // The node eventually gives up on a page that no peer has.
            long attempts = empty.counters().prefetches.sum();
            cluster.runFor(30);
            assertThat(empty.counters().prefetches.sum()).isEqualTo(attempts);
        }
    }
}
