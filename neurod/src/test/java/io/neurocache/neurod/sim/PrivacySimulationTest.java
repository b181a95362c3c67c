package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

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

/** Runs whole nodes in front of an application with logins, and checks who gets which bytes. */
class PrivacySimulationTest extends SimulationSeries {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        runSeries(seeds, TestSize.of(2, 12));
    }

    @SeededTest
    void theGenericPresetSharesOnlyTheNodesPages(Seeds seeds) {
        seeds.forEach(
                TestSize.of(2, 12),
                seed -> NodeSimulation.liveWithGenericPreset(seed, tracer(seeds, seed)));
    }

    @SeededTest
    void aSiteThatIsKeptWarmSharesOnlyTheNodesPages(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(2, 6),
                seed -> NodeSimulation.liveWithWarmLogins(seed, counts, tracer(seeds, seed)));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts).containsKey("refreshes for " + Application.HOST);
        }
    }

    /** In this run, a peer breaks off while it passes on a visitor's first visit. */
    @Test
    @Tag("long")
    void aResponseThatIsNotStoredIsNotResumed() {
        assertThatCode(() -> run(81_001_505, null)).doesNotThrowAnyException();
    }

    @Override
    protected ServerSimulation.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeSimulation.liveWithLogins(seed, tracer);
    }
}
