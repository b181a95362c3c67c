package io.neurocache.predict.forecast;

import io.neurocache.base.Hashes;
import io.neurocache.predict.forecast.History.HalfLife;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Creates visit {@linkplain History histories}, and tracks the state that they share, namely the
 * recently seen clients and the overall traffic level. This class is not thread-safe.
 */
public final class Histories {
    private static final int CLIENT_SLOTS = 1 << 12;

    /** The idle time after which a client's next request counts as the arrival of a new visitor. */
    private static final double ARRIVAL_SECONDS = 60;

    /**
     * A small arrival rate, in visitors per second, that is added to both the recent and the
     * long-term rate so that {@link #load} stays finite when there is no traffic.
     */
    private static final double MIN_VISITORS = 1.0 / 6_000;

    private static final HalfLife RECENT = HalfLife.HOUR;
    private static final HalfLife USUAL = HalfLife.THREE_DAYS;

    /**
     * A direct-mapped table of recent clients. On a collision, the earlier client is overwritten
     * and will be treated as new when it returns.
     */
    private final long[] clients = new long[CLIENT_SLOTS];

    private final double[] clientTimes = new double[CLIENT_SLOTS];
    private double firstRequest = Double.POSITIVE_INFINITY;
    private double lastArrival = Double.NEGATIVE_INFINITY;
    private double recentArrivals;
    private double usualArrivals;

    /** Creates an instance that has seen no traffic. */
    public Histories() {
        Arrays.fill(clientTimes, Double.NEGATIVE_INFINITY);
    }

    /** Creates an empty history. The caller decides how long to keep it. */
    public History create() {
        return new History(this);
    }

    /**
     * Writes the age and the traffic level, but nothing about any client.
     *
     * @throws IOException if the output fails
     */
    public void write(DataOutput out) throws IOException {
        out.writeDouble(firstRequest);
        out.writeDouble(lastArrival);
        out.writeDouble(recentArrivals);
        out.writeDouble(usualArrivals);
    }

    /**
     * Replaces the age and the traffic level with those that {@link #write} wrote.
     *
     * @throws IOException if the input is incomplete
     */
    public void read(DataInput in) throws IOException {
        firstRequest = in.readDouble();
        lastArrival = in.readDouble();
        recentArrivals = in.readDouble();
        usualArrivals = in.readDouble();
    }

    /**
     * Records a request from a client. Returns the number of seconds since that client's previous
     * request, or infinity if the client is unknown.
     */
    double request(double now, long client) {
        firstRequest = Math.min(firstRequest, now);
        int slot = (int) Hashes.mix(client) & (CLIENT_SLOTS - 1);
        double idle =
                clients[slot] == client
                        ? Math.max(0, now - clientTimes[slot])
                        : Double.POSITIVE_INFINITY;
        clients[slot] = client;
        clientTimes[slot] = now;
        if (idle >= ARRIVAL_SECONDS) {
            recentArrivals = recentArrivals * RECENT.decay(sinceArrival(now)) + 1;
            usualArrivals = usualArrivals * USUAL.decay(sinceArrival(now)) + 1;
            lastArrival = now;
        }
        return idle;
    }

    /** Returns the number of seconds since the first request. */
    double age(double now) {
        return Math.max(0, now - firstRequest);
    }

    /**
     * Returns the relative traffic level, which is the logarithm of the ratio of the recent visitor
     * arrival rate to the long-term rate.
     */
    double load(double now) {
        return Math.log(
                visitors(recentArrivals, RECENT, now) / visitors(usualArrivals, USUAL, now));
    }

    private double visitors(double count, HalfLife halfLife, double now) {
        return count * halfLife.decay(sinceArrival(now)) / halfLife.window(age(now)) + MIN_VISITORS;
    }

    private double sinceArrival(double now) {
        return Math.max(0, now - lastArrival);
    }
}
