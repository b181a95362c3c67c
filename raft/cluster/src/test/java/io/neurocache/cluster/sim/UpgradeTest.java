package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.EdgeRequest.Purge;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real servers whose builds support different ranges of cluster versions, in virtual time.
 */
@ExtendWith(QuietLogs.class)
class UpgradeTest {
    private static final VersionRange OLD = new VersionRange(1, 1);
    private static final VersionRange NEW = new VersionRange(1, 2);
    private static final VersionRange NEWEST = new VersionRange(2, 3);
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final int SPARE = 4;
    private static final int SECONDS = 20;

    // Set before each test.
    @SuppressWarnings("NullAway.Init")
    private ServerSimulation simulation;

    @BeforeEach
    void create(@TempDir Path directory) {
        simulation =
                new ServerSimulation(ServerPlan.calm(1, 1, 0), directory, LeaseHolders::new, null);
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private SimulatedServer server(int id) {
        return Objects.requireNonNull(simulation.host(id).server());
    }

    private void start(int id, VersionRange build) {
        simulation.host(id).kill();
        simulation.host(id).install(build);
        simulation.host(id).start();
    }

    private void found(VersionRange build) {
        VOTERS.forEach(id -> start(id, build));
        simulation.await("there is no leader", SECONDS, () -> simulation.leader() != 0);
        simulation.runFor(1);
    }

    private void roll(VersionRange build, List<Integer> ids) {
        for (int id : ids) {
            start(id, build);
            simulation.await("it does not catch up", SECONDS, () -> isCaughtUp(id));
        }
        simulation.runFor(2);
    }

    private boolean isCaughtUp(int id) {
        return simulation.leader() != 0
                && server(id).appliedIndex() == simulation.member(simulation.leader()).lastIndex();
    }

    private List<Integer> versions() {
        return VOTERS.stream().map(id -> server(id).access().status().clusterVersion()).toList();
    }

    private void awaitVersion(int version) {
        List<Integer> expected = List.of(version, version, version);
        simulation.await("the version is not raised", SECONDS, () -> versions().equals(expected));
    }

    private Reply send(Request request) {
        List<Reply> replies = new ArrayList<>();
        ClientSocket.Listener listener =
                new ClientSocket.Listener() {
                    @Override
                    public void replied(ReplyFrame frame) {
                        replies.add(frame.reply());
                    }

                    @Override
                    public void lost() {
                        simulation.world().note(0);
                    }
                };
        new ClientSocket(simulation.network(), simulation.leader(), listener).send(request);
        simulation.await("there is no reply", SECONDS, () -> !replies.isEmpty());
        return replies.getFirst();
    }

    private void assertFinalizeFails(String message) {
        assertEquals(
                new Reply.Failed(ErrorCode.INVALID_REQUEST, message),
                send(new ServerRequest.Finalize(1, 2)));
    }

    private void awaitRejection(int id, String message) {
        simulation.await(
                "the leader does not say: " + message,
                SECONDS,
                () ->
                        simulation.leader() != 0
                                && message.formatted(simulation.leader())
                                        .equals(
                                                server(simulation.leader())
                                                        .access()
                                                        .rejections()
                                                        .get(id)));
    }

    private void letTimePass(Duration time) {
        simulation.host(simulation.leader()).skip(time);
        simulation.runFor(2);
    }

    @Test
    void theLeaderRaisesTheVersionADayAfterTheLastUpgrade() {
        found(OLD);
        roll(NEW, List.of(1, 2));
        letTimePass(Duration.ofDays(2));
        roll(NEW, List.of(3));
        letTimePass(Duration.ofHours(23));
        assertEquals(List.of(1, 1, 1), versions());
        letTimePass(Duration.ofHours(1));
        awaitVersion(2);
    }

    @Test
    void allNodesCanRollBackBeforeFinalization() {
        found(OLD);
        roll(NEW, VOTERS);
        roll(OLD, VOTERS);
        assertEquals(List.of(1, 1, 1), versions());
    }

    @Test
    void aNewClusterStartsAtTheHighestVersion() {
        found(NEWEST);
        awaitVersion(3);
    }

    @Test
    void anOperatorCanFinalizeOnceEveryMemberIsUpgraded() {
        found(OLD);
        roll(NEW, List.of(1, 2));
        assertFinalizeFails("n3 supports cluster versions up to 1; upgrade it first");
        simulation.host(3).kill();
        simulation.runFor(3);
        assertFinalizeFails("n3 is not connected to the leader; start it or remove it");
        roll(NEW, List.of(3));
        send(new ServerRequest.Finalize(1, 2));
        awaitVersion(2);

        send(new ServerRequest.Finalize(2, 1));
        send(new ServerRequest.Snapshot(3));
        roll(NEWEST, VOTERS);
        assertEquals(List.of(2, 2, 2), versions());
    }

    @Test
    void aWithdrawalEntersTheLogAsAnInvalidationUntilFinalization() {
        Map<Long, String> log = watchPurgesInTheLog();
        found(OLD);
        roll(VersionRange.OF_BUILD, VOTERS);

        withdrawAsClientAndAsFollower();
        assertThat(log.values())
                .hasSize(2)
                .allSatisfy(json ->
                        assertThat(json)
                                .contains("\"invalidate\":true")
                                .doesNotContain("withdraw"));

        send(new ServerRequest.Finalize(2, 2));
        awaitVersion(2);
        log.clear();
        withdrawAsClientAndAsFollower();
        assertThat(log.values())
                .hasSize(2)
                .allSatisfy(json ->
                        assertThat(json).contains("\"invalidate\":true", "\"withdraw\":true"));
        for (int id : VOTERS) {
            assertThat(server(id).purgeModes())
                    .containsExactly(
                            Purge.Mode.INVALIDATE,
                            Purge.Mode.INVALIDATE,
                            Purge.Mode.WITHDRAW,
                            Purge.Mode.WITHDRAW);
        }
    }

    @Test
    void aNewClusterWithdrawsFromTheStart() {
        found(VersionRange.OF_BUILD);
        send(withdrawal(1));
        assertThat(server(simulation.leader()).purgeModes()).containsExactly(Purge.Mode.WITHDRAW);
    }

    private static Purge withdrawal(long id) {
        return new Purge(
                id, Purge.Target.TAGS, List.of(ByteString.utf8("pages")), Purge.Mode.WITHDRAW, 0);
    }

    private void withdrawAsClientAndAsFollower() {
        send(withdrawal(1));
        int follower = simulation.leader() % VOTERS.size() + 1;
        simulation
                .host(follower)
                .run(() -> server(follower).sendToLeader(UpgradeTest::withdrawal, _ -> {}));
        simulation.runFor(2);
    }

    /**
     * Returns a map that collects the JSON of the replicated purges by log index. It sees only the
     * connections that are opened after this call.
     */
    private Map<Long, String> watchPurgesInTheLog() {
        Map<Long, String> purges = new TreeMap<>();
        simulation.network().filter(simulation.messageFaults());
        simulation
                .messageFaults()
                .allowOnly(message -> {
                    if (message instanceof Message.AppendEntries append) {
                        for (Entry entry : append.entries()) {
                            if (entry.payload() instanceof Payload.Command(ByteString command)
                                    && command.text().contains("\"op\":\"purge\"")) {
                                purges.put(entry.index(), command.text());
                            }
                        }
                    }
                    return true;
                });
        return purges;
    }

    @Test
    void theVersionIsInTheSnapshot() {
        found(NEW);
        awaitVersion(2);
        int leader = simulation.leader();
        send(new ServerRequest.Snapshot(1));
        start(leader, NEW);
        assertEquals(2, server(leader).access().status().clusterVersion());
    }

    @Test
    @MayLogError("upgrade this node")
    void stopsOnAnUnsupportedVersionInTheLog() {
        found(NEW);
        awaitVersion(2);
        int leader = simulation.leader();
        send(new ServerRequest.Snapshot(1));
        start(leader, OLD);
        String message =
                String.valueOf(
                        assertThrows(Violation.class, () -> simulation.runFor(1)).getMessage());
        assertThat(message)
                .contains("the log has cluster version 2, but this build supports version 1");
    }

    @Test
    void aNodeThatIsTooOldIsRejected() {
        found(NEW);
        awaitVersion(2);
        addSpare(OLD);
        awaitRejection(
                SPARE, "n4 supports cluster versions up to 1, but n%d uses version 2; upgrade n4");
        assertEquals(0, server(SPARE).appliedIndex());
    }

    @Test
    void aNodeThatIsTooNewIsRejected() {
        found(OLD);
        roll(NEW, VOTERS);
        addSpare(NEWEST);
        awaitRejection(
                SPARE,
                "n4 requires cluster version 2 or later, but the cluster has version 1; run"
                        + " neuroctl cluster finalize first");
        assertEquals(0, server(SPARE).appliedIndex());
    }

    private void addSpare(VersionRange build) {
        start(SPARE, build);
        send(
                new MemberRequest.AddMember(
                        1, SPARE, Network.host(SPARE) + ":" + Network.PORT, "", true));
    }

    /**
     * This test runs with all simulated faults. If the version were raised too early, a server with
     * the old build would stop, which violates an invariant.
     */
    @SeededTest
    @Tag("long")
    void theVersionIsNeverRaisedWhileAMemberHasTheOldBuild(Seeds seeds) {
        List<Long> raised = new ArrayList<>();
        seeds.forEach(
                TestSize.of(2, 6),
                seed ->
                        ServerSimulation.live(
                                shortRunOfACluster(seed),
                                troubled -> {
                                    upgradeAtRandom(troubled, () -> raised.add(seed));
                                    return new LeaseHolders(troubled);
                                },
                                null));
        if (seeds.runsAllFixedSeeds()) {
            assertThat(raised).as("runs that raised the version").isNotEmpty();
        }
    }

    /** Maps any seed to the seed of a short run with several voters. */
    private static long shortRunOfACluster(long seed) {
        return new SplittableRandom(seed)
                .longs(0, Seeds.BOUND)
                .filter(each -> ServerPlan.of(each).isCheap() && ServerPlan.of(each).voters() > 1)
                .findFirst()
                .orElseThrow();
    }

    /** Restarts one host with the new build and tries to finalize, a few times a second. */
    private static void upgradeAtRandom(ServerSimulation troubled, Runnable onRaised) {
        SimRandom random = new SimRandom(troubled.plan().seed());
        for (long at = 0;
                at < troubled.plan().troubledSeconds() * World.SECOND;
                at += 250 * World.MILLI) {
            troubled.world()
                    .at(
                            at,
                            () -> {
                                SimHost host = troubled.host(random.between(1, troubled.voters()));
                                if (random.nextBoolean() && host.install(NEW)) {
                                    host.restartGracefully();
                                }
                                troubled.hosts()
                                        .subList(troubled.voters(), troubled.maxId())
                                        .forEach(spare -> spare.install(NEW));
                                troubled.visitors()
                                        .visit(troubled.anyServer())
                                        .send(new ServerRequest.Finalize(1, 2));
                                checkBuilds(troubled, onRaised);
                            });
        }
    }

    private static void checkBuilds(ServerSimulation troubled, Runnable onRaised) {
        SimulatedServer leader =
                troubled.leader() == 0 ? null : troubled.host(troubled.leader()).server();
        if (leader == null || leader.access().status().clusterVersion() == 1) {
            return;
        }
        onRaised.run();
        for (int id : troubled.members()) {
            SimulatedServer member = troubled.host(id).server();
            if (member != null && member.access().status().maxClusterVersion() == 1) {
                troubled.world()
                        .violated("MembersSupportTheVersion", "n" + id + " has the old build");
            }
        }
    }
}
