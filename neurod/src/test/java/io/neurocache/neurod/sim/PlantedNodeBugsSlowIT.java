package io.neurocache.neurod.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.sim.FirstServerViolation;
import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.raft.sim.Mutant;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Checks that the simulation of whole nodes notices faults in the edge, and in the code between
 * server and edge, which the simulation of edges replaces.
 */
@ExtendWith(QuietLogs.class)
class PlantedNodeBugsSlowIT {
    private static final Mutant.World NODES =
            new Mutant.World(EdgeWorld.WORLD.sources(), EdgeWorld.WORLD.folder(), Search.class);

    /** Searches the runs of whole nodes. */
    public static final class Search extends FirstServerViolation {
        @Override
        protected void run(long seed) {
            NodeLife.live(seed, null);
        }
    }

    @Test
    void leaseWithoutAHeartbeatRoundIsFound() throws IOException {
        assertFound(
                140,
                List.of(
                        new Mutant.Edit(
                                "cluster/server/RequestHandler.java",
                                "if (rejection == null) { driver.read(pendingRequest);",
                                "if (rejection == null) {"
                                    + " pendingRequest.confirmed(driver.node().commitIndex());")));
    }

    @Test
    void edgeThatSkipsMissedPurgesIsFound() throws IOException {
        assertFound(152, EdgeBug.MISSED_PURGES_OF_KEYS_ARE_NOT_APPLIED.edits);
    }

    @Test
    void leaseThatDoesNotEndIsFound() throws IOException {
        assertFound(1, EdgeBug.CLOCK_READ_ONLY_ON_GRANTS.edits);
    }

    /** Searches from a seed that is known to find the bug, which keeps the build short. */
    private static void assertFound(int firstSeed, List<Mutant.Edit> edits) throws IOException {
        int first = Integer.getInteger("sim.from", firstSeed);
        String found = FirstServerViolation.find(Mutant.search(NODES, edits), first);
        System.out.println(edits.getFirst().file() + ": " + found);
        assertTrue(found.contains("Violation"), "not found: " + edits);
    }
}
