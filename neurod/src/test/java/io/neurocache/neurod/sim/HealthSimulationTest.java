package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimHost;
import io.neurocache.cluster.sim.World;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.neurod.monitoring.health.Problem;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keeps a fault active for a minute in virtual time. Some node must report it, no node may report a
 * fault that does not exist, and an operator who follows the hints must not break the purge
 * guarantee.
 */
@ExtendWith(QuietLogs.class)
class HealthSimulationTest {
    private static final Pattern FENCE_HINT = Pattern.compile("cluster fence (\\d+)");

    /** The problems that any node may report when a fault keeps it from following the leader. */
    private static final Set<String> CONSEQUENCES =
            Set.of("no-leader", "lease-lost", "replica-lagging");

    @TempDir Path folder;

    /** A fault, with the kind of problem that names it and a part of that problem's text. */
    enum Fault {
        HANGING_DISK("disk-stalled", "is not completing writes"),
        STUCK_LOOP("thread-stalled", "\"raft\""),
        RAFT_PORT_BLOCKED("node-unreachable", "its Raft port"),
        ONE_WAY_LINK("node-unreachable", "although other nodes can"),
        UDP_BLOCKED("peer-unreachable", "dropping UDP"),
        EDGE_BLOCKED("peer-unreachable", "the right address"),
        CLOCK_FAST("clock", "about 10 minutes ahead"),
        CLOCK_SLOW("clock", "about 2 hours behind"),
        KILLED("node-down", "is down"),
        SWITCHED_OFF("node-down", "is down"),
        PAUSED("node-down", "is down"),
        ISOLATED("node-down", "is down");

        final String kind;
        final String text;

        Fault(String kind, String text) {
            this.kind = kind;
            this.text = text;
        }

        void inject(WatchedNodes cluster, int victim) {
            SimHost host = cluster.servers.host(victim);
            switch (this) {
                case HANGING_DISK -> host.hangDisk();
                case STUCK_LOOP -> host.blockLoop();
                case RAFT_PORT_BLOCKED -> cluster.servers.network().blockRaftPort(victim);
                case ONE_WAY_LINK -> cluster.servers.network().cut(victim, neighbor(victim), true);
                case UDP_BLOCKED -> cluster.firewalls.put(victim, Set.of(Probe.Transport.POOLED));
                case EDGE_BLOCKED ->
                        cluster.firewalls.put(victim, Set.of(Probe.Transport.values()));
                case CLOCK_FAST -> host.setWallError(Duration.ofMinutes(10));
                case CLOCK_SLOW -> host.setWallError(Duration.ofHours(-2));
                case KILLED -> host.kill();
                case SWITCHED_OFF -> host.losePower();
                case PAUSED -> host.pause(3_600 * World.SECOND);
                case ISOLATED -> cluster.servers.network().isolate(victim);
            }
        }

        /**
         * Returns whether a problem that a node reports is true while the victim has this fault.
         */
        boolean explains(Problem problem, int reporter, int victim) {
            boolean isAboutVictim = problem.subject().startsWith("n" + victim);
            if (CONSEQUENCES.contains(problem.kind())) {
                return !Set.of(UDP_BLOCKED, EDGE_BLOCKED, CLOCK_FAST, CLOCK_SLOW).contains(this);
            }
            return switch (this) {
                case STUCK_LOOP ->
                        isAboutVictim && Set.of(kind, "node-unreachable").contains(problem.kind());
                // Neither end of a broken link can know which of them is at fault.
                case RAFT_PORT_BLOCKED, ISOLATED ->
                        problem.kind().equals(kind) && (isAboutVictim || reporter == victim);
                case ONE_WAY_LINK ->
                        Set.of(kind, "peer-unreachable").contains(problem.kind())
                                && (isAboutVictim || reporter == victim);
                default -> problem.kind().equals(kind) && isAboutVictim;
            };
        }
    }

    private static int neighbor(int id) {
        return id % 3 + 1;
    }

    private WatchedNodes start(long seed) {
        return new WatchedNodes(seed, folder.resolve("seed" + seed));
    }

    /** Any 24 seeds in a row try each fault on the leader and on a follower. */
    @SeededTest
    void reportsEveryPersistentFaultWithSafeHints(Seeds seeds) {
        Fault[] faults = Fault.values();
        seeds.forEach(
                TestSize.of(faults.length, 2 * faults.length),
                seed -> {
                    try (WatchedNodes cluster = start(seed)) {
                        int leader = cluster.servers.leader();
                        hold(
                                cluster,
                                faults[Math.floorMod(seed, faults.length)],
                                seed / faults.length % 2 == 0 ? leader : neighbor(leader));
                    }
                    NodeSimulation.unchecked(
                            () -> ServerSimulation.delete(folder.resolve("seed" + seed)));
                });
    }

    private static void hold(WatchedNodes cluster, Fault fault, int victim) {
        String what = fault + " of n" + victim;
        cluster.run(10, () -> assertThat(cluster.problems()).as("before %s", what).isEmpty());
        fault.inject(cluster, victim);
        cluster.run(
                60,
                () -> {
                    for (int id : WatchedNodes.IDS) {
                        assertThat(cluster.problems(id))
                                .as("n%d during %s", id, what)
                                .allMatch(problem -> fault.explains(problem, id, victim));
                    }
                });
        assertThat(cluster.problems())
                .as(what)
                .anyMatch(problem ->
                        problem.id().startsWith(fault.kind + ":n" + victim)
                                && (problem.message() + problem.hint()).contains(fault.text));

        if (fault.kind.equals("node-down")) {
            followHints(cluster);
            cluster.servers.runFor(2);
            assertThat(cluster.problems(cluster.servers.leader()))
                    .as("after the fence for %s", what)
                    .noneMatch(problem -> problem.hint().contains("cluster fence " + victim));
            assertThat(cluster.purge(cluster.servers.leader())).as(what).isEqualTo(200);
        } else {
            assertThat(cluster.problems())
                    .as(what)
                    .noneMatch(problem -> FENCE_HINT.matcher(problem.hint()).find());
            assertThat(cluster.fence(victim, false).toString())
                    .as(what)
                    .contains("is still responding");
            assertThat(cluster.purge(cluster.servers.leader())).as(what).isIn(200, 202);
        }

        cluster.heal();
        cluster.run(40, () -> {});
        assertThat(cluster.problems()).as("after %s", what).isEmpty();
        assertThat(WatchedNodes.IDS).allMatch(id -> cluster.health(id).raftState().equals("ok"));
    }

    /**
     * Fences each node that a hint names. The operator switches its host off only if the hint
     * requires that.
     */
    private static void followHints(WatchedNodes cluster) {
        for (Problem problem : cluster.problems()) {
            Matcher fence = FENCE_HINT.matcher(problem.hint());
            if (fence.find()) {
                int member = Integer.parseInt(fence.group(1));
                if (problem.hint().contains("only if the host is powered off")) {
                    cluster.servers.host(member).losePower();
                }
                assertThat(cluster.fence(member, false)).isInstanceOf(Reply.Written.class);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGING_DISK", "STUCK_LOOP"})
    @Tag("long")
    void aStalledLeaderRejectsWritesAndObeysAForcedFence(Fault fault) {
        try (WatchedNodes cluster = start(1)) {
            int victim = cluster.servers.leader();
            fault.inject(cluster, victim);
            assertThat(cluster.purge(victim)).isIn(202, 503);
            cluster.servers.await(
                    "the stall is not noticed",
                    12,
                    () -> cluster.health(victim).raftState().equals("stalled"));
            assertThat(cluster.purge(victim)).isEqualTo(503);
            assertThat(cluster.purge(neighbor(victim))).isEqualTo(202);
            assertThat(cluster.edge(victim).mayServe()).isTrue();

            assertThat(cluster.fence(victim, true)).isInstanceOf(Reply.Written.class);
            assertThat(cluster.edge(victim).mayServe()).isFalse();
            assertThat(cluster.purge(neighbor(victim))).isEqualTo(200);

            cluster.heal();
            cluster.servers.await("the node does not rejoin", 20, cluster.edge(victim)::isLeased);
        }
    }

    @Test
    void misdirectedProbeFencesNoNode() {
        try (WatchedNodes cluster = start(1)) {
            long id = cluster.edge(1).server().status().clusterId();
            assertThat(cluster.health(1).answer(new Probe(id, 0, 0, 2, 999, 0)).addressee())
                    .isFalse();
            assertThat(cluster.health(1).answer(new Probe(id + 1, 0, 0, 1, 999, 0)).addressee())
                    .isFalse();
            assertThat(cluster.edge(1).isLeased()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void aRestartedNodeIsNotOkBeforeItHasALease() {
        try (WatchedNodes cluster = start(1)) {
            int follower = neighbor(cluster.servers.leader());
            SimHost host = cluster.servers.host(follower);
            host.kill();
            host.heal();
            host.hangDisk();
            cluster.servers.runFor(4);
            assertThat(cluster.health(follower).raftState()).isEqualTo("no lease");
            assertThat(cluster.health(follower).isCatchingUp()).isTrue();

            host.heal();
            cluster.servers.await(
                    "the node gets no lease",
                    10,
                    () -> cluster.health(follower).raftState().equals("ok"));
            assertThat(cluster.edge(follower).isLeased()).isTrue();
            assertThat(cluster.health(follower).isCatchingUp()).isFalse();
        }
    }

    @Test
    @Tag("long")
    void fenceLostInRecoveryEndsWithTheNextLease() {
        try (WatchedNodes cluster = start(1)) {
            int survivor = neighbor(cluster.servers.leader());
            List<Integer> lost = WatchedNodes.IDS.stream().filter(id -> id != survivor).toList();
            cluster.servers.network().blockRaftPort(survivor);
            // Each fence adds a log entry, so the other nodes' logs get far ahead.
            for (int i = 0; i < 20; i++) {
                assertThat(cluster.fence(survivor, true)).isInstanceOf(Reply.Written.class);
            }
            lost.forEach(id -> cluster.servers.host(id).losePower());
            cluster.servers.network().heal();
            cluster.servers.runFor(9);
            assertThat(cluster.edge(survivor).mayServe()).isFalse();

            assertThat(
                            cluster.servers.ask(
                                    survivor, new ServerRequest.Recover(1, lost, List.of(), false)))
                    .isEqualTo(new Reply.Done());
            cluster.servers.await(
                    "the survivor stays fenced", 10, cluster.edge(survivor)::isLeased);

            long id = cluster.edge(survivor).server().status().clusterId();
            assertThat(
                            cluster.health(survivor)
                                    .answer(new Probe(id, 0, 0, survivor, 999, 0))
                                    .addressee())
                    .isTrue();
            assertThat(cluster.edge(survivor).isLeased())
                    .as("after the probe of an old member")
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void separatelyRecoveredClustersDoNotFenceEachOther(boolean isRaftBlocked) {
        try (WatchedNodes cluster = start(1)) {
            for (int other : List.of(2, 3)) {
                cluster.servers.network().cut(1, other, true);
                cluster.servers.network().cut(other, 1, true);
            }
            cluster.servers.runFor(4);
            // These entries put the log of n2 far ahead.
            for (int i = 0; i < 20; i++) {
                assertThat(cluster.fence(1, true)).isInstanceOf(Reply.Written.class);
            }
            cluster.servers.host(3).losePower();
            cluster.servers.runFor(9);
            for (int id : List.of(1, 2)) {
                List<Integer> others =
                        WatchedNodes.IDS.stream().filter(other -> other != id).toList();
                assertThat(
                                cluster.servers.ask(
                                        id, new ServerRequest.Recover(1, others, List.of(), false)))
                        .isEqualTo(new Reply.Done());
            }
            cluster.servers.runFor(3);

            cluster.servers.network().heal();
            if (isRaftBlocked) {
                cluster.servers.network().blockRaftPort(1);
            }
            cluster.servers.runFor(8);

            for (int id : List.of(1, 2)) {
                assertThat(cluster.problems(id))
                        .extracting(Problem::kind)
                        .contains("split-cluster")
                        .doesNotContain("fenced", "old-member");
                assertThat(cluster.edge(id).isLeased()).isTrue();
            }
        }
    }

    @Test
    @Tag("long")
    void nodeFencedWhileOffRaisesNoAlarm() {
        try (WatchedNodes cluster = start(1)) {
            int victim = neighbor(cluster.servers.leader());
            cluster.servers.host(victim).losePower();
            assertThat(cluster.fence(victim, false)).isInstanceOf(Reply.Written.class);
            cluster.servers.network().blockRaftPort(victim);
            cluster.servers.host(victim).heal();
            cluster.servers.runFor(10);

            assertThat(cluster.edge(victim).mayServe()).isFalse();
            assertThat(cluster.problems(victim))
                    .extracting(Problem::kind)
                    .contains("no-leader")
                    .doesNotContain("fenced");
        }
    }

    @Test
    @Tag("long")
    void nodeLearnsOfAMissedFenceAfterPeersRestart() {
        try (WatchedNodes cluster = start(1)) {
            int victim = neighbor(cluster.servers.leader());
            cluster.servers.network().blockRaftPort(victim);
            cluster.firewalls.put(victim, Set.of(Probe.Transport.values()));
            assertThat(cluster.fence(victim, false)).isInstanceOf(Reply.Written.class);
            cluster.servers.runFor(2);
            for (int other : List.of(neighbor(victim), neighbor(neighbor(victim)))) {
                assertThat(cluster.servers.ask(other, new ServerRequest.Snapshot(1)))
                        .isInstanceOf(Reply.Written.class);
                cluster.servers.host(other).restartGracefully();
                cluster.servers.runFor(4);
                cluster.servers.host(other).heal();
                cluster.servers.runFor(4);
            }
            assertThat(cluster.edge(victim).mayServe()).isTrue();

            cluster.firewalls.clear();
            cluster.servers.await(
                    "the node keeps serving", 10, () -> !cluster.edge(victim).mayServe());
        }
    }

    @Test
    @Tag("long")
    void aRemovedNodeIsReportedUntilItIsFenced() {
        try (WatchedNodes cluster = start(1)) {
            int leader = cluster.servers.leader();
            int victim = neighbor(leader);
            cluster.servers.host(victim).losePower();
            assertThat(cluster.servers.ask(leader, new MemberRequest.RemoveMember(1, victim)))
                    .isEqualTo(new Reply.Done());
            cluster.servers.runFor(30);
            assertThat(cluster.problems())
                    .extracting(Problem::id)
                    .containsExactly("node-unfenced:n" + victim);

            assertThat(cluster.fence(victim, false)).isInstanceOf(Reply.Written.class);
            cluster.servers.runFor(60);
            assertThat(cluster.problems()).isEmpty();
        }
    }

    @Test
    void removedNodeIsFencedOnlyWhenSilentAndLearnsOfIt() {
        try (WatchedNodes cluster = start(1)) {
            int leader = cluster.servers.leader();
            int victim = neighbor(leader);
            cluster.servers.network().blockRaftPort(victim);
            assertThat(cluster.servers.ask(leader, new MemberRequest.RemoveMember(1, victim)))
                    .isEqualTo(new Reply.Done());
            cluster.servers.runFor(3);
            assertThat(cluster.fence(victim, false).toString()).contains("is still responding");

            cluster.firewalls.put(victim, Set.of(Probe.Transport.values()));
            assertThat(cluster.fence(victim, false)).isInstanceOf(Reply.Written.class);
            assertThat(cluster.edge(victim).mayServe()).isTrue();
            cluster.firewalls.clear();
            cluster.servers.await(
                    "the node keeps serving", 6, () -> !cluster.edge(victim).mayServe());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    @Tag("long")
    void aNodeThatOnlyTheLeaderCannotReachIsNotFenced(int secondsAfterCut) {
        try (WatchedNodes cluster = start(1)) {
            int leader = cluster.servers.leader();
            int victim = neighbor(leader);
            cluster.servers.network().cut(victim, leader, true);
            cluster.servers.runFor(secondsAfterCut);
            assertThat(cluster.fence(victim, false).toString()).contains("is still responding");
        }
    }

    @Test
    @Tag("long")
    void aNodeThatHasReturnedItsLeaseDoesNotCountAsFenced() {
        try (WatchedNodes cluster = start(1)) {
            int victim = neighbor(cluster.servers.leader());
            var returned = cluster.edge(victim).server().returnLease();
            cluster.servers.await("the lease is not returned", 5, returned::isDone);
            cluster.servers.runFor(10);
            assertThat(cluster.problems()).extracting(Problem::kind).doesNotContain("fenced");
        }
    }

    @Test
    @Tag("long")
    void aStuckWireThreadIsNotMistakenForABlockedPort() {
        try (WatchedNodes cluster = start(1)) {
            cluster.stuckWires.add(2);
            cluster.run(15, () -> assertThat(cluster.problems()).isEmpty());
        }
    }

    @Test
    @Tag("long")
    void fencingARemovedNodeWithNoAddressRequiresForce() {
        try (WatchedNodes cluster = start(1)) {
            int leader = cluster.servers.leader();
            int victim = neighbor(leader);
            cluster.servers.network().blockRaftPort(victim);
            assertThat(cluster.servers.ask(leader, new MemberRequest.RemoveMember(1, victim)))
                    .isEqualTo(new Reply.Done());
            cluster.servers.runFor(1);
            for (int other : List.of(leader, neighbor(victim))) {
                cluster.servers.host(other).kill();
                cluster.servers.host(other).heal();
            }
            cluster.servers.runFor(5);

            assertThat(cluster.edge(victim).mayServe()).isTrue();
            assertThat(cluster.fence(victim, false).toString())
                    .contains("no longer knows its address");
            assertThat(cluster.fence(victim, true)).isInstanceOf(Reply.Written.class);
        }
    }

    @Test
    @MayLogError("that the cluster was recovered without it")
    @Tag("long")
    void isolatedOldMajorityStopsServingAndIsReported() {
        try (WatchedNodes cluster = start(1)) {
            int survivor = neighbor(cluster.servers.leader());
            List<Integer> lost = WatchedNodes.IDS.stream().filter(id -> id != survivor).toList();
            cluster.servers.network().blockRaftPort(survivor);
            // Each fence is an entry, so the old log becomes much longer than the recovered one.
            for (int i = 0; i < 20; i++) {
                assertThat(cluster.fence(survivor, true)).isInstanceOf(Reply.Written.class);
            }
            lost.forEach(id -> cluster.servers.host(id).losePower());
            cluster.servers.network().heal();
            cluster.servers.runFor(9);
            assertThat(
                            cluster.servers.ask(
                                    survivor, new ServerRequest.Recover(1, lost, List.of(), false)))
                    .isEqualTo(new Reply.Done());
            cluster.servers.runFor(5);
            assertThat(cluster.problems(survivor))
                    .extracting(Problem::kind)
                    .doesNotContain("old-member", "no-leader");

            cluster.servers.network().blockRaftPort(survivor);
            lost.forEach(id -> cluster.servers.host(id).heal());
            cluster.servers.runFor(12);

            for (int id : lost) {
                assertThat(cluster.edge(id).mayServe()).isFalse();
                assertThat(cluster.problems(id)).extracting(Problem::kind).contains("left-behind");
                assertThat(cluster.problems(survivor))
                        .extracting(Problem::id)
                        .contains("old-member:n" + id);
            }
            assertThat(cluster.edge(survivor).isLeased()).isTrue();
            assertThat(cluster.problems(survivor))
                    .filteredOn(problem -> problem.kind().equals("old-member"))
                    .extracting(Problem::hint)
                    .allSatisfy(hint ->
                            assertThat(hint)
                                    .contains(
                                            "repeat any purges",
                                            "stop it",
                                            "role: joins",
                                            "--edge"));
            assertThat(cluster.purge(lost.getFirst())).isEqualTo(503);

            WatchedNodes.IDS.forEach(id -> cluster.servers.host(id).kill());
            lost.forEach(id -> cluster.servers.host(id).heal());
            cluster.servers.runFor(5);
            for (int id : lost) {
                assertThat(cluster.edge(id).mayServe()).isFalse();
                assertThat(cluster.problems(id)).extracting(Problem::kind).contains("left-behind");
            }
        }
    }

    @Test
    @Tag("long")
    void aStalledSurvivorRefusesToRecover() {
        try (WatchedNodes cluster = start(1)) {
            cluster.servers.host(1).hangDisk();
            cluster.servers.runFor(12);
            List.of(2, 3).forEach(id -> cluster.servers.host(id).losePower());
            cluster.servers.runFor(9);

            assertThat(
                            cluster.servers
                                    .ask(
                                            1,
                                            new ServerRequest.Recover(
                                                    1, List.of(2, 3), List.of(), false))
                                    .toString())
                    .contains("n1 cannot recover the cluster because its disk");
        }
    }

    @Test
    @MayLogError("that the cluster was recovered without it")
    @Tag("long")
    void aNodeWithAStalledLoopStopsServingAsSoonAsItIsReportedLost() {
        try (WatchedNodes cluster = start(1)) {
            long id = cluster.edge(1).server().status().clusterId();
            cluster.servers.host(1).blockLoop();
            assertThat(cluster.edge(1).mayServe()).isTrue();

            cluster.health(1).answer(new Probe(id, 1 << 17, 1, 1, Probe.LEFT_BEHIND, 0));
            assertThat(cluster.edge(1).mayServe()).isFalse();

            cluster.servers.host(1).heal();
            cluster.servers.runFor(3);
            assertThat(cluster.problems(1)).extracting(Problem::kind).contains("left-behind");
        }
    }
}
