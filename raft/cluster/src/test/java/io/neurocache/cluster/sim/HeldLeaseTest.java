package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietLogs.class)
@Tag("long")
class HeldLeaseTest {
    @Test
    void leaseIsValidOnlyAfterTheConfigIsApplied(@TempDir Path directory) {
        try (ServerSimulation simulation =
                new ServerSimulation(ServerPlan.calm(1), directory, LeaseHolders::new, null)) {
            LeaseHolders edges = (LeaseHolders) simulation.edges();
            edges.setConfigured(false);
            simulation.hosts().forEach(SimHost::start);
            simulation.runFor(10);
            assertFalse(edges.mayServeBefore(1, Long.MAX_VALUE));

            edges.setConfigured(true);
            simulation.runFor(1);
            assertTrue(edges.isLeasedBefore(1, Long.MAX_VALUE));
        }
    }

    @Test
    void aSingleNodeGetsItsLeaseWithoutWaitingForATick(@TempDir Path directory) {
        try (ServerSimulation simulation =
                new ServerSimulation(
                        ServerPlan.calm(1, 1, 0, 0), directory, LeaseHolders::new, null)) {
            LeaseHolders edges = (LeaseHolders) simulation.edges();
            edges.stopClients();
            simulation.host(1).start();
            for (int restarts = 0; restarts < 20; restarts++) {
                simulation.await("no leader", 5, () -> simulation.leader() == 1);
                long electedNanos = simulation.world().nowNanos();
                simulation.await("no lease", 5, () -> edges.isLeasedBefore(1, Long.MAX_VALUE));

                long waitedNanos = simulation.world().nowNanos() - electedNanos;
                assertTrue(waitedNanos < World.SECOND / 5, waitedNanos + " ns");
                simulation.host(1).kill();
                simulation.host(1).start();
            }
        }
    }

    @Test
    void aCopyOfADirectoryDoesNotResumeItsLease(@TempDir Path directory) {
        try (ServerSimulation simulation =
                new ServerSimulation(ServerPlan.calm(1), directory, LeaseHolders::new, null)) {
            simulation.edges().stopClients();
            simulation.hosts().forEach(SimHost::start);
            simulation.runFor(5);
            simulation.hosts().forEach(SimHost::kill);
            simulation.hosts().forEach(host -> simulation.network().isolate(host.id()));
            simulation.hosts().forEach(SimHost::start);
            simulation.runFor(5);
            assertTrue(mayAnyServe(simulation));

            simulation.hosts().forEach(SimHost::kill);
            simulation.hosts().forEach(host -> host.disk().renumber());
            simulation.hosts().forEach(SimHost::start);
            simulation.runFor(1);
            assertFalse(mayAnyServe(simulation));
        }
    }

    private static boolean mayAnyServe(ServerSimulation simulation) {
        return simulation.hosts().stream()
                .anyMatch(host -> simulation.edges().mayServeBefore(host.id(), Long.MAX_VALUE));
    }
}
