package io.neurocache.cluster.sim;

import java.util.List;

/** A bug that a simulation must find. It is implemented by enums; see {@link PlantedBugs}. */
public interface SimulatedBug {
    /**
     * A piece of the main code that is wrong while the bug is on.
     *
     * @param file the source file below {@code io/neurocache}
     * @param text a snippet that occurs once in the file, with an expression or statement marked by
     *     square brackets
     * @param wrong the faulty code that replaces the marked part
     */
    record Place(String file, String text, String wrong) {}

    /** Returns the places that the bug changes. */
    List<Place> places();

    /** Returns the seed that most recently found the bug. */
    long seed();

    /** Returns whether the given seed is likely to find the bug. */
    boolean suits(long seed);

    /** Runs the simulation of a seed; throws if a rule is broken. */
    void run(long seed);
}
