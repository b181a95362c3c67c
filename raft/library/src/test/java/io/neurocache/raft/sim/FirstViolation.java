package io.neurocache.raft.sim;

import io.neurocache.raft.sim.check.LinearizabilityChecker;
import java.util.function.IntFunction;

/**
 * Runs simulations with the seeds 1, 2, 3 and so on until an invariant is violated. It implements a
 * JDK interface, because {@link Mutant} loads it and everything it uses a second time.
 * Single-threaded.
 */
public final class FirstViolation implements IntFunction<String> {
    /**
     * Searches for a violation.
     *
     * @param seeds the maximum number of simulations
     * @return the seed, a space, and the violation; empty if no rule was broken
     */
    @Override
    public String apply(int seeds) {
        LinearizabilityChecker checker = new LinearizabilityChecker();
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                RaftSimulation.live(SimulationPlan.of(seed), checker);
            } catch (AssertionError | RuntimeException e) {
                return seed + " " + e;
            }
        }
        return "";
    }
}
