package io.neurocache.neurod.sim;

import io.neurocache.raft.sim.check.Violation;
import java.util.HashMap;
import java.util.function.IntFunction;
import java.util.stream.LongStream;

/**
 * Switches a {@link NodeBug} on and runs simulations until one finds it. It implements a JDK
 * interface, because {@link io.neurocache.raft.sim.Mutant} loads it and everything it uses a second
 * time. Single-threaded.
 */
public final class NodeBugSearch implements IntFunction<String> {
    /** A change of the code leads to other runs, so the recorded seed may no longer find a bug. */
    static final int MAX_LIVES = Integer.getInteger("sim.lives", 500);

    private static int planted;

    /** Returns whether a bug is on. The planted code calls it. */
    public static boolean isOn(int bug) {
        return planted == bug;
    }

    private static void switchOn(int bug) {
        planted = bug;
    }

    /** Returns the first seed that finds a bug, a space and the violation; empty for none. */
    @Override
    @SuppressWarnings("EnumOrdinal") // the two class loaders share no types but those of the JDK
    public String apply(int ordinal) {
        switchOn(ordinal);
        NodeBug bug = NodeBug.values()[ordinal];
        long[] seeds =
                LongStream.iterate(Long.getLong("sim.from", bug.seed), seed -> seed + 1)
                        .filter(seed -> bug.suits.test(NodePlan.of(seed)))
                        .limit(MAX_LIVES)
                        .toArray();
        for (long seed : seeds) {
            try {
                NodeLife.live(seed, new HashMap<>(), null);
            } catch (Violation e) {
                if (seed != bug.seed) {
                    // Throws if the violation has another cause.
                    switchOn(-1);
                    NodeLife.live(seed, new HashMap<>(), null);
                }
                return seed + " " + e.getMessage();
            }
        }
        return "";
    }
}
