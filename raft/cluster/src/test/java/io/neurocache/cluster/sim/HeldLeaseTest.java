package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietLogs.class)
class HeldLeaseTest {
    @Test
    void aLeaseCountsOnlyOnceTheConfigurationIsInForce(@TempDir Path directory) {
        try (ServerLife life =
                new ServerLife(ServerPlan.calm(1), directory, LeaseHolders::new, null)) {
            LeaseHolders edges = (LeaseHolders) life.edges();
            edges.setConfigured(false);
            life.hosts().forEach(SimHost::start);
            life.runFor(10);
            assertFalse(edges.mayServeBefore(1, Long.MAX_VALUE));

            edges.setConfigured(true);
            life.runFor(1);
            assertTrue(edges.isLeasedBefore(1, Long.MAX_VALUE));
        }
    }

    @Test
    void aSingleNodeGetsItsLeaseWithoutWaitingForATick(@TempDir Path directory) {
        try (ServerLife life =
                new ServerLife(ServerPlan.calm(1, 1, 0, 0), directory, LeaseHolders::new, null)) {
            LeaseHolders edges = (LeaseHolders) life.edges();
            edges.stopClients();
            life.host(1).start();
            for (int restarts = 0; restarts < 20; restarts++) {
                life.await("no leader", 5, () -> life.leader() == 1);
                long electedNanos = life.world().nowNanos();
                life.await("no lease", 5, () -> edges.isLeasedBefore(1, Long.MAX_VALUE));

                long waitedNanos = life.world().nowNanos() - electedNanos;
                assertTrue(waitedNanos < World.SECOND / 5, waitedNanos + " ns");
                life.host(1).kill();
                life.host(1).start();
            }
        }
    }

    @Test
    void aCopyOfADirectoryDoesNotResumeItsLease(@TempDir Path directory) {
        try (ServerLife life =
                new ServerLife(ServerPlan.calm(1), directory, LeaseHolders::new, null)) {
            life.edges().stopClients();
            life.hosts().forEach(SimHost::start);
            life.runFor(5);
            life.hosts().forEach(SimHost::kill);
            life.hosts().forEach(host -> life.network().isolate(host.id()));
            life.hosts().forEach(SimHost::start);
            life.runFor(5);
            assertTrue(mayAnyServe(life));

            life.hosts().forEach(SimHost::kill);
            life.hosts().forEach(host -> host.disk().renumber());
            life.hosts().forEach(SimHost::start);
            life.runFor(1);
            assertFalse(mayAnyServe(life));
        }
    }

    private static boolean mayAnyServe(ServerLife life) {
        return life.hosts().stream()
                .anyMatch(host -> life.edges().mayServeBefore(host.id(), Long.MAX_VALUE));
    }
}
