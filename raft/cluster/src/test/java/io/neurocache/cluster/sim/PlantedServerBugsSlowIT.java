package io.neurocache.cluster.sim;

import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that the simulation of whole servers finds each {@link ServerBug}. */
@ExtendWith(QuietLogs.class)
@Order(1)
class PlantedServerBugsSlowIT {
    /** A planted bug may log an exception from within {@link BugSearch}, or stop its server. */
    @TestFactory
    @MayLogError({"BugSearch.apply", " stopped: "})
    Stream<DynamicTest> detectsThePlantedBug() throws IOException {
        return PlantedBugs.areFound(ServerBug.class, ".", "../library");
    }
}
