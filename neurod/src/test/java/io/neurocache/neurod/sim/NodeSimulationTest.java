package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerLife;
import io.neurocache.cluster.sim.SimulationSeries;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs real servers and their edges in virtual time. */
class NodeSimulationTest extends SimulationSeries {
    NodeSimulationTest() {
        super("neurod");
    }

    @Override
    protected ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeLife.live(seed, tracer);
    }
}
