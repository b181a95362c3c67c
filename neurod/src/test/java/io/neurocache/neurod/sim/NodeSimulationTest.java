package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerLife;
import io.neurocache.cluster.sim.SimulationSeries;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs real servers and their edges in virtual time. */
class NodeSimulationTest extends SimulationSeries {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        runSeries(seeds, TestSize.of(3, 12));
    }

    @Override
    protected ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeLife.live(seed, tracer);
    }
}
