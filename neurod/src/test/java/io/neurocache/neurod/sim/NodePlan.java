package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.Edges;
import io.neurocache.cluster.sim.LeaseTroubles.Fault;
import io.neurocache.cluster.sim.World;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.raft.sim.SimRandom;
import java.util.List;

/**
 * The parameters of the nodes and their clients in a run, drawn from its seed.
 *
 * @param focus which faults are frequent
 * @param staleMillis {@code stale-when-partitioned} of the pages below /a/; 0 for the others
 * @param purgedNames the size of the table of active purges
 * @param loops the number of event loops of a node
 * @param pages the number of keys with an origin
 * @param uploads the number of keys without an origin, stored by PUT
 * @param readMillis the mean time between two bursts of reads
 * @param purgeMillis the mean time between two purges
 * @param putMillis the mean time between two PUT or DELETE requests
 * @param originMillis the longest usual delay to the origin
 * @param faultMillis the mean time between two faults that are aimed at leases
 * @param stallPermille how often a thread stops for a while when it reads the clock
 * @param evictPermille how often a new object evicts another one
 * @param oldSlabPermille how often a process starts with an older copy of its slab
 * @param zones the number of zones
 */
record NodePlan(
        long seed,
        Focus focus,
        Edges.Tuning tuning,
        int staleMillis,
        int purgedNames,
        int loops,
        int pages,
        int uploads,
        int readMillis,
        int purgeMillis,
        int putMillis,
        int originMillis,
        int faultMillis,
        int stallPermille,
        int evictPermille,
        int oldSlabPermille,
        int zones) {
    private static final int STREAM = 1_001;
    private static final int HOUR_MILLIS = 3_600_000;

    /** Selects a subset of the faults, so that otherwise rare combinations occur often. */
    enum Focus {
        ALL(Fault.values()),
        PARTITIONS(
                Fault.ISOLATE,
                Fault.CUT_FROM_LEADER,
                Fault.ISOLATE_WITH_LEADER,
                Fault.ISOLATE_AND_DISRUPT_LEADER,
                Fault.CLOCKS_APART),
        RESTARTS(
                Fault.KILL,
                Fault.KILL_BRIEFLY,
                Fault.KILL_REPEATEDLY,
                Fault.LOSE_POWER,
                Fault.SNAPSHOT_AND_RESTART,
                Fault.SNAPSHOT_AND_RESTART,
                Fault.MISS_A_SNAPSHOT,
                Fault.STOP,
                Fault.FENCE),
        MEMBERS(
                Fault.REMOVE_UNNOTICED,
                Fault.CHANGE_TWICE,
                Fault.CHANGE_AND_DISRUPT_LEADER,
                Fault.FENCE),
        /**
         * This focus is used only for large clusters, where simulating power failures would take
         * too much memory.
         */
        PROCESSES(Fault.ISOLATE, Fault.PAUSE, Fault.KILL, Fault.STOP, Fault.DISRUPT_LEADER);

        @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list of constants
        final List<Fault> faults;

        Focus(Fault... faults) {
            this.faults = List.of(faults);
        }
    }

    static NodePlan of(long seed) {
        SimRandom random = SimRandom.of(seed, STREAM);

        long clockOffset = random.chance(200) ? Long.MAX_VALUE - (1L << 29) * World.MICRO : 0;
        return new NodePlan(
                seed,
                Focus.values()[random.nextInt(Focus.values().length - 1)],
                new Edges.Tuning(
                        random.between(150, 1_000),
                        random.chance(150) ? 500 : 0,
                        random.chance(500) ? random.between(100, 700) : PurgeHistory.MAX_BYTES,
                        random.chance(50) ? 1 : 20,
                        clockOffset),
                random.chance(600)
                        ? 0
                        : random.chance(700) ? random.between(100, 2_000) : HOUR_MILLIS,
                random.chance(200) ? random.between(2, 8) : RaftCluster.MAX_TRACKED_NAMES,
                random.between(1, 2),
                random.between(4, 10),
                random.between(2, 3),
                random.between(20, 80),
                random.between(50, 600),
                random.between(150, 900),
                random.chance(400) ? random.between(20, 200) : random.between(1, 10),
                random.between(500, 2_500),
                random.chance(600) ? random.between(1, 10) : 0,
                random.chance(500) ? random.between(10, 300) : 0,
                random.chance(300) ? random.between(200, 800) : 0,
                random.between(1, 3));
    }

    /**
     * Returns a plan for many nodes in three zones. Each confirmed change is read on all of them.
     */
    static NodePlan large(long seed) {
        return new NodePlan(
                seed,
                Focus.PROCESSES,
                new Edges.Tuning(1_000, 0, PurgeHistory.MAX_BYTES, 1, 0),
                0,
                RaftCluster.MAX_TRACKED_NAMES,
                1,
                8,
                1,
                10,
                1_000,
                Integer.MAX_VALUE / 2_000,
                20,
                500,
                0,
                50,
                0,
                3);
    }

    /**
     * Returns a plan without faults of its own, in which a partitioned node keeps serving as it
     * does by default.
     */
    static NodePlan calm(long seed) {
        return new NodePlan(
                seed,
                Focus.PROCESSES,
                new Edges.Tuning(1_000, 0, PurgeHistory.MAX_BYTES, 1, 0),
                HOUR_MILLIS,
                RaftCluster.MAX_TRACKED_NAMES,
                1,
                8,
                1,
                10,
                1_000,
                1_000,
                20,
                500,
                0,
                0,
                0,
                1);
    }

    /** Returns whether some pages are stored in slices, as in a quarter of the runs. */
    boolean hasFilms() {
        return (seed & 5) == 4;
    }

    /** Returns whether some slab pages are occasionally treated as not being in memory. */
    boolean hasColdPages() {
        return seed % 8 == 6;
    }

    /** Returns whether wall clocks are stepped, as in a third of the runs. */
    boolean hasWrongClocks() {
        return Math.floorMod(seed, 3) == 1;
    }

    /**
     * Returns whether most pages state no lifetime, so that only the nodes' own requests can store
     * them.
     */
    boolean hasGuesses() {
        return Math.floorMod(seed, 7) % 2 == 1;
    }

    boolean hasSlowDisks() {
        return Math.floorMod(seed, 5) == 1;
    }

    int leaseMillis() {
        return tuning.leaseMillis();
    }

    /** Returns whether a partitioned node serves for longer than a run takes. */
    boolean servesCutOffForever() {
        return staleMillis == HOUR_MILLIS;
    }
}
