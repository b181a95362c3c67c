package io.neurocache.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the simulator can find bugs: each known way to break Raft is planted in the code and
 * must be found. See docs/internals/testing.md.
 */
class PlantedBugsSlowIT {
    private static final int SHOWN = 110;

    @ParameterizedTest
    @EnumSource
    void detectsThePlantedBug(PlantedBug bug) throws IOException {
        Assumptions.assumeTrue(
                bug.seeds <= PlantedBug.SEEDS_IN_A_BUILD || Boolean.getBoolean("sim.rare"),
                "-Dsim.rare=true also searches for the rare ones");
        String found = Mutant.search(Mutant.World.RAFT, bug.edits).apply(bug.seeds);
        System.out.printf("%-40s %s%n", bug, found.substring(0, Math.min(SHOWN, found.length())));
        assertFalse(found.isEmpty(), bug + " is not found in " + bug.seeds + " runs");
    }

    /** Checks that a violation in a mutant is caused by its bug. */
    @Test
    void withoutABugNothingIsFound() throws IOException {
        assertEquals("", Mutant.search(Mutant.World.RAFT, List.of()).apply(50));
    }
}
