package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimulationSeries;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real servers and their edges in virtual time. */
class NodeSimulationTest extends SimulationSeries {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        runSeries(seeds, TestSize.of(3, 12));
    }

    @SeededTest
    @Tag("long")
    void compressedSlicesOfOneVersionAreJoinedUnderFaults(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        // These bits of a seed turn on NodePlan.hasFilms.
        seeds.forEach(
                TestSize.of(2, 6),
                seed ->
                        NodeSimulation.liveWithCompression(
                                (seed << 3) | 4,
                                counts,
                                seeds.isReplay() ? System.out::println : null));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts.get("compressed films")).isPositive();
        }
    }

    @SeededTest
    @Tag("long")
    void purgesHoldForBrotliCopiesDeltasAndConvertedImages(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        // These bits of a seed turn off NodePlan.hasFilms, whose limit on bodies is too low.
        seeds.forEach(
                TestSize.of(2, 6),
                seed -> NodeSimulation.liveWithAssets(seed << 3, counts, tracer(seeds, seed)));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts).containsKeys("assets as br", "assets as dcb", "assets as avif");
        }
    }

    @SeededTest
    void purgesHoldOnAGenericSiteThatIsKeptWarm(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(2, 6),
                seed -> NodeSimulation.liveWithWarmPages(seed, counts, tracer(seeds, seed)));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts).containsKey("refreshes for " + Key.HOST);
        }
    }

    @Test
    @Tag("long")
    void seedDeterminesTheRun() {
        assertThat(run(1, null)).isEqualTo(run(1, null));
    }

    @Test
    @Tag("long")
    void seedDeterminesTheRunOfTheWarmers() {
        assertThat(NodeSimulation.liveWithWarmPages(1, new TreeMap<>(), null))
                .isEqualTo(NodeSimulation.liveWithWarmPages(1, new TreeMap<>(), null));
    }

    @Override
    protected ServerSimulation.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeSimulation.live(seed, tracer);
    }
}
