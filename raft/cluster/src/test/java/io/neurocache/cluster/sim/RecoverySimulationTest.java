package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.JoiningNode;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.server.Lineage;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five voters and a learner lose their majority and are recovered, in virtual time. The seed
 * chooses the lost voters and the moments of the faults.
 */
@ExtendWith(QuietLogs.class)
@MayLogError("that the cluster was recovered without it")
class RecoverySimulationTest {
    private static final int LEARNER = 6;
    private static final int RUNS = TestSize.of(1, 10);

    @TempDir Path directory;

    private void forEach(Seeds seeds, Consumer<Run> scenario) {
        Consumer<String> tracer = seeds.isReplay() ? System.out::println : null;
        seeds.forEach(
                RUNS,
                seed -> {
                    try (ServerSimulation simulation =
                            new ServerSimulation(
                                    ServerPlan.calm(seed, 5, 1, 5),
                                    directory.resolve("run-" + seed),
                                    LeaseHolders::new,
                                    tracer)) {
                        scenario.accept(new Run(simulation));
                    } finally {
                        ServerSimulation.delete(directory.resolve("run-" + seed));
                    }
                });
    }

    @SeededTest
    void survivorsThatSawTheOthersStopKeepServingTheirCaches(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    assertThat(run.plan(LEARNER).toString())
                            .contains("does not need to be recovered");
                    run.lost.forEach(run::kill);
                    run.simulation.runFor(3);
                    assertThat(
                                    run.ask(
                                                    LEARNER,
                                                    new ServerRequest.Recover(
                                                            1,
                                                            run.lost.subList(0, 2),
                                                            List.of(),
                                                            true))
                                            .toString())
                            .contains("nothing was changed");
                    run.requireHits();

                    run.recover(LEARNER);

                    run.awaitWorking(run.survivors);
                    assertThat(run.edges.purgesOf(LEARNER))
                            .noneMatch(each -> each.names().isEmpty());
                    assertThat(run.plan(LEARNER).toString())
                            .contains("does not need to be recovered");
                });
    }

    @SeededTest
    void aLostMemberIsNeitherReadmittedNorToldToDeleteItsData(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.lost.forEach(run::kill);
                    run.simulation.runFor(3);
                    run.recover(LEARNER);
                    run.awaitWorking(run.survivors);
                    var own = (Reply.Status) run.ask(LEARNER, new ServerRequest.Status(1));
                    int lost = run.lost.getFirst();
                    var node =
                            new JoiningNode(
                                    77, "10.0.0.99:7000", "", lost, own.status().clusterId(), 1);

                    assertThat(run.ask(LEARNER, new MemberRequest.Join(1, node)))
                            .isEqualTo(
                                    new Reply.Failed(
                                            ErrorCode.INVALID_REQUEST,
                                            "the cluster was recovered without n" + lost));

                    // The cluster no longer lists the member as lost once an operator has removed
                    // it.
                    assertThat(run.ask(LEARNER, new MemberRequest.RemoveMember(1, lost)))
                            .isNotInstanceOf(Reply.Failed.class);
                    assertThat(run.ask(LEARNER, new MemberRequest.Join(1, node)))
                            .isEqualTo(
                                    new Reply.Failed(
                                            ErrorCode.INVALID_REQUEST,
                                            "the cluster was recovered without n" + lost));
                });
    }

    @SeededTest
    @Tag("long")
    void noAcknowledgedPurgeIsLost(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    if (run.random.nextBoolean()) {
                        run.survivors.forEach(id -> run.edges.setStale(id, Duration.ZERO));
                    }
                    run.keepPurging();
                    for (int id : run.survivors) {
                        run.runUpTo(300);
                        run.simulation.network().isolate(id);
                    }
                    run.runUpTo(List.of(100, 3_000, 15_000).get(run.random.nextInt(3)));
                    run.lost.forEach(
                            run.random.chance(750)
                                    ? run::kill
                                    : id -> run.simulation.host(id).losePower());
                    run.simulation.network().heal();
                    // TCP may still deliver what the dead leader sent, which makes it look alive.
                    run.simulation.runFor(20);

                    run.recover(LEARNER);

                    run.awaitWorking(run.survivors);
                    for (int id : run.survivors) {
                        List<EdgeRequest.Purge> applied = run.edges.purgesOf(id);
                        if (applied.stream().noneMatch(each -> each.names().isEmpty())) {
                            assertThat(applied.stream().flatMap(each -> each.names().stream()))
                                    .containsAll(run.replied);
                        }
                    }
                });
    }

    @SeededTest
    @Tag("long")
    void aLearnerWithTheLongestLogPassesItOn(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.survivors.subList(0, 2).forEach(run.simulation.network()::isolate);
                    run.simulation.runFor(5);
                    assertThat(run.ask(LEARNER, purge("late"))).isInstanceOf(Reply.Purged.class);
                    run.lost.forEach(run::kill);
                    run.simulation.network().heal();
                    run.simulation.runFor(3);

                    run.recover(run.survivors.getFirst());

                    run.awaitWorking(run.survivors);
                    assertThat(run.edges.purgesOf(run.survivors.getFirst()))
                            .contains(purge("late"))
                            .noneMatch(each -> each.names().isEmpty());
                });
    }

    @SeededTest
    @Tag("long")
    void returningOldMajorityIsReportedAndStopsPermanently(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.loseAndRecover();
                    run.separate(run.lost, run.survivors);
                    run.lost.forEach(run::start);
                    assertThat(run.ask(run.lost.getFirst(), purge("old")))
                            .isInstanceOf(Reply.Purged.class);
                    if (run.random.nextBoolean()) {
                        // Now the old cluster no longer contacts the survivors.
                        for (int id : run.survivors) {
                            assertThat(
                                            run.ask(
                                                    run.lost.getFirst(),
                                                    new MemberRequest.RemoveMember(1, id)))
                                    .isEqualTo(new Reply.Done());
                        }
                    }

                    run.simulation.network().heal();

                    run.awaitLeftBehind(run.lost);
                    run.simulation.runFor(3);
                    assertThat(run.server(run.survivors.getFirst()).outsiders())
                            .containsOnlyKeys(run.lost)
                            .containsValue(Lineage.Outsider.DIVERGED);
                    run.separate(run.lost, run.survivors);
                    run.lost.forEach(
                            run.random.nextBoolean()
                                    ? run::kill
                                    : id -> run.simulation.host(id).losePower());
                    run.lost.forEach(run::start);
                    assertThat(run.lost).noneMatch(run::serves);
                    run.simulation.runFor(7);
                    run.awaitLeftBehind(run.lost);
                    assertThat(run.plan(run.lost.getFirst()).toString())
                            .contains("already been recovered");
                    assertThat(run.server(run.survivors.getFirst()).outsiders()).isEmpty();
                    run.awaitWorking(run.survivors);
                });
    }

    @SeededTest
    @Tag("long")
    void aLostMemberRejoinsOnlyWithAnEmptyDirectory(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.loseAndRecover();
                    if (run.random.nextBoolean()) {
                        run.survivors.forEach(id -> run.ask(id, new ServerRequest.Snapshot(1)));
                    }
                    run.survivors.forEach(id -> run.simulation.host(id).losePower());
                    run.survivors.forEach(run::start);
                    int back = run.lost.getFirst();
                    run.ask(
                            LEARNER,
                            new MemberRequest.AddMember(
                                    1, back, Network.host(back) + ":" + Network.PORT, "", true));
                    run.lost.forEach(run::start);
                    run.awaitLeftBehind(run.lost);

                    run.simulation.host(back).loseDisk();
                    run.start(back);
                    run.keepReportingLost(back);

                    run.awaitWorking(
                            Stream.concat(run.survivors.stream(), Stream.of(back)).toList());
                    run.ask(LEARNER, new MemberRequest.RemoveMember(1, run.lost.get(1)));
                    assertThat(run.simulation.configuration().recovery().lost())
                            .containsOnlyKeys(run.lost.get(2));
                });
    }

    @SeededTest
    @Tag("long")
    void concurrentAndInterruptedRecoveriesEndInOneCluster(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.lost.forEach(run::kill);
                    run.simulation.runFor(9);
                    run.survivors.forEach(id ->
                            run.simulation
                                    .visitors()
                                    .visit(id)
                                    .send(
                                            new ServerRequest.Recover(
                                                    1, run.lost, List.of(), false)));
                    run.runUpTo(run.random.nextBoolean() ? 5 : 1_200);
                    int crashed = run.survivors.get(run.random.nextInt(2));
                    run.simulation.host(crashed).losePower();
                    boolean staysDown = run.random.nextBoolean();
                    if (!staysDown) {
                        run.start(crashed);
                    }
                    run.simulation.runFor(9);

                    if (run.simulation.leader() == 0) {
                        run.recover(LEARNER);
                    }

                    run.awaitWorking(
                            run.survivors.stream()
                                    .filter(id -> id != crashed || !staysDown)
                                    .toList());
                    if (staysDown) {
                        run.start(crashed);
                        run.awaitLeftBehind(List.of(crashed));
                    }
                });
    }

    @SeededTest
    @Tag("long")
    void survivorsThatWereRecoveredSeparatelyReportEachOther(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    int one = run.survivors.get(0);
                    int other = run.survivors.get(1);
                    run.lost.forEach(run::kill);
                    run.separate(List.of(one), List.of(other, LEARNER));
                    run.simulation.runFor(3);
                    run.recover(one);
                    run.recover(other);
                    run.simulation.runFor(5);

                    run.simulation.network().heal();
                    run.simulation.runFor(6);

                    assertThat(run.server(one).outsiders())
                            .containsEntry(other, Lineage.Outsider.RIVAL);
                    assertThat(run.server(other).outsiders())
                            .containsEntry(one, Lineage.Outsider.RIVAL);
                    assertThat(run.survivors).allMatch(run::serves);
                });
    }

    @SeededTest
    @Tag("long")
    void recoveredClusterDoesNotYieldToARivalAfterReboot(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    List<Integer> pair = run.survivors.subList(0, 2);
                    run.lost.forEach(run::kill);
                    run.separate(pair, List.of(LEARNER));
                    run.simulation.runFor(3);
                    run.recover(pair.getFirst());
                    run.recover(LEARNER);
                    run.simulation.runFor(5);

                    pair.forEach(id -> run.simulation.host(id).losePower());
                    run.simulation.network().heal();
                    pair.forEach(run::start);
                    run.simulation.runFor(8);

                    assertThat(run.server(LEARNER).outsiders())
                            .containsEntry(pair.getFirst(), Lineage.Outsider.RIVAL);
                    assertThat(run.survivors).allMatch(run::serves);
                });
    }

    @SeededTest
    @Tag("long")
    void aReachableMajorityIsNotRecoveredEvenWithoutALeader(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.lost.subList(0, 2).forEach(run::kill);
                    run.simulation.messageFaults().allowOnly(_ -> false);
                    run.simulation.runFor(10);

                    Reply reply =
                            run.ask(
                                    run.survivors.getFirst(),
                                    new ServerRequest.Recover(
                                            1, run.lost.subList(0, 2), List.of(), false));

                    assertThat(reply.toString())
                            .contains("a majority of the voters is reachable", "stop the nodes");
                });
    }

    @SeededTest
    @Tag("long")
    void wipedMajorityDoesNotBootstrapASecondCluster(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.loseAndRecover();

                    run.lost.forEach(id -> run.simulation.host(id).loseDisk());
                    run.lost.forEach(run::start);
                    run.simulation.runFor(20);

                    assertThat(run.lost).noneMatch(run::serves);
                    run.awaitWorking(run.survivors);
                });
    }

    @SeededTest
    @Tag("long")
    void purgesKeepWaitingForAMissingMemberThatStillRuns(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.separate(run.lost, run.survivors);
                    run.simulation.runFor(3);

                    run.ask(
                            LEARNER,
                            new ServerRequest.Recover(
                                    1, run.lost.subList(1, 3), run.lost.subList(0, 1), false));
                    run.simulation.runFor(5);

                    assertThat(LeasedCluster.nodes((Reply.Purged) run.ask(LEARNER, purge("new"))))
                            .containsExactly(run.lost.getFirst());
                });
    }

    @SeededTest
    @Tag("long")
    void aSurvivorWhoseRegistrationWasLostGetsANewLease(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    run.ask(LEARNER, new MemberRequest.TransferLeader(1, run.lost.getFirst()));
                    run.simulation.runFor(2);
                    run.simulation
                            .messageFaults()
                            .allowOnly(message ->
                                    !(message instanceof Message.AppendEntries append
                                            && run.lost.contains(append.from())
                                            && run.survivors.contains(append.to())
                                            && !append.entries().isEmpty()));
                    run.keepPurging();
                    run.simulation.runFor(2);
                    run.edges.setStale(LEARNER, Duration.ofMinutes(5));
                    run.simulation.runFor(2);

                    run.loseAndRecover();
                });
    }

    @SeededTest
    @Tag("long")
    void purgeStaysPendingUntilAllSurvivorsApplyTheRecovery(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    long index = ((Reply.Purged) run.ask(LEARNER, purge("earlier"))).index();
                    run.simulation.runFor(1);
                    run.lost.forEach(run::kill);
                    run.simulation.runFor(3);
                    // The learner hears the new leader and reports its progress, but gets no new
                    // entries.
                    run.simulation
                            .messageFaults()
                            .allowOnly(message ->
                                    !(message instanceof Message.AppendEntries append
                                            && append.to() == LEARNER
                                            && !append.entries().isEmpty()));
                    int voter = run.survivors.getFirst();
                    run.recover(voter);
                    run.simulation.runFor(6);

                    Request query = new LeaseRequest.Pending(1, index);
                    assertThat(LeasedCluster.nodes((Reply.Purged) run.ask(voter, query)))
                            .containsExactly(LEARNER);

                    run.simulation.messageFaults().allowOnly(_ -> true);
                    run.awaitWorking(run.survivors);
                    assertThat(((Reply.Purged) run.ask(voter, query)).pending()).isEmpty();
                });
    }

    @SeededTest
    @Tag("long")
    void anInterruptedRecoveryYieldsToTheClusterThatResumed(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    int abandoned = run.beginRecoveryThatReachesNoOtherLog();
                    List<Integer> others =
                            Stream.concat(run.lost.stream(), run.survivors.stream())
                                    .filter(id -> id != abandoned)
                                    .toList();
                    run.lost.forEach(run::start);
                    run.simulation.runFor(15);
                    assertThat(run.ask(LEARNER, purge("resumed"))).isInstanceOf(Reply.Purged.class);

                    run.simulation.network().heal();

                    run.awaitLeftBehind(List.of(abandoned));
                    run.simulation.runFor(12);
                    assertThat(others).allMatch(id -> run.edges.isLeasedBefore(id, Long.MAX_VALUE));
                });
    }

    @SeededTest
    @Tag("long")
    void cachesAreNotTrustedAfterAnInterruptedRecovery(Seeds seeds) {
        forEach(
                seeds,
                run -> {
                    int abandoned = run.beginRecoveryThatReachesNoOtherLog();
                    run.simulation.runFor(9);

                    assertThat(((Reply.RecoveryPlan) run.plan(abandoned)).mayLackPurges()).isTrue();
                });
    }

    private static EdgeRequest.Purge purge(String key) {
        return new EdgeRequest.Purge(
                1, EdgeRequest.Purge.Target.KEYS, List.of(ByteString.utf8(key)), false);
    }

    /** A cluster in which every node has a lease, and its operator. */
    private static final class Run {
        final ServerSimulation simulation;
        final LeaseHolders edges;
        final SimRandom random;
        final List<Integer> lost;
        final List<Integer> survivors;

        /** The keys whose purges were reported as confirmed or pending. */
        final List<ByteString> replied = new ArrayList<>();

        Run(ServerSimulation simulation) {
            this.simulation = simulation;
            this.edges = (LeaseHolders) simulation.edges();
            this.random = SimRandom.of(simulation.plan().seed(), 0);
            List<Integer> voters = new ArrayList<>(List.of(1, 2, 3, 4, 5));
            Collections.shuffle(voters, random);
            this.lost = voters.subList(0, 3);
            this.survivors = List.of(voters.get(3), voters.get(4), LEARNER);
            simulation.network().filter(simulation.messageFaults());
            simulation.hosts().forEach(host -> edges.setStale(host.id(), Duration.ofHours(1)));
            simulation.hosts().forEach(SimHost::start);
            new MemberOperator(simulation, simulation.visitors()).addLearner(LEARNER);
            awaitWorking(List.of(1, 2, 3, 4, 5, LEARNER));
            runUpTo(1_000);
        }

        ClusterServer server(int id) {
            return Objects.requireNonNull(simulation.host(id).server()).access();
        }

        void kill(int id) {
            simulation.host(id).kill();
        }

        void start(int id) {
            simulation.host(id).start();
        }

        boolean serves(int id) {
            return edges.mayServeBefore(id, Long.MAX_VALUE);
        }

        void runUpTo(int millis) {
            long end = simulation.world().nowNanos() + random.nextInt(1000 * millis) * World.MICRO;
            while (simulation.world().nowNanos() < end) {
                simulation.world().step();
            }
        }

        void separate(List<Integer> some, List<Integer> others) {
            for (int one : some) {
                for (int other : others) {
                    simulation.network().cut(one, other, true);
                    simulation.network().cut(other, one, true);
                }
            }
        }

        /** Fails the run if a survivor ever stops serving from now on. */
        void requireHits() {
            assertThat(survivors).allMatch(this::serves);
            simulation.world().after(10 * World.MILLI, this::requireHits);
        }

        /** Replays the news of the recovery to a server every millisecond. */
        void keepReportingLost(int id) {
            var recovery = server(LEARNER).vitals().recovery();
            if (simulation.host(id).isUp()) {
                server(id)
                        .reportedLost(
                                server(LEARNER).status().clusterId(),
                                recovery.term(),
                                recovery.forkTerm());
            }
            simulation.world().after(World.MILLI, () -> keepReportingLost(id));
        }

        /** Sends purges through a voter until that voter is lost. */
        void keepPurging() {
            SimHost host = simulation.host(lost.getFirst());
            if (host.isUp()) {
                List<ByteString> keys = List.of(ByteString.utf8("key-" + simulation.nextValue()));
                host.run(() ->
                        server(host.id())
                                .sendToLeader(
                                        id ->
                                                new EdgeRequest.Purge(
                                                        id,
                                                        EdgeRequest.Purge.Target.KEYS,
                                                        keys,
                                                        false),
                                        reply -> {
                                            if (reply instanceof Reply.Purged) {
                                                replied.addAll(keys);
                                            }
                                        }));
                simulation.world().after(100 * World.MILLI, this::keepPurging);
            }
        }

        /** Returns the server that began the recovery, which is then isolated from all others. */
        int beginRecoveryThatReachesNoOtherLog() {
            lost.forEach(this::kill);
            simulation.runFor(3);
            simulation.messageFaults().allowOnly(_ -> false);
            recover(LEARNER);
            simulation.runFor(1);
            int initiator =
                    Collections.max(
                            survivors, Comparator.comparingLong(id -> server(id).status().term()));
            separate(
                    List.of(initiator),
                    simulation.hosts().stream()
                            .map(SimHost::id)
                            .filter(id -> id != initiator)
                            .toList());
            simulation.messageFaults().allowOnly(_ -> true);
            return initiator;
        }

        void loseAndRecover() {
            lost.forEach(this::kill);
            simulation.runFor(3);
            recover(LEARNER);
            awaitWorking(survivors);
        }

        Reply plan(int through) {
            return ask(through, new ServerRequest.PlanRecovery(1));
        }

        void recover(int through) {
            Reply reply = plan(through);
            assertThat(reply).as(simulation::describe).isInstanceOf(Reply.RecoveryPlan.class);
            Reply.RecoveryPlan plan = (Reply.RecoveryPlan) reply;
            List<Integer> missing = plan.missing().stream().map(Reply.Member::id).toList();
            assertThat(
                            ask(
                                    through,
                                    new ServerRequest.Recover(
                                            1, missing, List.of(), !plan.mayLackPurges())))
                    .isEqualTo(new Reply.Done());
        }

        /** Waits until these are the members, each has a lease, and a purge is confirmed. */
        void awaitWorking(List<Integer> members) {
            simulation.await(
                    "the members have no leader or no lease",
                    20,
                    () ->
                            simulation.configuration().all().equals(Set.copyOf(members))
                                    && members.stream()
                                            .allMatch(id ->
                                                    simulation.member(id).leader()
                                                                    == simulation.leader()
                                                            && edges.isLeasedBefore(
                                                                    id, Long.MAX_VALUE)));
            assertThat(ask(simulation.leader(), purge("check")))
                    .isInstanceOfSatisfying(
                            Reply.Purged.class, purge -> assertThat(purge.pending()).isEmpty());
        }

        void awaitLeftBehind(List<Integer> ids) {
            simulation.await(
                    "an old member goes on",
                    10,
                    () ->
                            ids.stream()
                                    .allMatch(id ->
                                            server(id)
                                                            .status()
                                                            .role()
                                                            .equals(NodeStatus.LEFT_BEHIND)
                                                    && !server(id).status().hasLeader()
                                                    && !serves(id)));
        }

        /** Sends a request as a client does, which follows redirects and waits for busy servers. */
        Reply ask(int first, Request request) {
            int server = first;
            for (int tries = 0; tries < 20; tries++) {
                Reply reply = simulation.ask(server, request);
                if (reply instanceof Reply.NotLeader redirect) {
                    server = Network.id(redirect.leader());
                } else if (reply.hasCode(ErrorCode.OVERLOADED)
                        || reply.hasCode(ErrorCode.NO_LEADER)) {
                    simulation.runFor(1);
                } else {
                    return reply;
                }
            }
            throw new AssertionError("no server accepts " + request + simulation.describe());
        }
    }
}
