package io.neurocache.neurod.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.raft.sim.check.Violation;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs {@code -Dsim.lives} simulations from the seed {@code -Dsim.from} on, and lists all that
 * break a rule. Started by hand; see docs/internals/edge-simulation.md.
 */
@ExtendWith(QuietLogs.class)
class NodeSimulationSoak {
    private static final int REPORTED_LIVES = 1_000;

    @AutoClose private final NodeLife.Series series = new NodeLife.Series();

    @Test
    void noRunBreaksARule() {
        long from = Long.getLong("sim.from", 1);
        long lives = Long.getLong("sim.lives", REPORTED_LIVES);

        List<Long> failed = new ArrayList<>();
        long cpuBefore = cpuNanos();
        for (long done = 1; done <= lives; done++) {
            long seed = from + done - 1;
            try {
                series.live(seed, null);
            } catch (AssertionError | RuntimeException e) {
                failed.add(seed);
                System.out.println(
                        "seed "
                                + seed
                                + ": "
                                + e
                                + (e instanceof Violation
                                        ? ""
                                        : Arrays.toString(e.getStackTrace())));
            }
            if (done % REPORTED_LIVES == 0 || done == lives) {
                System.out.printf(
                        "%d runs, %d violations, %.1f runs per CPU second, %s%n",
                        done, failed.size(), done * 1e9 / (cpuNanos() - cpuBefore), series.counts);
            }
        }
        assertEquals(List.of(), failed, "these seeds break a rule");
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
