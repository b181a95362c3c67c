package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/** Runs real servers in virtual time. */
class ServerSimulationTest extends SimulationSeries {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        runSeries(seeds, TestSize.of(3, 12));
    }

    @SeededTest
    @Tag("long")
    void clusterWithoutAnOperatorViolatesNoInvariant(Seeds seeds) {
        seeds.forEach(
                TestSize.of(2, 6),
                number -> {
                    long seed = ServerPlan.FIRST_JOINING_SEED + number;
                    assertThat(run(seed, tracer(seeds, seed)).committed()).isPositive();
                });
    }

    @Override
    protected ServerSimulation.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return ServerSimulation.live(seed, tracer);
    }
}
