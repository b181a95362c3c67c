package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Applies the faults, the purge rules and the privacy rules to {@link PressedLinks}. */
@ExtendWith(QuietLogs.class)
class PressedLinksSimulationTest {
    @SeededTest
    @Tag("long")
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        Map<String, Long> counts = new TreeMap<>();
        seeds.forEach(
                TestSize.of(4, 12),
                seed ->
                        NodeSimulation.liveWithLinks(
                                seed, counts, seeds.isReplay() ? System.out::println : null));
        System.out.println(counts);
        if (seeds.runsAllFixedSeeds()) {
            assertThat(counts)
                    .containsKeys(
                            "declined links",
                            "links served on " + Key.HOST,
                            "links served on " + Application.HOST);
        }
    }
}
