package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests real servers in virtual time, either in one rack or spread across Frankfurt, Virginia and
 * Sydney.
 */
@ExtendWith(QuietLogs.class)
@Tag("long")
class DistanceTest {
    @TempDir Path directory;

    private ServerSimulation simulation(long seed) {
        return new ServerSimulation(ServerPlan.calm(seed), directory, LeaseHolders::new, null);
    }

    private static void spread(ServerSimulation simulation) {
        simulation.network().distance(1, 2, 90);
        simulation.network().distance(1, 3, 250);
        simulation.network().distance(2, 3, 200);
    }

    private static void start(ServerSimulation simulation) {
        // Keep the nodes from changing their routes.
        simulation.edges().stopClients();
        simulation.hosts().forEach(SimHost::start);
        simulation.await("some nodes get no lease", 30, () -> isEveryEdgeLeased(simulation));
    }

    private static boolean isEveryEdgeLeased(ServerSimulation simulation) {
        return simulation.hosts().stream()
                .filter(SimHost::isUp)
                .allMatch(host -> simulation.edges().isLeasedBefore(host.id(), Long.MAX_VALUE));
    }

    private static void keepLeases(ServerSimulation simulation, int seconds) {
        long end = simulation.world().nowNanos() + seconds * World.SECOND;
        while (simulation.world().nowNanos() < end) {
            simulation.world().step();
            assertTrue(isEveryEdgeLeased(simulation), simulation::describe);
        }
    }

    private static Duration timeout(ServerSimulation simulation, int id) {
        return Objects.requireNonNull(simulation.host(id).server()).electionTimeout();
    }

    @Test
    void electionTimeoutIsTenTimesTheWorstVoterRtt() {
        try (ServerSimulation simulation = simulation(1)) {
            start(simulation);
            assertEquals(Duration.ofMillis(500), timeout(simulation, 1));

            spread(simulation);
            simulation.runFor(10);
            List<Integer> expected = List.of(2500, 2000, 2500);
            for (int id = 1; id <= 3; id++) {
                assertEquals(
                        (double) expected.get(id - 1),
                        (double) timeout(simulation, id).toMillis(),
                        50);
            }
        }
    }

    @Test
    void aPauseDoesNotCountAsDistance() {
        try (ServerSimulation simulation = simulation(1)) {
            start(simulation);
            simulation.host(2).pause(2 * World.SECOND);
            for (int second = 0; second < 5; second++) {
                simulation.runFor(1);
                assertEquals(Duration.ofMillis(500), timeout(simulation, 1));
            }
        }
    }

    @Test
    void leasesStartNoHeartbeatRounds() {
        try (ServerSimulation simulation = simulation(1)) {
            start(simulation);
            SimHost leader = simulation.host(simulation.leader());
            long before = leader.lastRound();
            simulation.runFor(20);
            assertEquals(20 * 20, (double) (leader.lastRound() - before), 5);
            assertTrue(isEveryEdgeLeased(simulation));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void distantVotersTolerateElectionsAndPacketLoss(long seed) {
        try (ServerSimulation simulation = simulation(seed)) {
            spread(simulation);
            start(simulation);
            simulation.host(simulation.leader()).kill();
            keepLeases(simulation, 15);
            int leader = simulation.leader();
            long term = simulation.member(leader).currentTerm();

            simulation.network().weather(200, 10);
            keepLeases(simulation, 60);
            assertEquals(leader, simulation.leader());
            assertEquals(term, simulation.member(leader).currentTerm());
        }
    }

    @Test
    void distantNewMemberIsPromotedWhileWritesContinue() {
        try (ServerSimulation simulation =
                new ServerSimulation(
                        ServerPlan.calm(1, 1, 0), directory, LeaseHolders::new, null)) {
            simulation.hosts().forEach(SimHost::start);
            simulation.await("no leader is elected", 30, () -> simulation.leader() != 0);
            simulation.runFor(1);
            int leader = simulation.leader();
            simulation.network().distance(leader, 4, 90);
            Visitors visitors = simulation.visitors();
            for (int millis = 0; millis < 5000; millis += 20) {
                var write = new EdgeRequest.Drain(millis, leader, false);
                simulation
                        .world()
                        .after(millis * World.MILLI, () -> visitors.visit(leader).send(write));
            }

            String address = Network.host(4) + ":" + Network.PORT;
            visitors.visit(leader).send(new MemberRequest.AddMember(1, 4, address, "", false));

            simulation.await("n4 is not promoted", 4, () -> simulation.configuration().isVoter(4));
        }
    }
}
