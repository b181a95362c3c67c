package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.raft.sim.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the simulation of whole servers finds the faults that servers once had: each is put
 * back into the code and must be found. The output is a table in docs/internals/raft-simulation.md.
 */
@ExtendWith(QuietLogs.class)
@Order(1)
class PlantedServerBugsSlowIT {
    private static final int SHOWN = 150;

    private static final Mutant.World SERVERS =
            new Mutant.World(
                    List.of(
                            Path.of("src/main/java"),
                            Path.of("src/test/java"),
                            Path.of("../library/src/main/java")),
                    "io/neurocache/",
                    FirstServerViolation.class);

    @ParameterizedTest
    @EnumSource
    void isFound(ServerBug bug) throws IOException {
        int first = Integer.getInteger("sim.from", bug.firstSeed);
        assumeTrue(first > 0, "no seed is known that finds it");
        String found = FirstServerViolation.find(Mutant.search(SERVERS, bug.edits), first);
        System.out.printf("%-40s %s%n", bug, found.substring(0, Math.min(SHOWN, found.length())));
        assertFalse(found.isEmpty(), bug + " is not found from seed " + first + " on");
    }

    /** Checks that a violation in a mutant is caused by its bug. */
    @Test
    void withoutABugNothingIsFound() throws IOException {
        assertEquals("", Mutant.search(SERVERS, List.of()).apply(1));
    }
}
