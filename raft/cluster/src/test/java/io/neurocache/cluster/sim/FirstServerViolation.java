package io.neurocache.cluster.sim;

import java.util.function.IntFunction;

/**
 * Runs the simulations of up to {@value #MAX_LIVES} seeds until an invariant is violated. It
 * implements a JDK interface, because {@link io.neurocache.raft.sim.Mutant} loads it and everything
 * it uses a second time. Single-threaded.
 */
public class FirstServerViolation implements IntFunction<String> {
    private static final int MAX_LIVES = 60;

    /** A change of the servers or the simulation leads to other runs, so a search can be long. */
    private static final int MAX_SEARCHED_LIVES = 1_500;

    /** Repeats a search with further seeds until it finds a violation; empty if it does not. */
    public static String find(IntFunction<String> search, int firstSeed) {
        String found = "";
        for (int tried = 0; found.isEmpty() && tried < MAX_SEARCHED_LIVES; tried += MAX_LIVES) {
            found = search.apply(firstSeed + tried);
        }
        return found;
    }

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
