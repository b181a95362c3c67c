package io.neurocache.predict.warm;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Counts the time that refreshes have taken from one origin during the last day. The time is
 * counted by the hour, and an hour is forgotten only once all of it is a day old, so a limit on the
 * sum holds for every period of 24 hours.
 *
 * <p>A crash must not bring back time that has been spent, but saving after every refresh would be
 * too slow. The warmer therefore saves a <i>deposit</i> for the next refreshes before it starts
 * them. After a crash, the whole deposit counts as spent.
 */
final class DailyAllowance {
    private static final int HOUR_SECONDS = 3_600;

    /** The seconds spent in the current hour and the 24 before it, as a ring. */
    private final double[] hours = new double[25];

    private long currentHour;
    private double deposit;
    private double lastCost;

    /** Returns the seconds that have been spent during the last day. */
    double spent(double now) {
        forgetOldHours(now);
        double sum = 0;
        for (double seconds : hours) {
            sum += seconds;
        }
        return sum;
    }

    void spend(double seconds, double now) {
        forgetOldHours(now);
        hours[Math.floorMod(currentHour, hours.length)] += seconds;
        deposit = Math.max(0, deposit - seconds);
        lastCost = seconds;
    }

    /** Returns the cost of the latest refresh, which is forgotten with the time that was spent. */
    double lastCost(double now) {
        return Math.min(lastCost, spent(now));
    }

    private void forgetOldHours(double now) {
        long hour = (long) (now / HOUR_SECONDS);
        for (long next = Math.max(currentHour, hour - hours.length) + 1; next <= hour; next++) {
            hours[Math.floorMod(next, hours.length)] = 0;
        }
        currentHour = hour;
    }

    /** Returns the next time at which {@link #spent} can fall. */
    double nextRelease() {
        return (currentHour + 1.0) * HOUR_SECONDS;
    }

    double deposit() {
        return deposit;
    }

    void setDeposit(double seconds) {
        deposit = seconds;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(currentHour);
        for (double seconds : hours) {
            out.writeDouble(seconds);
        }
        out.writeDouble(deposit);
        out.writeDouble(lastCost);
    }

    void read(DataInput in, double now) throws IOException {
        currentHour = in.readLong();
        for (int i = 0; i < hours.length; i++) {
            hours[i] = in.readDouble();
        }
        spend(in.readDouble(), now);
        lastCost = in.readDouble();
    }
}
