package io.neurocache.cluster.sim;

import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.StorageConfig;

/**
 * The parameters of a simulated run, drawn from its seed. Half of the runs use the production
 * limits, and the others use small limits, which make rare cases frequent. All runs use the
 * production timeouts.
 *
 * @param voters the number of initial voters, with ids from 1
 * @param isGrown whether server 1 founds the cluster alone, and the other voters are added before
 *     the first failure. Then it is the one whose disk is replaced
 * @param spares the number of servers that can be added later, with the next ids
 * @param hasProductionLimits whether the production limits apply
 * @param snapshotBytes the size of the log that triggers a snapshot
 * @param skewPermille the maximum error of the clocks, per thousand
 * @param latencyMicros the median delay of the network
 * @param lossPermille lost packets, per thousand
 * @param syncMicros the median duration of a sync
 * @param clients the number of clients, each with one operation at a time
 * @param keys the number of keys that they share
 * @param thinkMillis the mean time between two operations of a client
 * @param troubleMillis the mean time between two failures
 * @param aimedCrashPermille how often a server fails while it writes the first entries of a new
 *     leader, or receives a snapshot, per thousand
 * @param operatorMillis the mean time between two requests of an operator; 0 for none
 * @param losesDisk whether one server's disk is replaced by an empty one. There is no operator
 *     then, as the cluster may not lose another voter
 * @param damagesDisk whether one server's disk suffers {@link DiskCorruption}, with the same
 *     restriction
 * @param storesObjects whether nodes report stored objects
 * @param troubledSeconds the length of the first phase, in which anything may fail
 * @param cutSeconds how long all connections are cut at the end of that phase; 0 for none
 * @param absenceMillis the time after which the leader drops a node, if the hosts are {@link
 *     JoiningNodes}, and otherwise 0
 */
record ServerPlan(
        long seed,
        int voters,
        boolean isGrown,
        int spares,
        boolean hasProductionLimits,
        RaftConfig raft,
        long snapshotBytes,
        int skewPermille,
        int latencyMicros,
        int lossPermille,
        int syncMicros,
        int clients,
        int keys,
        int thinkMillis,
        int troubleMillis,
        int aimedCrashPermille,
        int operatorMillis,
        boolean losesDisk,
        boolean damagesDisk,
        boolean storesObjects,
        int troubledSeconds,
        int cutSeconds,
        int absenceMillis) {
    /** From this seed on, the hosts are {@link JoiningNodes}. */
    static final long FIRST_JOINING_SEED = 10_000_000_000L;

    private static final int STREAM = 1;
    private static final int DAMAGE_STREAM = 6;
    private static final int OBJECT_STREAM = 7;
    private static final int GROWTH_STREAM = 8;
    private static final int FULL_DISK_STREAM = 9;
    private static final int SIZE_STREAM = 10;
    private static final int MESSAGE_STREAM = 11;
    private static final int FIGURE_EIGHT_STREAM = 12;
    private static final int BACKUP_STREAM = 14;
    private static final int HIDDEN_ELECTION_STREAM = 15;

    private static final int[] JOINING_HOSTS = {2, 3, 3, 4, 4, 5, 5, 6, 7};
    private static final int[] VOTERS = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5};

    /** With fewer voters, the remaining ones could not elect a leader to repair a damaged disk. */
    private static final int MIN_VOTERS_FOR_REPAIR = 3;

    private static final int SMALL_SEGMENT_BYTES = 32 << 10;

    /** With smaller chunks, a transfer takes too many round trips. */
    private static final int MIN_CHUNK_BYTES = 5_000;

    /** Segments are smaller than in production, where every start reads 64 MiB. */
    private static final int SEGMENT_BYTES = 4 << 20;

    static ServerPlan of(long seed) {
        if (seed >= FIRST_JOINING_SEED) {
            return joining(seed);
        }
        SimRandom random = SimRandom.of(seed, STREAM);
        boolean isProduction = random.nextBoolean();
        RaftConfig limits = SimulatedServer.productionLimits();
        boolean isCut = random.chance(150);
        int voters = VOTERS[random.nextInt(VOTERS.length)];
        boolean canRepair = voters >= MIN_VOTERS_FOR_REPAIR;
        boolean losesDisk = canRepair && random.chance(150);
        boolean damagesDisk =
                canRepair && !losesDisk && SimRandom.of(seed, DAMAGE_STREAM).chance(200);
        return new ServerPlan(
                seed,
                voters,
                losesDisk && SimRandom.of(seed, GROWTH_STREAM).nextBoolean(),
                2,
                isProduction,
                isProduction ? limits : small(limits, random),
                isProduction && random.nextBoolean() ? 1 << 20 : random.between(2_000, 40_000),
                random.nextInt(6),
                random.between(50, random.chance(300) ? 20_000 : 1_000),
                random.chance(300) ? random.nextInt(20) : 0,
                random.between(50, random.chance(200) ? 20_000 : 2_000),
                random.between(2, 5),
                random.between(1, 3),
                random.between(5, 60),
                random.between(400, 4_000),
                random.chance(300) ? random.between(200, 600) : 0,
                random.chance(600) && !losesDisk && !damagesDisk ? random.between(200, 2_000) : 0,
                losesDisk,
                damagesDisk,
                SimRandom.of(seed, OBJECT_STREAM).chance(300),
                random.between(4, 10),
                isCut ? random.between(5, 60) : 0,
                0);
    }

    /** Returns a plan that lasts long enough for nodes to be dropped, and so has fewer requests. */
    private static ServerPlan joining(long seed) {
        SimRandom random = SimRandom.of(seed, STREAM);
        boolean isProduction = random.nextBoolean();
        RaftConfig limits = SimulatedServer.productionLimits();
        return new ServerPlan(
                seed,
                JOINING_HOSTS[random.nextInt(JOINING_HOSTS.length)],
                true,
                0,
                isProduction,
                isProduction ? limits : small(limits, random),
                random.between(2_000, 40_000),
                random.nextInt(6),
                random.between(50, random.chance(300) ? 20_000 : 1_000),
                random.chance(300) ? random.nextInt(20) : 0,
                random.between(50, random.chance(200) ? 20_000 : 2_000),
                2,
                1,
                random.between(100, 300),
                random.between(1_000, 8_000),
                random.chance(200) ? random.between(100, 400) : 0,
                0,
                false,
                false,
                true,
                random.between(15, 35),
                0,
                random.between(4_000, 6_000));
    }

    /** Returns whether the hosts are {@link JoiningNodes}. Then {@code voters} is their number. */
    boolean isJoining() {
        return absenceMillis > 0;
    }

    /** Returns a plan for three voters with the production limits, to which a test adds faults. */
    static ServerPlan calm(long seed) {
        return calm(seed, 0, 5);
    }

    static ServerPlan calm(long seed, int spares, int skewPermille) {
        return calm(seed, 3, spares, skewPermille);
    }

    static ServerPlan calm(long seed, int voters, int spares, int skewPermille) {
        return new ServerPlan(
                seed,
                voters,
                false,
                spares,
                true,
                SimulatedServer.productionLimits(),
                1 << 20,
                skewPermille,
                200,
                0,
                1_000,
                0,
                1,
                10,
                0,
                0,
                0,
                false,
                false,
                false,
                0,
                0,
                0);
    }

    /** Returns whether this is a {@link #calm} plan. */
    boolean isCalm() {
        return troubleMillis == 0;
    }

    private static RaftConfig small(RaftConfig limits, SimRandom random) {
        return new RaftConfig(
                limits.electionTimeoutTicks(),
                limits.heartbeatTicks(),
                random.between(1, 4_000),
                random.between(1, 8),
                limits.maxUncommittedBytes(),
                limits.maxWaitingReads(),
                random.between(MIN_CHUNK_BYTES, 2 * MIN_CHUNK_BYTES),
                random.nextInt(5));
    }

    /** Returns whether the cluster cannot afford to lose another voter. */
    boolean needsItsVoters() {
        return losesDisk || damagesDisk || isJoining();
    }

    /** Returns whether the leader's disk is full for a while when everything else works. */
    boolean fillsDisk() {
        return operatorMillis == 0
                && !needsItsVoters()
                && SimRandom.of(seed, FULL_DISK_STREAM).chance(150);
    }

    /** Returns whether one voter is restored from an older copy of its disk. */
    boolean restoresBackup() {
        return operatorMillis == 0
                && !needsItsVoters()
                && voters >= MIN_VOTERS_FOR_REPAIR
                && !hasFigureEight()
                && SimRandom.of(seed, BACKUP_STREAM).chance(600);
    }

    /** Returns whether some values and purges are as large as allowed. Such runs are slow. */
    boolean hasLargeRequests() {
        return !isJoining() && SimRandom.of(seed, SIZE_STREAM).chance(200);
    }

    /** Returns how many Raft messages per thousand are dropped, duplicated or reordered. */
    int messageFaultPermille() {
        SimRandom random = SimRandom.of(seed, MESSAGE_STREAM);
        return random.chance(250) ? random.between(10, 300) : 0;
    }

    /** Returns whether the first leaders follow {@link FigureEight}. */
    boolean hasFigureEight() {
        return voters == 5
                && !needsItsVoters()
                && SimRandom.of(seed, FIGURE_EIGHT_STREAM).chance(400);
    }

    /**
     * Returns whether the last voter gets no requests for its vote, and so learns of each term from
     * its first entries.
     */
    boolean hidesElections() {
        return voters > 3
                && !isJoining()
                && !hasFigureEight()
                && SimRandom.of(seed, HIDDEN_ELECTION_STREAM).chance(300);
    }

    /** Returns whether the run takes little CPU time. */
    boolean isCheap() {
        return !hasLargeRequests() && cutSeconds == 0 && !fillsDisk() && thinkMillis > 20;
    }

    /** Returns whether the run is cheap, and has a leader for many seconds. */
    boolean isMostlyUp() {
        return isCheap()
                && troubleMillis > 2_500
                && troubledSeconds > 7
                && aimedCrashPermille == 0
                && messageFaultPermille() == 0
                && !hasFigureEight();
    }

    /** Returns the number of servers that found the cluster. */
    int founders() {
        return isGrown ? 1 : voters;
    }

    StorageConfig storage(int id) {
        StorageConfig production = StorageConfig.of(id);
        return new StorageConfig(
                id,
                hasProductionLimits ? SEGMENT_BYTES : SMALL_SEGMENT_BYTES,
                hasProductionLimits ? production.maxBatchBytes() : 4 << 10,
                production.maxQueuedBytes(),
                production.reserveBytes(),
                production.maxSnapshotBytes(),
                production.sealAfter(),
                production.maxRetryWait());
    }
}
