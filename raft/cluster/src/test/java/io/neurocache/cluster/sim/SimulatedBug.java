package io.neurocache.cluster.sim;

import java.util.List;

/** A constant of an enum of bugs that a simulation must find; see {@link PlantedBugs}. */
public interface SimulatedBug {
    /**
     * A piece of the main code that is wrong while the bug is on.
     *
     * @param file the source file below {@code io/neurocache}
     * @param text occurs once in it, and has an expression or a statement in square brackets
     * @param wrong replaces what is in the brackets
     */
    record Place(String file, String text, String wrong) {}

    /** Returns the places that the bug changes. */
    List<Place> places();

    /** Returns the seed that found it last. */
    long seed();

    /** Returns whether the run of a seed is likely to find it. */
    boolean suits(long seed);

    /** Runs the simulation of a seed; throws if a rule is broken. */
    void run(long seed);
}
