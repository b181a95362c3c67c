package io.neurocache.neurod.sim;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.TestCluster;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Injects faults that are aimed at leases: partitions, pauses and crashes of an edge for about the
 * length of a lease, mostly together with the leader; clock drift; evictions. These come on top of
 * the faults of {@link io.neurocache.raft.sim.SeededNemesis}. Confined to one thread.
 */
final class EdgeNemesis {
    private static final int NEMESIS_STREAM = 1_006;

    private final EdgeCluster edges;
    private final TestCluster cluster;
    private final Clocks clocks;
    private final EdgePlan plan;
    private final SimRandom random;
    private boolean isStopped;

    EdgeNemesis(CoreHosts hosts) {
        edges = hosts.edges;
        cluster = hosts.cluster;
        clocks = hosts.clocks;
        plan = edges.plan;
        random = SimRandom.of(plan.raft().seed(), NEMESIS_STREAM);
    }

    void start() {
        planNext();
        planHealing();
    }

    void stop() {
        isStopped = true;
    }

    private void planNext() {
        cluster.outside(
                1 + random.nextInt(2 * plan.troubleEveryMicros()),
                () -> {
                    if (!isStopped) {
                        injectFault();
                        planNext();
                    }
                });
    }

    /** Heals partitions periodically, because there are no leases to test without a connection. */
    private void planHealing() {
        cluster.outside(
                1 + random.nextInt(4 * plan.leaseMicros()),
                () -> {
                    if (!isStopped) {
                        cluster.chaos().heal();
                        planHealing();
                    }
                });
    }

    private void injectFault() {
        int edge = anyEdge();
        int leader = cluster.leader();
        switch (random.nextInt(16)) {
            case 0 -> isolate(1L << edge);
            case 1 -> disconnect(leader, edge);
            case 2 -> {
                isolate(1L << edge);
                disruptLeader(leader);
            }
            case 3 -> {
                if (leader > 0) {
                    isolate(1L << edge | 1L << leader);
                }
            }
            case 4 -> cluster.pause(edge, duration());
            case 5 -> {
                cluster.pause(edge, duration());
                disruptLeader(leader);
            }
            case 6 -> disruptLeader(leader);
            case 7 -> crash(edge, duration());
            case 8 -> crash(edge, 1 + random.nextInt(20_000));
            case 9 -> {
                for (int i = 0; i < 3; i++) {
                    cluster.outside(duration(), () -> crash(edge, 1 + random.nextInt(20_000)));
                }
            }
            case 10 -> clocks.drift(edge, cluster.nowMicros());
            case 11 -> removeEdge(leader, edge);
            case 12 -> {
                changeMembers(leader, edge);
                cluster.outside(1 + random.nextInt(10_000), () -> disruptLeader(leader));
            }
            case 13 -> stop(edge, duration());
            case 14 -> changeTwice(leader, edge);
            default -> evict(edge);
        }
    }

    /** Removes an edge that holds a lease and does not learn of it, then changes the leader. */
    private void removeEdge(int leader, int edge) {
        changeMembers(leader, edge);
        int next = anyEdge();
        cluster.outside(1 + random.nextInt(20_000), () -> isolate(1L << edge));
        if (random.nextBoolean()) {
            cluster.outside(1 + random.nextInt(20_000), () -> crash(next, 1_000));
        }
        cluster.outside(
                1 + random.nextInt(plan.leaseMicros() / 2),
                () -> {
                    if (random.nextBoolean()) {
                        disruptLeader(leader);
                    } else {
                        cluster.handOver(next);
                    }
                });
    }

    /**
     * Adds and removes a member, or the reverse, while another server is isolated that may lead
     * soon after and learns of the changes from a snapshot at best.
     */
    private void changeTwice(int leader, int member) {
        int isolated = anyEdge();
        int step = plan.leaseMicros() / 8;
        cluster.chaos().partition(1L << isolated);
        changeMembers(leader, member);
        cluster.outside(step, () -> changeMembers(cluster.leader(), member));
        cluster.outside(2L * step, cluster.chaos()::heal);
        cluster.outside(3L * step, () -> cluster.handOver(isolated));
    }

    /** Removes a member or adds a new one, in runs with membership changes. */
    private void changeMembers(int leader, int id) {
        if (leader == 0 || plan.raft().changeEveryMicros() == Integer.MAX_VALUE) {
            return;
        }
        Configuration now = cluster.node(leader).configuration;
        SortedSet<Integer> voters = new TreeSet<>(now.voters());
        SortedSet<Integer> learners = new TreeSet<>(now.learners());
        if (!learners.remove(id) && !voters.remove(id)) {
            learners.add(id);
        }
        if (!voters.isEmpty() && cluster.canLose(voters, 0)) {
            cluster.changeMembers(leader, new Configuration(voters, new TreeSet<>(), learners));
        }
    }

    private void isolate(long set) {
        cluster.chaos().partition(set);
        cluster.outside(duration(), cluster.chaos()::heal);
    }

    /** Disconnects the leader and an edge from each other, but not from the other edges. */
    private void disconnect(int leader, int edge) {
        cluster.chaos().cut(leader, edge);
        cluster.chaos().cut(edge, leader);
        cluster.outside(duration(), cluster.chaos()::heal);
    }

    private void disruptLeader(int leader) {
        if (leader == 0) {
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> crash(leader, duration());
            case 1 -> cluster.pause(leader, duration());
            default -> isolate(1L << leader);
        }
    }

    private void crash(int id, int forMicros) {
        if (cluster.isUp(id)) {
            cluster.crash(id);
            cluster.outside(forMicros, () -> cluster.restart(id));
        }
    }

    private void stop(int id, int forMicros) {
        if (cluster.isUp(id)) {
            edges.end(id, true);
            cluster.crash(id);
            cluster.outside(forMicros, () -> cluster.restart(id));
        }
    }

    private void evict(int edge) {
        edges.reach(edge, 1, process -> edges.keys.forEach(process::evict));
    }

    /** Returns a random duration of up to two leases. */
    private int duration() {
        return 1 + random.nextInt(2 * plan.leaseMicros());
    }

    private int anyEdge() {
        return random.between(1, plan.raft().maxId());
    }
}
