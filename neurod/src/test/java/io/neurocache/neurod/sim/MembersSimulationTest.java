package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerLife;
import io.neurocache.cluster.sim.SimulationSeries;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs whole nodes in front of an application with logins, and checks who gets which bytes. */
class MembersSimulationTest extends SimulationSeries {
    MembersSimulationTest() {
        super("neurod");
    }

    @Override
    protected ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return NodeLife.liveWithMembers(seed, tracer);
    }
}
