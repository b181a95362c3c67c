package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real servers in virtual time, in one rack or in Frankfurt, Virginia and Sydney. */
@ExtendWith(QuietLogs.class)
class DistanceTest {
    @TempDir Path directory;

    private ServerLife life(long seed) {
        return new ServerLife(ServerPlan.calm(seed), directory, LeaseHolders::new, null);
    }

    private static void spread(ServerLife life) {
        life.network().distance(1, 2, 90);
        life.network().distance(1, 3, 250);
        life.network().distance(2, 3, 200);
    }

    private static void start(ServerLife life) {
        // The edges do not change their routes.
        life.edges().stopClients();
        life.hosts().forEach(SimHost::start);
        life.await("some edges get no lease", 30, () -> isEveryEdgeLeased(life));
    }

    private static boolean isEveryEdgeLeased(ServerLife life) {
        return life.hosts().stream()
                .filter(SimHost::isUp)
                .allMatch(host -> life.edges().isLeasedBefore(host.id(), Long.MAX_VALUE));
    }

    private static void keepLeases(ServerLife life, int seconds) {
        long end = life.world().nowNanos() + seconds * World.SECOND;
        while (life.world().nowNanos() < end) {
            life.world().step();
            assertTrue(isEveryEdgeLeased(life), life::describe);
        }
    }

    private static Duration timeout(ServerLife life, int id) {
        return Objects.requireNonNull(life.host(id).server()).electionTimeout();
    }

    @Test
    void theElectionTimeoutIsTenRoundTripsToTheMostDistantVoter() {
        try (ServerLife life = life(1)) {
            start(life);
            assertEquals(Duration.ofMillis(500), timeout(life, 1));

            spread(life);
            life.runFor(10);
            List<Integer> expected = List.of(2500, 2000, 2500);
            for (int id = 1; id <= 3; id++) {
                assertEquals(
                        (double) expected.get(id - 1), (double) timeout(life, id).toMillis(), 50);
            }
        }
    }

    @Test
    void aPauseDoesNotCountAsDistance() {
        try (ServerLife life = life(1)) {
            start(life);
            life.host(2).pause(2 * World.SECOND);
            for (int second = 0; second < 5; second++) {
                life.runFor(1);
                assertEquals(Duration.ofMillis(500), timeout(life, 1));
            }
        }
    }

    @Test
    void leasesStartNoHeartbeatRounds() {
        try (ServerLife life = life(1)) {
            start(life);
            SimHost leader = life.host(life.leader());
            long before = leader.lastRound();
            life.runFor(20);
            assertEquals(20 * 20, (double) (leader.lastRound() - before), 5);
            assertTrue(isEveryEdgeLeased(life));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void distantVotersKeepTheirLeasesDuringAnElectionAndTheirLeaderInSpiteOfLoss(long seed) {
        try (ServerLife life = life(seed)) {
            spread(life);
            start(life);
            life.host(life.leader()).kill();
            keepLeases(life, 15);
            int leader = life.leader();
            long term = life.member(leader).currentTerm();

            life.network().weather(200, 10);
            keepLeases(life, 60);
            assertEquals(leader, life.leader());
            assertEquals(term, life.member(leader).currentTerm());
        }
    }
}
