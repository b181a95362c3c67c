package io.neurocache.predict.forecast;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Records the recent visits to one object, whether or not the object is cached. A visit starts with
 * a request and includes all further requests during the next {@link #VISIT_SECONDS}. Running
 * nodes, replays and the trainer all derive their model inputs from this class. An instance uses
 * 120 to 240 bytes.
 *
 * <p>Each history has a virtual clock, which runs faster than real time if the object's freshness
 * lifetime is under a minute. To the models, an object that expires every second then looks like an
 * object that expires every minute on a site with one sixtieth of the traffic. Method parameters
 * are always in real seconds.
 *
 * <p>An instance is confined to the thread that owns its {@link Histories}.
 */
public final class History {
    /** The duration of a visit, in seconds on the virtual clock. */
    public static final double VISIT_SECONDS = 10;

    /**
     * The shortest freshness lifetime that the models should see. The virtual clock is sped up for
     * objects that expire sooner.
     */
    public static final double MIN_LIFETIME_SECONDS = 60;

    /** The maximum number of recent visits that a history retains. */
    public static final int MAX_VISITS = 16;

    private static final int MAX_SPEED = 64;
    private static final HalfLife[] HALF_LIVES = HalfLife.values();

    /** The half-lives of the exponentially decaying visit counters. */
    public enum HalfLife {
        /** Captures short bursts of traffic. */
        FIVE_MINUTES(300, Fact.RATE_FIVE_MINUTES),
        /** Captures recent trends. */
        HOUR(3_600, Fact.RATE_HOUR),
        /** The half-life that works best on its own for refresh decisions. */
        EIGHT_HOURS(8 * 3_600, Fact.RATE_EIGHT_HOURS),
        /** The half-life that works best on its own for eviction decisions. */
        THREE_DAYS(3 * 86_400, Fact.RATE_THREE_DAYS),
        /** Captures the rate of rarely requested objects. */
        MONTH(30 * 86_400, Fact.RATE_MONTH);

        /**
         * Extra time that is added to the observation period, so that the first few visits after
         * startup are not mistaken for a high rate.
         */
        private static final double WARM_UP_SECONDS = 600;

        private final double meanLife;
        private final Fact fact;

        HalfLife(double seconds, Fact fact) {
            this.meanLife = seconds / Math.log(2);
            this.fact = fact;
        }

        /** Returns the fraction of a count that remains after the given number of seconds. */
        double decay(double seconds) {
            return Math.exp(-seconds / meanLife);
        }

        /**
         * Returns the effective length of the averaging window after observing for the given number
         * of seconds. Dividing a decayed count by this length gives a rate.
         */
        double window(double seconds) {
            return meanLife * (1 - decay(seconds + WARM_UP_SECONDS));
        }
    }

    private final Histories table;
    private final float[] counts = new float[HALF_LIVES.length];

    /**
     * A ring buffer of packed visits. It starts small and grows on demand, because most objects
     * have few visits.
     */
    private long[] visits = new long[1];

    private long visitCount;
    private double lastVisit = Double.NEGATIVE_INFINITY;
    private int lastClient;
    private int speed = 1;

    History(Histories table) {
        this.table = table;
    }

    /**
     * Writes the visits, but nothing that identifies a client.
     *
     * @throws IOException if the output fails
     */
    public void write(DataOutput out) throws IOException {
        out.writeLong(visitCount);
        out.writeDouble(lastVisit);
        out.writeByte(speed);
        for (float count : counts) {
            out.writeFloat(count);
        }
        for (int i = 0; i < Math.min(visitCount, MAX_VISITS); i++) {
            out.writeLong(visits[i]);
        }
    }

    /**
     * Replaces the visits with those that {@link #write} has written.
     *
     * @throws IOException if the input is incomplete
     */
    public void read(DataInput in) throws IOException {
        visitCount = in.readLong();
        lastVisit = in.readDouble();
        speed = in.readByte();
        for (int i = 0; i < counts.length; i++) {
            counts[i] = in.readFloat();
        }
        visits = new long[MAX_VISITS];
        for (int i = 0; i < Math.min(visitCount, MAX_VISITS); i++) {
            visits[i] = in.readLong();
        }
    }

    /**
     * Records a request, which starts a new visit unless the previous visit is still in progress.
     *
     * @param now the current time in seconds
     * @param client a hash that identifies the client
     */
    public void request(double now, long client, boolean isCrawler) {
        double clientIdle = table.request(now, client);
        double gap = (now - lastVisit) * speed;
        if (gap < VISIT_SECONDS) {
            return;
        }
        boolean isFirst = visitCount == 0;
        double tableAge = table.age(now) * speed;
        long visit =
                Fact.GAP.pack(Gaps.bin(isFirst ? tableAge : gap))
                        | Fact.NUMBER.pack(Math.log1p((double) visitCount))
                        | Fact.FIRST.pack(isFirst ? 1 : 0)
                        | Fact.LOAD.pack(table.load(now))
                        | Fact.CLIENT_IDLE.pack(Math.log1p(clientIdle * speed))
                        | Fact.SAME_CLIENT.pack(
                                !isFirst && Long.hashCode(client) == lastClient ? 1 : 0)
                        | Fact.CRAWLER.pack(isCrawler ? 1 : 0);
        for (int i = 0; i < counts.length; i++) {
            HalfLife halfLife = HALF_LIVES[i];
            counts[i] = (float) (counts[i] * halfLife.decay(gap) + 1);
            visit |= halfLife.fact.pack(Math.log(counts[i] / halfLife.window(tableAge)));
        }
        if (visitCount == visits.length && visits.length < MAX_VISITS) {
            visits = Arrays.copyOf(visits, 2 * visits.length);
        }
        visits[(int) (visitCount++ % MAX_VISITS)] = visit;
        lastVisit = now;
        lastClient = Long.hashCode(client);
    }

    /**
     * Adjusts the speed of the virtual clock to the object's freshness lifetime. The estimated
     * visit rates are preserved.
     *
     * @param seconds the freshness lifetime, which must be positive
     */
    public void setLifetime(double seconds) {
        // Restrict the speed to powers of two so that small variations in the lifetime rarely
        // change it.
        int next = 1;
        while (next < MAX_SPEED && next * seconds < MIN_LIFETIME_SECONDS) {
            next *= 2;
        }
        if (next != speed) {
            double age = table.age(lastVisit);
            for (int i = 0; i < counts.length; i++) {
                double before = HALF_LIVES[i].window(age * speed) / speed;
                counts[i] *= (float) (HALF_LIVES[i].window(age * next) / next / before);
            }
            speed = next;
        }
    }

    /** Returns the object's visit rate per second, averaged with the given half-life. */
    @SuppressWarnings("EnumOrdinal") // An EnumMap would double the size of a history.
    public double rate(HalfLife halfLife, double now) {
        double count = counts[halfLife.ordinal()] * halfLife.decay(idle(now) * speed);
        return count * speed / halfLife.window(table.age(now) * speed);
    }

    /** Returns the number of seconds since the most recent visit began. */
    public double idle(double now) {
        return Math.max(0, now - lastVisit);
    }

    /**
     * Returns how many times faster than real time the virtual clock runs. The result is at least
     * 1.
     */
    public int speed() {
        return speed;
    }

    public long visitCount() {
        return visitCount;
    }

    /**
     * Returns the packed {@linkplain Fact features} of a recent visit.
     *
     * @param back how many visits to go back, where 0 is the most recent. It must be less than both
     *     {@link #MAX_VISITS} and {@link #visitCount}.
     */
    public long visit(int back) {
        return visits[(int) ((visitCount - 1 - back) % MAX_VISITS)];
    }
}
