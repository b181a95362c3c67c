package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs real servers in virtual time. */
class ServerSimulationTest extends SimulationSeries {
    private static final int JOINING_LIVES = 6;

    ServerSimulationTest() {
        super("raft/cluster");
    }

    /** {@code -Dsim.lives} and {@code -Dsim.from} select other seeds, counted from the first. */
    @Test
    void clusterWithoutAnOperatorViolatesNoInvariant() {
        long from = ServerPlan.FIRST_JOINING_SEED + Long.getLong("sim.from", 0);
        for (long seed = from; seed < from + Long.getLong("sim.lives", JOINING_LIVES); seed++) {
            assertTrue(live(seed).committed() > 0, "nothing is committed with the seed " + seed);
        }
    }

    @Override
    protected ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer) {
        return ServerLife.live(seed, tracer);
    }
}
