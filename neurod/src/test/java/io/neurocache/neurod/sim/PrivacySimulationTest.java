package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimulationSeries;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs whole nodes in front of an application with logins, and checks who gets which bytes. */
class PrivacySimulationTest extends SimulationSeries {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        runSeries(seeds, TestSize.of(2, 12));
    }

    @Override
    protected ServerSimulation.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeSimulation.liveWithLogins(seed, tracer);
    }
}
