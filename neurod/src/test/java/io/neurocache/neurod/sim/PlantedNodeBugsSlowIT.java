package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.PlantedBugs;
import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.SimHost;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Checks that the simulation of whole nodes finds each {@link NodeBug} and {@link PrivacyBug}. */
@ExtendWith(QuietLogs.class)
@ResourceLock(QuietLogs.LOCK)
@MayLogError(SimHost.CORRUPT_LOG)
class PlantedNodeBugsSlowIT {
    @TestFactory
    Stream<DynamicTest> detectsThePlantedBug() throws IOException {
        return PlantedBugs.areFound(NodeBug.class, "../edge", "../raft/cluster", ".");
    }

    @TestFactory
    Stream<DynamicTest> detectsThePlantedPrivacyBug() throws IOException {
        return PlantedBugs.areFound(PrivacyBug.class, "../edge", "../raft/cluster", ".");
    }
}
