package io.neurocache.raft.sim;

import io.neurocache.base.Hashes;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.sim.ChaosNetwork.Weather;

/**
 * The parameters of a simulated run. All of them are drawn from the seed, including the cluster
 * size and the limits. A bug that needs a tiny message or a slow disk is then found by some seed,
 * while one careful choice of values might hide it forever (swarm testing).
 *
 * @param seed the seed of all random numbers
 * @param voters the number of initial voters, with ids from 1
 * @param spares the number of servers that can be added later, with the next ids
 * @param skewPermille the maximum error of the clocks, per thousand
 * @param countsTicksAcrossPauses whether a server that was paused learns for how long
 * @param clients the number of clients, each with one operation at a time
 * @param thinkMicros the mean time between two operations of a client
 * @param snapshotEvery the number of applied entries between snapshots
 * @param syncMicros the mean duration of a write
 * @param troubleEveryMicros the mean time between two failures
 * @param killNewLeadersPermille how many new leaders crash soon after their election, per thousand
 * @param changeEveryMicros the mean time between two operator requests
 * @param events the number of events in the safety phase
 */
public record SimulationPlan(
        long seed,
        int voters,
        int spares,
        RaftConfig config,
        Weather weather,
        int skewPermille,
        boolean countsTicksAcrossPauses,
        int clients,
        int keys,
        int thinkMicros,
        int snapshotEvery,
        int syncMicros,
        int troubleEveryMicros,
        int killNewLeadersPermille,
        int changeEveryMicros,
        int events) {

    /** Settings with an election timeout of 150 to 300 ms and a message limit of 1 MiB. */
    public static final RaftConfig QUICK_RAFT =
            new RaftConfig(15, 5, 1 << 20, 64, 64L << 20, 100_000, 256 << 10, 10_000);

    /** The default number of events in the safety phase. */
    public static final int EVENTS = 2_000;

    private static final int PLAN_STREAM = 1;

    /** Returns the highest id of a server. */
    public int maxId() {
        return voters + spares;
    }

    /** Returns a plan with any number of voters. */
    public static SimulationPlan of(long seed) {
        SimRandom random = SimRandom.of(seed, PLAN_STREAM);
        int draw = random.nextInt(100);
        int voters = draw < 70 ? 3 : draw < 80 ? 5 : draw < 88 ? 4 : draw < 95 ? 2 : 1;
        return draw(seed, voters, random);
    }

    /** Returns a plan that starts with three voters. */
    public static SimulationPlan ofThree(long seed) {
        return draw(seed, 3, SimRandom.of(seed, PLAN_STREAM));
    }

    private static SimulationPlan draw(long seed, int voters, SimRandom random) {
        RaftConfig config = config(random);
        boolean isRough = random.chance(600);
        Weather weather =
                new Weather(
                        isRough ? random.between(50, 300) : random.nextInt(20),
                        isRough ? random.nextInt(200) : random.nextInt(10),
                        isRough ? random.nextInt(500) : random.nextInt(10),
                        random.between(50, 1_000),
                        random.between(100, isRough ? 20_000 : 4_000));
        int changes = random.chance(600) ? random.between(100_000, 800_000) : Integer.MAX_VALUE;
        return new SimulationPlan(
                seed,
                voters,
                changes == Integer.MAX_VALUE ? 0 : random.between(1, 3),
                config,
                weather,
                random.nextInt(400),
                random.chance(500),
                random.between(1, 5),
                random.between(1, 3),
                random.between(500, 15_000),
                random.chance(700) ? random.between(5, 60) : Integer.MAX_VALUE,
                random.between(100, 4_000),
                random.between(40_000, 250_000),
                random.chance(250) ? random.between(300, 900) : 0,
                changes,
                EVENTS);
    }

    /** Returns whether a log must be compacted now: at one tick in 16, in a quarter of the runs. */
    boolean isShortOfSpace(long nowMicros) {
        return seed % 4 == 0 && Hashes.mix(nowMicros) % 16 == 0;
    }

    private static RaftConfig config(SimRandom random) {
        int heartbeat = random.between(1, 3);
        int election = heartbeat * random.between(3, 5) + random.nextInt(3);
        return new RaftConfig(
                election,
                heartbeat,
                random.chance(600) ? random.chance(500) ? 1 : random.between(1, 200) : 1 << 16,
                random.chance(500) ? random.between(1, 4) : 64,
                random.chance(300) ? random.between(40, 400) : 1 << 20,
                random.chance(300) ? random.between(1, 3) : 1_000,
                random.between(8, 200),
                random.chance(500) ? random.nextInt(8) : 50);
    }
}
