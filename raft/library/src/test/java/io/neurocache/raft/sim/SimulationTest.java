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
                    LifePlan plan = LifePlan.of(seed);
                    Life.Outcome outcome =
                            seeds.isReplay() ? trace(plan) : Life.live(plan, checker);
                    committed.accept(outcome.committed());
                    if (!outcome.isDecided()) {
                        undecided.add(seed);
                    }
                });
        if (seeds.areFixed()) {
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
            Life.Outcome one = Life.live(LifePlan.of(seed), checker);
            assertEquals(one, Life.live(LifePlan.of(seed), checker));
            assertNotEquals(one.digest(), Life.live(LifePlan.of(seed + 1000), checker).digest());
        }
    }

    private static Life.Outcome trace(LifePlan plan) {
        System.out.println(plan);
        return Life.trace(plan, System.out::println);
    }
}
