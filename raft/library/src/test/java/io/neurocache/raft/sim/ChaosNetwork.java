package io.neurocache.raft.sim;

import io.neurocache.base.Check;
import java.util.Arrays;

/**
 * Decides for each message whether and when it arrives. It does not transport messages, so both the
 * simulation and a relay between real sockets can use it.
 *
 * <p>Messages from one server to another stay in order, as on a connection, unless one is selected
 * to overtake. All randomness comes from the given generator. Single-threaded.
 */
public final class ChaosNetwork {
    /** Returned instead of a delay if the message never arrives. */
    public static final long LOST = -1;

    /**
     * The quality of the network.
     *
     * @param lossPermille how many messages are lost, per thousand
     * @param duplicatePermille how many messages arrive twice, per thousand
     * @param overtakePermille how many messages may overtake earlier ones, per thousand
     * @param minDelayMicros the minimum delay
     * @param meanDelayMicros the mean of the additional, exponentially distributed delay
     */
    public record Weather(
            int lossPermille,
            int duplicatePermille,
            int overtakePermille,
            int minDelayMicros,
            int meanDelayMicros) {
        /** No message is lost, duplicated or reordered. */
        public static final Weather FAIR = new Weather(0, 0, 0, 200, 300);
    }

    private static final int QUANTILES = 64;

    /**
     * The 64 quantiles of the exponential distribution with mean 1024, which avoid a logarithm for
     * each message.
     */
    private static final int[] EXPONENTIAL = new int[QUANTILES];

    static {
        for (int i = 0; i < QUANTILES; i++) {
            EXPONENTIAL[i] = (int) (-1024 * StrictMath.log(1 - (i + 0.5) / QUANTILES));
        }
    }

    private final SimRandom random;
    private final int stride;
    private final boolean[] cut;
    private final long[] cloggedUntilMicros;
    private final long[] lastArrivalMicros;

    private Weather weather;

    /**
     * Creates a network without failures.
     *
     * @param maxId the highest id of a server; 0 means all clients
     */
    public ChaosNetwork(int maxId, Weather weather, SimRandom random) {
        this.weather = weather;
        this.random = random;
        this.stride = maxId + 1;
        this.cut = new boolean[stride * stride];
        this.cloggedUntilMicros = new long[stride * stride];
        this.lastArrivalMicros = new long[stride * stride];
    }

    /** Changes the quality of the network. Blocked paths stay blocked. */
    public void weather(Weather next) {
        weather = next;
    }

    /** Returns the delay of a message in microseconds, or {@link #LOST}. */
    public long fate(int from, int to, long nowMicros) {
        int path = path(from, to);
        if (cut[path] || random.chance(weather.lossPermille)) {
            return LOST;
        }
        long arrival = nowMicros + delayMicros();
        if (!random.chance(weather.overtakePermille)) {
            arrival = Math.max(arrival, lastArrivalMicros[path]);
            arrival = Math.max(arrival, cloggedUntilMicros[path]);
            lastArrivalMicros[path] = arrival;
        }
        return arrival - nowMicros;
    }

    /** Like {@link #fate}, for a second copy of the message. Duplicates are rare. */
    public long echo(int from, int to, long nowMicros) {
        if (!random.chance(weather.duplicatePermille)) {
            return LOST;
        }
        long late = Math.max(cloggedUntilMicros[path(from, to)] - nowMicros, 0);
        return late + 4 * delayMicros();
    }

    /** Blocks messages from one server to another, but not in the opposite direction. */
    public void cut(int from, int to) {
        cut[path(from, to)] = true;
    }

    /**
     * Blocks all paths between servers in the set and those outside, in both directions. Clients
     * (id 0) still reach both sides, because the replies of an old leader to them are the most
     * interesting ones.
     */
    public void partition(long setOfIds) {
        for (int a = 1; a < stride; a++) {
            for (int b = 1; b < stride; b++) {
                if (isIn(setOfIds, a) != isIn(setOfIds, b)) {
                    cut(a, b);
                }
            }
        }
    }

    /** Delays all messages on a path, which then arrive together at that time. */
    public void clog(int from, int to, long untilMicros) {
        cloggedUntilMicros[path(from, to)] = untilMicros;
    }

    /** Unblocks every path. The quality of the network does not change. */
    public void heal() {
        Arrays.fill(cut, false);
        Arrays.fill(cloggedUntilMicros, 0);
    }

    private long delayMicros() {
        int quantile = random.nextInt(QUANTILES);
        return weather.minDelayMicros
                + (((long) weather.meanDelayMicros * EXPONENTIAL[quantile]) >> 10);
    }

    private int path(int from, int to) {
        Check.argument(from < stride && to < stride, "no such server");
        return from * stride + to;
    }

    private static boolean isIn(long setOfIds, int id) {
        return (setOfIds >>> id & 1) != 0;
    }
}
