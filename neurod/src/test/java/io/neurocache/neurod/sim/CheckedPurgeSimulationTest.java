package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.Map;
import java.util.TreeMap;

/**
 * Applies the faults and rules of {@link NodeSimulationTest} to nodes that check their hits against
 * the origin.
 */
class CheckedPurgeSimulationTest {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(2, 8),
                seed ->
                        NodeSimulation.liveWithChecks(
                                seed, counts, seeds.isReplay() ? System.out::println : null));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts).containsKey("hits forwarded for a check");
        }
    }
}
