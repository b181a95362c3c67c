package io.neurocache.neurod.sim;

import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.sim.ChaosNetwork.Weather;
import io.neurocache.raft.sim.LifePlan;
import io.neurocache.raft.sim.SimRandom;
import java.time.Duration;
import java.util.function.IntUnaryOperator;

/**
 * The parameters of a simulation run, all drawn from its seed.
 *
 * @param raft the plan of the Raft cluster, without its own clients
 * @param learners number of spare servers added as learners at the start
 * @param leaseMicros length of a lease, by the clock of its holder
 * @param apartPpm how much the rates of clocks may differ
 * @param hasExtremeClocks whether every clock runs at one of the two limits
 * @param keys number of keys with an origin
 * @param putKeys number of keys without an origin, stored by PUT
 * @param purgeBytes size limit of the replicated purge history
 * @param settles whether purges are applied to the slab in the background
 * @param tickMicros time between two ticks of a server
 * @param readEveryMicros average time between reads, over all edges
 * @param purgeEveryMicros average time between two purges of a publisher
 * @param putEveryMicros average time between two PUT or DELETE requests of a client
 * @param originMicros average response time of the origin
 * @param pauseEveryMicros average time between pauses of a server in the middle of a request
 * @param troubleEveryMicros average time between faults aimed at edges
 * @param losesWrites whether a crash may lose the latest changes to the slab
 * @param micros length of the first phase
 */
record EdgePlan(
        LifePlan raft,
        int learners,
        int leaseMicros,
        int apartPpm,
        boolean hasExtremeClocks,
        int keys,
        int putKeys,
        long purgeBytes,
        boolean settles,
        int tickMicros,
        int readEveryMicros,
        int purgeEveryMicros,
        int putEveryMicros,
        int originMicros,
        int pauseEveryMicros,
        int troubleEveryMicros,
        boolean losesWrites,
        int micros) {

    /** The allowed difference between the rates of two clocks (docs/internals/decisions/0009). */
    static final int BOUND_PPM = 10_000;

    private static final int PLAN_STREAM = 1_001;

    /** Returns the plan for a seed. */
    static EdgePlan of(long seed) {
        SimRandom random = SimRandom.of(seed, PLAN_STREAM);
        int draw = random.nextInt(100);
        int voters = draw < 75 ? 3 : draw < 85 ? 5 : draw < 90 ? 2 : draw < 96 ? 4 : 1;
        int spares = random.nextInt(3);
        RaftConfig config = config(random);
        int lease = random.between(80_000, 500_000);
        return new EdgePlan(
                raft(seed, voters, spares, config, random),
                random.nextInt(spares + 1),
                lease,
                BOUND_PPM,
                random.chance(500),
                random.between(3, 10),
                random.between(1, 2),
                random.chance(500) ? random.between(100, 700) : 1 << 20,
                random.chance(500),
                random.between(1_000, 10_000),
                random.between(400, 1_500),
                random.between(20_000, 120_000),
                random.between(30_000, 200_000),
                random.chance(300) ? random.between(5_000, 60_000) : random.between(300, 5_000),
                random.chance(700) ? random.between(lease, 8 * lease) : Integer.MAX_VALUE / 2,
                random.between(lease, 6 * lease),
                random.chance(500),
                1_000_000 + 8 * lease);
    }

    /** Returns the same plan with clocks that differ by more than is allowed. */
    EdgePlan withClocksApart(int ppm) {
        return new EdgePlan(
                raft,
                learners,
                leaseMicros,
                ppm,
                true,
                keys,
                putKeys,
                purgeBytes,
                settles,
                tickMicros,
                readEveryMicros,
                purgeEveryMicros,
                putEveryMicros,
                originMicros,
                pauseEveryMicros,
                troubleEveryMicros,
                losesWrites,
                micros);
    }

    /** Returns the same plan with another lease, and all intervals in proportion to it. */
    EdgePlan withLease(Duration lease) {
        int newMicros = Math.toIntExact(lease.toNanos() / 1_000);
        IntUnaryOperator scaled =
                old -> Math.clamp((long) old * newMicros / leaseMicros, 1, Integer.MAX_VALUE / 2);
        return new EdgePlan(
                raft,
                learners,
                newMicros,
                apartPpm,
                hasExtremeClocks,
                keys,
                putKeys,
                purgeBytes,
                settles,
                tickMicros,
                scaled.applyAsInt(readEveryMicros),
                scaled.applyAsInt(purgeEveryMicros),
                scaled.applyAsInt(putEveryMicros),
                scaled.applyAsInt(originMicros),
                scaled.applyAsInt(pauseEveryMicros),
                scaled.applyAsInt(troubleEveryMicros),
                losesWrites,
                scaled.applyAsInt(micros));
    }

    private static RaftConfig config(SimRandom random) {
        int heartbeat = random.between(1, 3);
        return new RaftConfig(
                heartbeat * random.between(4, 10) + random.nextInt(3),
                heartbeat,
                random.chance(300) ? random.between(1, 200) : 1 << 16,
                random.chance(300) ? random.between(1, 4) : 64,
                1 << 20,
                random.chance(200) ? random.between(8, 20) : 1_000,
                random.between(100, 600),
                random.chance(500) ? random.nextInt(8) : 50);
    }

    private static LifePlan raft(
            long seed, int voters, int spares, RaftConfig config, SimRandom random) {
        boolean isRough = random.chance(300);
        Weather weather =
                new Weather(
                        isRough ? random.between(20, 200) : random.nextInt(10),
                        isRough ? random.nextInt(200) : random.nextInt(10),
                        isRough ? random.nextInt(500) : random.nextInt(10),
                        random.between(50, 500),
                        random.between(50, isRough ? 5_000 : 1_500));
        boolean hasChanges = random.chance(500);
        return new LifePlan(
                seed,
                voters,
                spares,
                config,
                weather,
                random.nextInt(random.chance(500) ? 400 : 20),
                random.chance(700),
                0,
                1,
                1,
                random.chance(700) ? random.between(5, 60) : Integer.MAX_VALUE,
                random.between(100, random.chance(500) ? 500 : 4_000),
                random.between(400_000, 2_500_000),
                random.chance(200) ? random.between(300, 900) : 0,
                hasChanges ? random.between(100_000, 600_000) : Integer.MAX_VALUE,
                0);
    }
}
