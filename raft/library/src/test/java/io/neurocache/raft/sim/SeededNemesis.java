package io.neurocache.raft.sim;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Event;
import io.neurocache.raft.sim.check.LogMirror;

/**
 * Causes crashes, pauses, partitions, clogged paths, clock drift, and disks that are slow, stall or
 * lose data. Single-threaded.
 *
 * <p>In most runs, a disk loses synced data only if every configuration can do without that server
 * until it is repaired. In the {@linkplain #isReckless reckless} ones, any disk can lose data at
 * any time. Data that a majority has lost cannot be restored, but the cluster must not continue as
 * if it had never been written.
 */
public final class SeededNemesis implements Nemesis {
    private static final int NEMESIS_STREAM = 5;
    private static final int RECKLESS_STREAM = 7;

    private final TestCluster cluster;
    private final SimulationPlan plan;
    private final SimRandom random;
    private final boolean isReckless;
    private boolean isOver;

    /** Creates a nemesis. Pass it to {@link TestCluster#plague}. */
    public SeededNemesis(TestCluster cluster) {
        this.cluster = cluster;
        plan = cluster.plan;
        random = SimRandom.of(plan.seed(), NEMESIS_STREAM);
        isReckless = SimRandom.of(plan.seed(), RECKLESS_STREAM).chance(50);
    }

    /** Returns whether a majority of the disks may lose data, so that the cluster may stay down. */
    boolean isReckless() {
        return isReckless;
    }

    /** Starts to cause failures. */
    public void start() {
        planNext();
    }

    /**
     * Ends all failures, except for servers that every configuration can do without: damaged ones,
     * and possibly one that stays down.
     */
    public void stop() {
        isOver = true;
        cluster.heal();
        int dead = random.chance(300) ? anyone() : 0;
        if (dead > 0 && !canLose(dead)) {
            dead = 0;
        }
        for (int id = 1; id <= plan.maxId(); id++) {
            SimNode node = cluster.server(id);
            if (id == dead) {
                cluster.crash(id);
            } else if (node.seen.incarnation > 0) {
                cluster.restart(id);
            }
        }
    }

    @Override
    public void elected(int id) {
        if (!isOver && random.chance(plan.killNewLeadersPermille())) {
            // Strike within a few message delays, so that the leader may or may not have replicated
            // its log to some followers.
            int few = 6 * (plan.weather().minDelayMicros() + plan.weather().meanDelayMicros());
            cluster.network.plan(now() + 1 + random.nextInt(few), SimNetwork.NEMESIS, id, 0);
        }
    }

    @Override
    public void strike(int victim) {
        if (isOver) {
            return;
        }
        if (victim > 0) {
            crash(victim);
            return;
        }
        int leader = cluster.leader();
        int id = leader > 0 && random.chance(500) ? leader : anyone();
        if (id == leader) {
            // A client that still uses an old leader shows whether that leader knows that it has
            // been replaced.
            cluster.workload.settleAt(leader);
        }
        long now = now();
        switch (random.nextInt(12)) {
            case 0, 1 -> crash(id);
            case 2 -> {
                for (int each = 1; each <= plan.maxId(); each++) {
                    crash(each);
                }
            }
            case 3, 4 -> cluster.pause(id, patience(6));
            case 5 -> cluster.partition(id);
            case 6 -> cluster.chaos.partition(random.nextLong());
            case 7 -> cluster.chaos.cut(id, anyone());
            case 8 -> cluster.chaos.clog(id, anyone(), now + patience(2));
            case 9 -> cluster.chaos.heal();
            case 10 -> {
                cluster.time.drift(id);
                int timeout = plan.config().electionTimeoutTicks();
                cluster.server(id)
                        .step(new Event.TimeoutChanged(random.between(timeout, 2 * timeout)));
                cluster.server(id).diskSlowness = random.between(1, 10);
            }
            default -> {
                if (random.chance(300)) {
                    damage(id);
                } else if (random.chance(400)) {
                    fillDisk(id, patience(6));
                } else {
                    cluster.server(id).diskHangsUntilMicros = now + patience(4);
                }
            }
        }
        planNext();
    }

    private void planNext() {
        long wait = 1L + random.nextInt(2 * plan.troubleEveryMicros());
        cluster.network.plan(now() + wait, SimNetwork.NEMESIS, 0, 0);
    }

    private void crash(int id) {
        if (cluster.server(id).isUp()) {
            cluster.crash(id);
            cluster.network.plan(now() + patience(3), SimNetwork.RESTART, id, 0);
        }
    }

    private void damage(int id) {
        SimNode node = cluster.server(id);
        if (!node.isUp() || (!isReckless && !canLose(id))) {
            return;
        }
        boolean lost =
                switch (random.nextInt(4)) {
                    case 0 -> node.storage.faults().flipSnapshotBit();
                    case 1 -> node.storage.faults().flipBit(random);
                    default -> node.storage.faults().misdirect(random);
                };
        if (!lost) {
            return;
        }
        node.damaged();
        if (node.storage.lastDamaged() <= node.seen.lastApplied && random.nextBoolean()) {
            // The server keeps running, and notices the damage when a follower needs those entries.
            node.storage.dropCache();
        } else {
            crash(id);
        }
    }

    private int anyone() {
        return random.between(1, plan.maxId());
    }

    /** Returns a random time of up to this many election timeouts, in microseconds. */
    private long patience(int electionTimeouts) {
        return 1L
                + random.nextInt(
                        electionTimeouts
                                * plan.config().electionTimeoutTicks()
                                * TimeController.TICK_MICROS);
    }

    private long now() {
        return cluster.network.nowMicros();
    }

    /** Makes the disk of a server full for a time. Entries wait, in order. */
    private void fillDisk(int id, long micros) {
        long now = cluster.network.nowMicros();
        cluster.server(id).diskFullUntilMicros = now + micros;
        long patience =
                (long) cluster.plan.config().electionTimeoutTicks() * TimeController.TICK_MICROS;
        if (micros > patience) {
            int incarnation = cluster.server(id).seen.incarnation;
            cluster.network.plan(now + patience, SimNetwork.DISK_STALLED, id, incarnation);
        }
        cluster.network.plan(now + micros, SimNetwork.DISK_ROOM, id, 0);
        if (cluster.isTraced()) {
            cluster.trace("n" + id + " has a full disk for " + micros + " us");
        }
    }

    /**
     * Returns whether the cluster can do without this server: in the committed and in the latest
     * configuration of any server, this server and the damaged ones are fewer than half. The latest
     * one may still be lost. An entry must be committed, as a new cluster needs all servers.
     */
    private boolean canLose(int lost) {
        for (int id = 1; id <= cluster.plan.maxId(); id++) {
            LogMirror log = cluster.server(id).seen.log;
            long committed = Math.max(log.baseIndex(), cluster.server(id).seen.commitIndex);
            if (!canLose(log.configuration(), lost)
                    || !canLose(log.configurationAt(committed), lost)) {
                return false;
            }
        }
        return cluster.committed().lastIndex() > 0;
    }

    private boolean canLose(Configuration members, int lost) {
        return cluster.canLose(members.voters(), lost) && cluster.canLose(members.outgoing(), lost);
    }
}
