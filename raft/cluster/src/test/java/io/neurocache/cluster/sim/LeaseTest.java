package io.neurocache.cluster.sim;

import static io.neurocache.cluster.sim.LeasedCluster.GUEST;
import static io.neurocache.cluster.sim.LeasedCluster.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.wire.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which nodes may serve and which nodes a purge waits for. A lease lasts 10 s, and the
 * stale-when-partitioned period 200 s.
 */
@ExtendWith(QuietLogs.class)
@Tag("long")
class LeaseTest {

    @AutoClose private final LeasedCluster cluster;

    LeaseTest(@TempDir Path directory) {
        cluster = new LeasedCluster(directory);
    }

    private int cutOffFollower() {
        int away = cluster.follower();
        cluster.partition(away);
        return away;
    }

    /**
     * Returns the number of seconds until a purge is confirmed. The node must have stopped serving
     * by then.
     */
    private double awaitConfirmation(Reply.Purged purge, int away) {
        double start = cluster.seconds();
        while (!cluster.pending(purge).isEmpty()) {
            assertTrue(cluster.seconds() - start < 300, "it is never confirmed");
            cluster.run(0.5);
        }
        assertFalse(cluster.serves(away));
        return cluster.seconds() - start;
    }

    @Test
    void aPurgeIsConfirmedOnceAllNodesHaveAppliedIt() {
        double start = cluster.seconds();
        Reply.Purged purge = cluster.purge();

        assertEquals(List.of(), purge.pending());
        assertTrue(cluster.seconds() - start < 0.2);
        for (int id = 1; id <= 3; id++) {
            assertTrue(cluster.applied(id) >= purge.index());
        }
    }

    @Test
    void partitionedNodeServesAndIsPendingUntilExpiry() {
        int away = cutOffFollower();
        double start = cluster.seconds();
        Reply.Purged purge = cluster.purge();

        assertTrue(cluster.seconds() - start < 2);
        assertEquals(List.of(away), nodes(purge));
        assertEquals(8.5, purge.pending().getFirst().leaseMillis() / 1e3, 1);
        assertEquals(204_000, purge.pending().getFirst().staleMillis());
        cluster.run(200);
        assertFalse(cluster.isLeased(away));
        assertTrue(cluster.serves(away));
        assertEquals(12, awaitConfirmation(purge, away), 2);
        assertEquals(List.of(), cluster.purge().pending());
    }

    @Test
    void onlyTheFirstPurgeWaitsForANodeThatDoesNotReply() {
        int away = cutOffFollower();
        cluster.purge();
        double start = cluster.seconds();

        assertEquals(List.of(away), nodes(cluster.purge()));
        assertTrue(cluster.seconds() - start < 0.2);
    }

    @Test
    void aNodeThatComesBackConfirmsThePurge() {
        int away = cutOffFollower();
        cluster.run(30);
        Reply.Purged purge = cluster.purge();
        cluster.heal();
        cluster.until(() -> cluster.isLeased(away));

        assertTrue(cluster.applied(away) >= purge.index());
        assertEquals(List.of(), cluster.pending(purge));
    }

    @Test
    void purgeFailsOnAPartitionedNode() {
        assertInstanceOf(Reply.Failed.class, cluster.purgeThrough(cutOffFollower()));
    }

    @Test
    void anIndexThatTheLogLacksIsNotConfirmed() {
        Reply reply = cluster.ask(1, id -> new LeaseRequest.Pending(id, 1_000));

        assertEquals(ErrorCode.NOT_FOUND, assertInstanceOf(Reply.Failed.class, reply).code());
    }

    @Test
    void aNewLeaderWaitsForLeasesThatItDidNotGrant() {
        int old = cluster.leader();
        cluster.setStale(old, Duration.ZERO);
        cluster.run(15);
        cluster.partition(old);
        cluster.until(() -> cluster.leader() != old);
        Reply.Purged purge = cluster.purge();

        assertEquals(List.of(old), nodes(purge));
        assertEquals(9, awaitConfirmation(purge, old), 1);
    }

    @Test
    void electionsAndRestartsDoNotResetTheGracePeriod() {
        int away = cutOffFollower();
        double start = cluster.seconds();
        Reply.Purged purge = cluster.purge();
        cluster.run(135);
        for (int id : List.of(away % 3 + 1, (away + 1) % 3 + 1)) {
            cluster.crash(id);
            cluster.restart(id);
        }
        for (int i = 0; i < 3; i++) {
            cluster.run(15);
            cluster.transferLeadership(6 - away - cluster.leader());
        }
        awaitConfirmation(purge, away);

        assertEquals(222, cluster.seconds() - start, 8);
    }

    @Test
    void nodeThatCannotApplyDoesNotBlockAPurgeForever() {
        int stuck = cluster.follower();
        cluster.starve(stuck);
        Reply.Purged purge = cluster.purge();

        assertEquals(List.of(stuck), nodes(purge));
        assertEquals(214, awaitConfirmation(purge, stuck), 3);
    }

    @Test
    void longerGracePeriodAppliesOnlyOnceLogged() {
        int away = cutOffFollower();
        cluster.setStale(away, Duration.ofDays(1));

        assertEquals(212, awaitConfirmation(cluster.purge(), away), 2);
    }

    @Test
    void shorterGracePeriodAppliesOnceTheLeaderMayKnowIt() {
        int away = cluster.follower();
        long before = cluster.applied(cluster.leader());
        cluster.setStale(away, Duration.ofSeconds(5));
        cluster.until(() -> cluster.applied(cluster.leader()) > before);
        cluster.partition(away);

        assertEquals(14, awaitConfirmation(cluster.purge(), away), 1);
    }

    @Test
    void onlyTheRegistrationInTheLogGetsLeases() {
        long applied = cluster.applied(1);
        Reply reply =
                cluster.ask(1, id -> new LeaseRequest.Renew(id, 1, 1_000, applied, List.of()));

        assertInstanceOf(Reply.Failed.class, reply);
    }

    // ---- Restarts.

    @Test
    void restartWithoutQuorumHonorsAcknowledgedPurges() {
        Reply.Purged purge = cluster.purge();
        int away = cutOffFollower();
        cluster.crash(away);
        cluster.restart(away);
        cluster.until(() -> cluster.serves(away));

        assertTrue(cluster.applied(away) >= purge.index());
        assertFalse(cluster.isLeased(away), "so it serves no uploads");
        assertEquals(212, awaitConfirmation(cluster.purge(), away), 2);
    }

    @Test
    void acknowledgedPurgeSurvivesAnImmediateCrash() {
        Reply.Purged purge = cluster.purge();
        for (int id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        for (int id = 1; id <= 3; id++) {
            cluster.restart(id);
            cluster.run(1);
            assertTrue(cluster.serves(id));
            assertTrue(cluster.applied(id) >= purge.index());
            cluster.crash(id);
        }
    }

    @Test
    void aReturnedLeaseDelaysNoPurgeAndIsNotResumed() {
        int away = cluster.follower();
        cluster.returnLease(away);
        cluster.crash(away);
        assertEquals(List.of(), cluster.purge().pending());

        cluster.partition(away);
        cluster.restart(away);
        cluster.run(1);
        assertFalse(cluster.serves(away));
        cluster.heal();
        cluster.until(() -> cluster.isLeased(away));
    }

    @Test
    void aNodeThatStopsWithoutALeaderKeepsItsLease() {
        int away = cutOffFollower();
        cluster.run(3);
        cluster.returnLease(away);
        cluster.crash(away);
        cluster.restart(away);
        cluster.run(1);

        assertTrue(cluster.serves(away));
    }

    @Test
    void ignoresALateLeaseReturnFromAnEarlierProcess() {
        int away = cluster.follower();
        long old = cluster.applied(away);
        cluster.crash(away);
        cluster.restart(away);
        cluster.until(() -> cluster.isLeased(away));
        for (long index = 0; index <= old; index++) {
            long holder = index;
            Reply reply =
                    cluster.ask(away, id -> new LeaseRequest.Register(id, away, holder, 0, 0));
            assertInstanceOf(Reply.Failed.class, reply);
        }
    }

    // ---- Operators.

    private Reply fence(int member) {
        return cluster.ask(cluster.leader(), id -> new LeaseRequest.Fence(id, member));
    }

    @Test
    void noPurgeWaitsForAFencedNode() {
        int dead = cluster.follower();
        cluster.crash(dead);
        Reply.Purged purge = cluster.purge();
        assertEquals(List.of(dead), nodes(purge));

        assertInstanceOf(Reply.Written.class, fence(dead));
        assertEquals(List.of(), cluster.pending(purge));
        assertEquals(List.of(), cluster.purge().pending());
        assertInstanceOf(Reply.Failed.class, fence(9));
    }

    @Test
    void aFencedNodeThatIsAliveStopsServingAndRegistersAgain() {
        int alive = cutOffFollower();
        fence(alive);
        cluster.heal();
        cluster.until(() -> !cluster.serves(alive));
        cluster.until(() -> cluster.isLeased(alive));
        cluster.partition(alive);

        assertEquals(List.of(alive), nodes(cluster.purge()));
    }

    @Test
    void restartedFencedNodeStopsServingOnFindingALeader() {
        int dead = cutOffFollower();
        cluster.run(0.1); // Wait until the first lease is saved.

        cluster.crash(dead);
        fence(dead);
        cluster.restart(dead);
        cluster.run(1);
        assertTrue(cluster.serves(dead), "it cannot know");
        cluster.starve(dead);
        cluster.heal();

        cluster.until(() -> !cluster.serves(dead));
    }

    @Test
    void aRemovedNodeThatRunsReturnsItsLease() {
        cluster.addGuest();
        cluster.until(() -> cluster.isLeased(GUEST));
        cluster.removeGuest();

        assertTrue(awaitConfirmation(cluster.purge(), GUEST) < 5);
    }

    @Test
    void removedPartitionedNodeStaysPendingAcrossLeaders() {
        int absent = cutOffFollower();
        cluster.addGuest();
        cluster.until(() -> cluster.isLeased(GUEST));
        cluster.heal();
        cluster.partition(GUEST);
        cluster.removeGuest();
        cluster.run(1);
        cluster.transferLeadership(absent);

        assertTrue(cluster.serves(GUEST));
        assertEquals(List.of(GUEST), nodes(cluster.purge()));
    }
}
