package io.neurocache.cluster.sim;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs real servers in virtual time. */
class ServerSimulationTest extends SimulationSeries {
    ServerSimulationTest() {
        super("raft/cluster");
    }

    @Override
    protected ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return ServerLife.live(seed, tracer);
    }
}
