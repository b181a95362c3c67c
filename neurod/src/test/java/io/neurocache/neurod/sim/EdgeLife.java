package io.neurocache.neurod.sim;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.sim.Operator;
import io.neurocache.raft.sim.SeededNemesis;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.TestCluster;
import io.neurocache.raft.sim.TimeController;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run of a cluster with an edge on every server. In the first phase, anything may
 * fail. In the second one, all faults stop: leases must come back, purges must be acknowledged in
 * time even if one edge is down, and edges must serve from their slabs. At the end, the history of
 * PUT and DELETE must be linearizable. Confined to one thread.
 */
final class EdgeLife {
    private static final int LIFE_STREAM = 1_007;

    /** Time limit for electing a leader in a healthy cluster, in election timeouts. */
    private static final int LEADER_ELECTIONS = 120;

    /** Time limit for a purge in addition to a lease, in election timeouts. */
    private static final int PURGE_ELECTIONS = 6;

    /** Time limit for replicating an entry, in addition to two disk writes. */
    private static final int ENTRY_MICROS = 3_000;

    /** One fetch that started before the last purges, one after them, and a hit. */
    private static final int READS_UNTIL_A_HIT = 4;

    /** The leader waits for 2 % more than a lease, and its clock may be 1 % slow. */
    private static final double LONGEST_LEASE = 1.02 * 1.01;

    /**
     * The result of a run.
     *
     * @param digest hash of all events
     * @param isDecided whether the history was small enough for the linearizability check
     */
    record Outcome(long events, long digest, long micros, boolean isDecided, Counts counts) {}

    private final EdgePlan plan;
    private final TestCluster cluster;
    private final EdgeCluster edges;
    private final Traffic traffic;
    private final EdgeNemesis edgeNemesis;
    private final SeededNemesis nemesis;
    private final Operator operator;
    private final SimRandom random;
    private final LinearizabilityChecker checker;

    private EdgeLife(
            EdgePlan plan, LinearizabilityChecker checker, @Nullable Consumer<String> tracer) {
        this.plan = plan;
        this.checker = checker;
        List<CoreHosts> created = new ArrayList<>();
        cluster =
                new TestCluster(
                        plan.raft(),
                        below -> {
                            created.add(new CoreHosts(plan, below));
                            return created.getFirst();
                        },
                        tracer);
        edges = created.getFirst().edges;
        traffic = new Traffic(edges);
        edgeNemesis = new EdgeNemesis(created.getFirst());
        nemesis = new SeededNemesis(cluster);
        operator = new Operator(cluster);
        random = SimRandom.of(plan.raft().seed(), LIFE_STREAM);
        cluster.plague(nemesis, operator::act);
    }

    /** Runs the simulation. Throws if a rule is broken. */
    static Outcome live(EdgePlan plan, LinearizabilityChecker checker) {
        return new EdgeLife(plan, checker, null).live();
    }

    /** Runs the simulation like {@link #live} and traces every step. */
    static Outcome trace(EdgePlan plan, Consumer<String> tracer) {
        return new EdgeLife(plan, new LinearizabilityChecker(), tracer).live();
    }

    private Outcome live() {
        addLearners();
        traffic.start();
        nemesis.start();
        operator.start();
        edgeNemesis.start();
        cluster.runUntil(() -> false, plan.micros());
        operator.stop();
        edgeNemesis.stop();
        traffic.stop();
        nemesis.stop();
        edges.calm();
        calm();
        return new Outcome(
                cluster.events(),
                cluster.digest(),
                cluster.nowMicros(),
                edges.checkPuts(checker),
                edges.counts);
    }

    /** Adds the first learners once there is a leader. */
    private void addLearners() {
        if (plan.learners() == 0) {
            return;
        }
        int leader = cluster.leader();
        if (leader > 0) {
            Configuration now = cluster.node(leader).configuration;
            TreeSet<Integer> learners = new TreeSet<>(now.learners());
            for (int i = 1; i <= plan.learners(); i++) {
                int id = plan.raft().voters() + i;
                if (!now.contains(id)) {
                    learners.add(id);
                }
            }
            cluster.changeMembers(
                    leader, new Configuration(now.voters(), new TreeSet<>(), learners));
            return;
        }
        cluster.outside(20_000, this::addLearners);
    }

    private void calm() {
        long election = electionMicros();
        long timeout = LEADER_ELECTIONS * election + 4L * plan.leaseMicros();
        cluster.runUntil(this::noneIsPaused, Long.MAX_VALUE / 2);
        // Lets leases from the first phase expire.
        cluster.runUntil(() -> false, 2L * plan.leaseMicros());
        await(this::areAllLeased, timeout, "leases do not come back");
        // Until then a leader may have to wait for holders it does not know.
        cluster.runUntil(() -> false, 2L * plan.leaseMicros());
        await(this::areAllLeased, timeout, "leases do not stay");
        purgeEverywhere(quickMicros(), "purges are not acknowledged quickly");
        crashOneEdge();
        purgeEverywhere(
                (long) (plan.leaseMicros() * LONGEST_LEASE) + PURGE_ELECTIONS * election,
                "purges are not acknowledged in time");
        await(this::areAllLeased, timeout, "leases do not come back after purges");
        for (int edge : members()) {
            for (Key key : edges.keys) {
                assertServed(edge, key);
            }
        }
    }

    private long electionMicros() {
        return (long) plan.raft().config().electionTimeoutTicks() * TimeController.TICK_MICROS;
    }

    /**
     * Returns the time limit for purges if all edges reply, although entries may be replicated one
     * by one. A snapshot transfer that is superseded by another one restarts after an election
     * timeout.
     */
    private long quickMicros() {
        int entries = 2 * (members().size() + 2);
        long each = ENTRY_MICROS + 2L * plan.raft().syncMicros();
        boolean mayNeedSnapshots = plan.raft().config().keptEntries() < entries;
        return entries * each + (mayNeedSnapshots ? electionMicros() : 0);
    }

    /** Sends a purge and a PUT to every running edge. */
    private void purgeEverywhere(long timeoutMicros, String problem) {
        List<Integer> members = members();
        int[] acknowledged = new int[1];
        for (int edge : members) {
            traffic.purgeAt(edge, () -> acknowledged[0]++);
            traffic.putAt(edge, () -> acknowledged[0]++);
        }
        await(() -> acknowledged[0] == 2 * members.size(), timeoutMicros, problem);
    }

    /** Crashes one edge just before the purges, if the cluster keeps its majority. */
    private void crashOneEdge() {
        int leader = cluster.leader();
        for (int id : members()) {
            if (id != leader && canLose(id) && random.chance(400)) {
                cluster.crash(id);
                return;
            }
        }
    }

    private boolean canLose(int id) {
        SortedSet<Integer> voters = cluster.node(cluster.leader()).configuration.voters();
        long remaining = voters.stream().filter(each -> each != id && cluster.isUp(each)).count();
        return 2 * remaining > voters.size();
    }

    /** Asserts that a key is served from the slab after a few reads. */
    private void assertServed(int edge, Key key) {
        long hitsBefore = edges.counts.hits;
        for (int i = 0; i < READS_UNTIL_A_HIT; i++) {
            edges.read(edge, key, false, 1);
            if (cluster.runUntil(
                    () -> edges.counts.hits > hitsBefore, 2L * plan.originMicros() + 1_000)) {
                return;
            }
        }
        throw new Violation("Liveness", "n" + edge + " does not serve " + key + " from its slab");
    }

    private void await(BooleanSupplier condition, long timeoutMicros, String problem) {
        // The condition is only checked periodically, so it is checked again at the end.
        if (!cluster.runUntil(condition, timeoutMicros) && !condition.getAsBoolean()) {
            throw new Violation("Liveness", problem + ": " + cluster.describe());
        }
    }

    /** Whether no server is paused. */
    private boolean noneIsPaused() {
        for (int id = 1; id <= plan.raft().maxId(); id++) {
            if (cluster.isPaused(id)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether there is a leader, no membership change is in progress, and each running member has a
     * lease.
     */
    private boolean areAllLeased() {
        int leader = cluster.leader();
        return leader > 0
                && !cluster.node(leader).configuration.isJoint()
                && members().stream().allMatch(this::isLeased);
    }

    private boolean isLeased(int id) {
        EdgeProcess process = edges.process(id);
        return process != null && process.isLeased();
    }

    /** Returns the running members of the leader's configuration. */
    private List<Integer> members() {
        int leader = cluster.leader();
        return leader == 0
                ? List.of()
                : cluster.node(leader).configuration.all().stream().filter(cluster::isUp).toList();
    }
}
