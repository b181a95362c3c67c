package io.neurocache.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.Test;

/** Runs the Raft core in simulated clusters, and checks its invariants after every step. */
class SimulationTest {
    @SeededTest
    void noSimulationViolatesAnInvariant(Seeds seeds) {
        LinearizabilityChecker checker = new LinearizabilityChecker();
        LongSummaryStatistics committed = new LongSummaryStatistics();
        List<Long> undecided = new ArrayList<>();
        seeds.forEach(
                TestSize.of(200, 1_000),
                seed -> {
                    SimulationPlan plan = SimulationPlan.of(seed);
                    RaftSimulation.Outcome outcome =
                            seeds.isReplay() ? trace(plan) : RaftSimulation.live(plan, checker);
                    committed.accept(outcome.committed());
                    if (!outcome.isDecided()) {
                        undecided.add(seed);
                    }
                });
        if (seeds.runsAllFixedSeeds()) {
            assertThat(committed.getAverage()).as("entries committed in a run").isGreaterThan(20);
            assertThat(undecided)
                    .as("seeds whose history the checker could not decide")
                    .hasSizeLessThanOrEqualTo((int) committed.getCount() / 100);
        }
    }

    @Test
    void seedDeterminesTheRun() {
        LinearizabilityChecker checker = new LinearizabilityChecker();
        for (long seed = 1; seed <= TestSize.of(10, 50); seed++) {
            RaftSimulation.Outcome one = RaftSimulation.live(SimulationPlan.of(seed), checker);
            assertEquals(one, RaftSimulation.live(SimulationPlan.of(seed), checker));
            assertNotEquals(
                    one.digest(),
                    RaftSimulation.live(SimulationPlan.of(seed + 1000), checker).digest());
        }
    }

    private static RaftSimulation.Outcome trace(SimulationPlan plan) {
        System.out.println(plan);
        return RaftSimulation.trace(plan, System.out::println);
    }
}
