package io.neurocache.neurod.process;

import static io.neurocache.neurod.process.FaultyHosts.LEASE_MILLIS;
import static io.neurocache.neurod.process.PurgeTraffic.pass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.sim.LeaseTroubles;
import io.neurocache.cluster.sim.Troubles;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Injects the faults of the node simulation into real processes, one at a time. After each fault,
 * every node must confirm a change and serve a hit again.
 *
 * <p>The switch expressions cover the simulation's own enums, so a fault that is added there does
 * not compile until it has a counterpart here. This class is confined to one thread.
 */
final class SimulatedFaults {
    /**
     * The learner can share a minority with the leader, and can be removed while a voter is absent.
     */
    static final List<String> ROLES = List.of("voter", "voter", "voter", "learner");

    private static final int VOTERS = 3;
    private static final int LEARNER = 3;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final NeurodCluster cluster;
    private final FaultyHosts hosts;
    private final VersionedOrigin origin;
    private final PurgeTraffic traffic;
    private final SplittableRandom random;
    private final Set<Integer> paused = new HashSet<>();

    // The nodes that the current fault is aimed at. The victim can be any node.
    private int leader;
    private int follower;
    private int victim;

    private interface Step {
        void run() throws Exception;
    }

    private interface Command {
        void run(RaftClient client) throws IOException;
    }

    SimulatedFaults(
            NeurodCluster cluster,
            FaultyHosts hosts,
            VersionedOrigin origin,
            PurgeTraffic traffic,
            SplittableRandom random) {
        this.cluster = cluster;
        this.hosts = hosts;
        this.origin = origin;
        this.traffic = traffic;
        this.random = random;
    }

    /** Injects each fault whose name matches a regular expression. */
    void inject(String names) throws Exception {
        Map<String, Step> faults = all();
        List<String> selected =
                faults.keySet().stream().filter(name -> name.matches(names)).toList();
        assertThat(selected)
                .as("the faults among %s that match %s", faults.keySet(), names)
                .isNotEmpty();
        traffic.troubleBegins();
        recover();
        for (String name : selected) {
            leader = cluster.awaitLeader();
            follower = (leader + random.nextInt(1, VOTERS)) % VOTERS;
            victim = random.nextInt(cluster.size());
            System.out.printf(
                    "purges: %s with leader n%d, follower n%d and victim n%d%n",
                    name, leader + 1, follower + 1, victim + 1);
            long began = System.nanoTime();
            Objects.requireNonNull(faults.get(name)).run();
            long ended = System.nanoTime();
            repair();
            long started = System.nanoTime();
            recover();
            assertEquals(List.of(), traffic.stale(), () -> name + "\n" + cluster.logs());
            System.out.printf(
                    "purges: %s took %.1f s, restarts %.1f s, and the recovery %.1f s%n",
                    name,
                    (ended - began) / 1e9,
                    (started - ended) / 1e9,
                    (System.nanoTime() - started) / 1e9);
        }
        traffic.troubleEnds();
    }

    private Map<String, Step> all() {
        Map<String, Step> faults = new LinkedHashMap<>();
        for (LeaseTroubles.Fault fault : LeaseTroubles.Fault.values()) {
            faults.put(fault.name(), of(fault));
        }
        for (Troubles.Strike strike : Troubles.Strike.values()) {
            assertThat(faults.put(strike.name(), of(strike)))
                    .as("another fault named %s", strike)
                    .isNull();
        }
        for (Troubles.Scenario scenario : Troubles.Scenario.values()) {
            assertThat(faults.put(scenario.name(), of(scenario)))
                    .as("another fault named %s", scenario)
                    .isNull();
        }
        // The simulation's nodes and origin inject these faults themselves.
        faults.put("OLD_SLAB", () -> rollBack(victim, "slab"));
        faults.put("EVICTION", this::overfillCache);
        faults.put("ORIGIN_DOWN", this::stopOrigin);
        faults.put("WRONG_WALL_CLOCK", this::stepWallClock);
        return faults;
    }

    private Step of(LeaseTroubles.Fault fault) {
        return switch (fault) {
            case ISOLATE -> lasting(() -> hosts.isolate(victim));
            case CUT_FROM_LEADER ->
                    lasting(() -> hosts.cut(follower, leader), () -> hosts.cut(leader, follower));
            case ISOLATE_AND_DISRUPT_LEADER ->
                    lasting(() -> hosts.isolate(LEARNER), this::disruptLeader);
            case ISOLATE_WITH_LEADER -> lasting(() -> hosts.isolate(LEARNER, leader));
            case PAUSE -> lasting(() -> pause(victim));
            case PAUSE_AND_DISRUPT_LEADER -> lasting(() -> pause(victim), this::disruptLeader);
            case DISRUPT_LEADER -> lasting(this::disruptLeader);
            case KILL -> lasting(() -> kill(victim));
            case KILL_BRIEFLY -> () -> kill(victim);
            case KILL_REPEATEDLY -> this::killRepeatedly;
            case LOSE_POWER -> () -> losePower(victim);
            case SNAPSHOT_AND_RESTART ->
                    () -> {
                        operate(victim, RaftClient::snapshot);
                        losePower(victim);
                    };
            case MISS_A_SNAPSHOT -> this::missASnapshot;
            case STOP -> () -> cluster.node(victim).stop();
            case FENCE ->
                    lasting(
                            () -> losePower(follower),
                            () -> operate(leader, client -> client.fence(follower + 1, false)));
            case DRIFT ->
                    () -> isolateWithDrift(Map.of(follower, random.nextBoolean() ? 0.995 : 1.005));
            case CLOCKS_APART -> () -> isolateWithDrift(Map.of(follower, 0.995, leader, 1.005));
            case REMOVE_UNNOTICED ->
                    () -> {
                        hosts.isolate(LEARNER);
                        remove(LEARNER);
                        makeLeader(follower);
                        readmitLearnerLater();
                    };
            case CHANGE_AND_DISRUPT_LEADER ->
                    () -> {
                        remove(LEARNER);
                        disruptLeader();
                        readmitLearnerLater();
                    };
            case CHANGE_TWICE -> this::changeTwice;
        };
    }

    private Step of(Troubles.Strike strike) {
        return switch (strike) {
            case CRASH -> lasting(() -> kill(leader));
            case POWER_FAILURE -> () -> losePower(leader);
            case GRACEFUL_RESTART -> () -> cluster.node(leader).stop();
            case CRASH_DURING_A_WRITE ->
                    () -> {
                        // Writes queue up while the disk is frozen, so the kill is likely to
                        // interrupt one.
                        hosts.freezeDisk(victim, 300);
                        kill(victim);
                    };
            case SHUTDOWN -> lasting(() -> cluster.node(victim).stop());
            case LONG_PAUSE -> lasting(() -> pause(leader));
            case PARTITION -> lasting(() -> hosts.isolate(leader));
            case ONE_WAY_CUT ->
                    lasting(() -> hosts.cut(victim, victim == leader ? follower : leader));
            case SLOW_DISK -> () -> hosts.freezeDisk(victim, faultMillis());
            case FULL_DISK -> () -> hosts.fillDisk(victim, faultMillis());
            case BLACKOUT -> () -> losePower(0, 1, 2, LEARNER);
        };
    }

    private Step of(Troubles.Scenario scenario) {
        return switch (scenario) {
            case UNRELIABLE_MESSAGES -> this::flapLinks;
            // The simulation filters single messages. Here, a follower misses the entire election.
            case STEERED_ELECTIONS ->
                    () -> {
                        hosts.isolate(follower);
                        makeLeader(otherFollower());
                        hosts.healNetwork();
                        pass(random.nextInt(500));
                        kill(follower);
                    };
            case RANDOM_STRIKES ->
                    () -> {
                        hosts.isolate(follower);
                        Troubles.Strike[] strikes = Troubles.Strike.values();
                        of(strikes[random.nextInt(strikes.length)]).run();
                    };
            case LOST_DISK -> this::loseDisk;
            case RESTORED_BACKUP -> () -> rollBack(follower, "raft", "slab");
            case DAMAGED_DISK ->
                    () -> {
                        kill(follower);
                        hosts.damageRaftFiles(follower);
                        repair();
                        assertThat(cluster.node(follower).log()).containsPattern("corrupt|damaged");
                    };
        };
    }

    /**
     * Returns a fault that takes the given steps and then leaves the cluster in that state for a
     * while.
     */
    private Step lasting(Step... steps) {
        return () -> {
            for (Step step : steps) {
                step.run();
            }
            pass(faultMillis());
        };
    }

    /** Returns a time that outlasts a lease and the equally long stale-when-partitioned period. */
    private int faultMillis() {
        return random.nextInt(5 * LEASE_MILLIS / 2, 7 * LEASE_MILLIS / 2);
    }

    private int otherFollower() {
        int next = (follower + 1) % VOTERS;
        return next == leader ? (next + 1) % VOTERS : next;
    }

    private void disruptLeader() throws Exception {
        switch (random.nextInt(3)) {
            case 0 -> kill(leader);
            case 1 -> pause(leader);
            default -> hosts.isolate(leader);
        }
    }

    private void killRepeatedly() throws Exception {
        for (int i = 0; i < 3; i++) {
            kill(victim);
            traffic.replace(victim, cluster.restart(victim));
            pass(random.nextInt(2 * LEASE_MILLIS));
        }
    }

    private void missASnapshot() throws Exception {
        kill(follower);
        // The log keeps 10,000 entries before a snapshot, so the follower has to miss more than
        // that.
        Runnable writer =
                () ->
                        operate(
                                leader,
                                client -> {
                                    for (int i = 0; i < 220; i++) {
                                        client.put(ByteString.utf8("filler"), ByteString.utf8(""));
                                    }
                                });
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<?> done :
                    threads.invokeAll(Collections.nCopies(50, Executors.callable(writer)))) {
                done.get();
            }
        }
        operate(leader, RaftClient::snapshot);
        operate(otherFollower(), RaftClient::snapshot);
    }

    private void isolateWithDrift(Map<Integer, Double> rates) throws Exception {
        for (int node : rates.keySet()) {
            kill(node);
        }
        rates.forEach(hosts::useClockRate);
        recover();
        makeLeader(leader);
        hosts.isolate(follower);
        pass(faultMillis());
        for (int node : rates.keySet()) {
            kill(node);
            hosts.useRealClock(node);
        }
    }

    private void stepWallClock() throws Exception {
        kill(victim);
        hosts.useAdjustableWallClock(victim);
        recover();
        hosts.isolate(victim);
        hosts.stepWallClock(-100);
        pass(faultMillis());
        hosts.stepWallClock(100);
        hosts.healNetwork();
        pass(faultMillis());
        kill(victim);
        hosts.useRealClock(victim);
    }

    /**
     * Removes and adds the learner while a follower is absent, and then makes that follower the
     * leader.
     */
    private void changeTwice() throws Exception {
        hosts.isolate(follower);
        remove(LEARNER);
        add(LEARNER);
        pass(LEASE_MILLIS);
        hosts.healNetwork();
        hosts.isolate(LEARNER);
        makeLeader(follower);
        pass(faultMillis());
    }

    private void readmitLearnerLater() throws Exception {
        pass(faultMillis());
        repair();
        add(LEARNER);
    }

    /**
     * Drops packets in short bursts, which is as close as TCP gets to losing and reordering
     * messages.
     */
    private void flapLinks() throws IOException {
        for (int i = 0; i < 15; i++) {
            hosts.cut(random.nextInt(cluster.size()), random.nextInt(cluster.size()));
            pass(random.nextInt(50, 700));
            hosts.healNetwork();
        }
    }

    /**
     * Starts a follower with an empty disk, and later replaces it as the cluster guide describes.
     */
    private void loseDisk() throws Exception {
        kill(follower);
        hosts.replaceDisk(follower);
        repair();
        pass(faultMillis());
        remove(follower);
        add(follower);
        promote(follower);
    }

    /** Replaces parts of a node's data with copies from before the latest purges. */
    private void rollBack(int node, String... directories) throws Exception {
        kill(node);
        for (String directory : directories) {
            hosts.backUp(node, directory);
        }
        recover();
        kill(node);
        for (String directory : directories) {
            hosts.restore(node, directory);
        }
    }

    private void overfillCache() throws Exception {
        for (int i = 0; i < 128; i++) {
            cluster.node(victim).get("/cache/" + VersionedOrigin.LARGE + i);
        }
    }

    private void stopOrigin() throws IOException {
        hosts.isolate(victim);
        origin.setDown(true);
        pass(faultMillis());
        origin.setDown(false);
    }

    private void pause(int node) throws Exception {
        cluster.node(node).signal("STOP");
        paused.add(node);
    }

    private void kill(int node) throws InterruptedException {
        cluster.node(node).kill();
        paused.remove(node);
    }

    private void losePower(int... nodes) throws Exception {
        for (int node : nodes) {
            kill(node);
        }
        for (int node : nodes) {
            hosts.losePower(node);
        }
    }

    private void remove(int node) {
        operate(
                leader,
                client -> {
                    if (isMember(client, node)) {
                        client.removeMember(node + 1);
                    }
                });
    }

    private void add(int node) {
        operate(
                leader,
                client -> {
                    if (!isMember(client, node)) {
                        client.addLearner(node + 1, cluster.endpoints().get(node).toString(), "");
                    }
                });
    }

    private void promote(int node) {
        operate(
                leader,
                client -> {
                    // An earlier attempt may have taken effect even though it timed out.
                    if (!isVoter(client, node)) {
                        client.promoteMember(node + 1);
                    }
                });
    }

    private static boolean isVoter(RaftClient client, int node) throws IOException {
        return client.members().stream()
                .anyMatch(member ->
                        member.id() == node + 1 && member.kind() == Reply.MemberKind.VOTER);
    }

    private static boolean isMember(RaftClient client, int node) throws IOException {
        return client.members().stream().anyMatch(member -> member.id() == node + 1);
    }

    private void makeLeader(int node) {
        operate(
                leader,
                client -> {
                    if (cluster.leader() != node) {
                        client.transferLeader(node + 1);
                    }
                });
    }

    /** Sends a command to a node and, like an operator, repeats it until it succeeds. */
    private void operate(int node, Command command) {
        AtomicReference<IOException> failure = new AtomicReference<>();
        cluster.await(
                () -> {
                    try (RaftClient client = cluster.clientOf(node, REQUEST_TIMEOUT)) {
                        command.run(client);
                        return true;
                    } catch (IOException e) {
                        failure.set(e);
                        pass(200);
                        return false;
                    }
                },
                () -> "a command succeeds that last failed with " + failure.get());
    }

    /**
     * Heals the network, resumes the paused nodes, and restarts the nodes that were stopped or
     * killed.
     */
    private void repair() throws Exception {
        hosts.healNetwork();
        for (int node = 0; node < cluster.size(); node++) {
            NeurodProcess process = cluster.node(node);
            if (paused.remove(node)) {
                process.signal("CONT");
            } else if (!process.isAlive()) {
                // Any other exit code means that the node failed on its own. 137 results from
                // SIGKILL.
                assertThat(process.exitCode()).as(process::log).isIn(0, 137);
                traffic.replace(node, cluster.restart(node));
            }
        }
        for (int node = 0; node < cluster.size(); node++) {
            cluster.node(node).awaitReady();
        }
    }

    private void recover() throws Exception {
        repair();
        traffic.expectRecovery();
        cluster.await(traffic::hasRecovered, () -> "every node confirms a change and serves a hit");
    }
}
