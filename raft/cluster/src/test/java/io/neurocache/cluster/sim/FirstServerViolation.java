package io.neurocache.cluster.sim;

import java.util.function.IntFunction;

/**
 * Runs the simulations of up to {@value #MAX_LIVES} seeds until an invariant is violated. It
 * implements a JDK interface, because {@link io.neurocache.raft.sim.Mutant} loads it and everything
 * it uses a second time. Single-threaded.
 */
public class FirstServerViolation implements IntFunction<String> {
    static final int MAX_LIVES = 60;

    /**
     * Searches for a violation.
     *
     * @param first the first seed
     * @return the seed, a space, and the violation; empty if there is none
     */
    @Override
    public String apply(int first) {
        for (long seed = first; seed < first + MAX_LIVES; seed++) {
            try {
                run(seed);
            } catch (AssertionError | RuntimeException e) {
                return seed + " " + e;
            }
        }
        return "";
    }

    /** Runs the simulation of a seed; throws if an invariant is violated. */
    protected void run(long seed) {
        ServerLife.live(seed, null);
    }
}
