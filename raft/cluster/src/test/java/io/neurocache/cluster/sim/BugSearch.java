package io.neurocache.cluster.sim;

import java.util.function.BiFunction;
import java.util.stream.LongStream;

/**
 * Switches a {@link SimulatedBug} on and runs simulations until one finds it. It implements a JDK
 * interface, because {@link io.neurocache.raft.sim.Mutant} loads it and everything it uses a second
 * time. Single-threaded.
 */
public final class BugSearch implements BiFunction<String, Integer, String> {
    /**
     * Code changes alter the runs, so the recorded seed may stop finding a bug. The search then
     * tries up to this many runs.
     */
    static final int MAX_RUNS = Integer.getInteger("sim.runs", 300);

    private static final int NONE = -1;

    private static int planted = NONE;

    /** Returns whether the bug with an ordinal is on. The planted code calls it. */
    public static boolean isOn(int bug) {
        return planted == bug;
    }

    private static void switchOn(int bug) {
        planted = bug;
    }

    /**
     * Returns the first seed that finds a bug, a space and the violation; empty for none. Throws if
     * that seed also fails without the bug.
     *
     * @param bugs the name of its enum
     */
    @Override
    public String apply(String bugs, Integer ordinal) {
        SimulatedBug bug = (SimulatedBug) load(bugs).getEnumConstants()[ordinal];
        long[] seeds =
                LongStream.iterate(Long.getLong("sim.from", bug.seed()), seed -> seed + 1)
                        .filter(bug::suits)
                        .limit(MAX_RUNS)
                        .toArray();
        switchOn(ordinal);
        for (long seed : seeds) {
            try {
                bug.run(seed);
            } catch (AssertionError | RuntimeException e) {
                switchOn(NONE);
                runWithoutBug(bug, seed);
                return seed + " " + e;
            }
        }
        return "";
    }

    private static void runWithoutBug(SimulatedBug bug, long seed) {
        try {
            bug.run(seed);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + " fails without a planted bug", e);
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError("the bugs do not load", e);
        }
    }
}
