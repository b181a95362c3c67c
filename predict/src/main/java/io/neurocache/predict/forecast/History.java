package io.neurocache.predict.forecast;

/**
 * The recent visits to one object, cached or not. Requests within {@link #VISIT_SECONDS} are one
 * visit. Confined to the thread that owns its {@link Histories}.
 */
public final class History {
    /** How long a visit lasts. */
    public static final double VISIT_SECONDS = 10;

    /** A table that has just started must not take its first visits for a high rate. */
    private static final double WARM_UP_SECONDS = 600;

    private static final HalfLife[] HALF_LIVES = HalfLife.values();

    /** The half-lives with which visits are counted. */
    public enum HalfLife {
        /** For bursts. */
        FIVE_MINUTES(0, 300),
        /** For trends. */
        HOUR(1, 3_600),
        /** The best single one for refreshing. */
        EIGHT_HOURS(2, 8 * 3_600),
        /** The best single one for eviction. */
        THREE_DAYS(3, 3 * 86_400),
        /** For rare objects. */
        MONTH(4, 30 * 86_400);

        private final int index;
        private final double seconds;

        HalfLife(int index, double seconds) {
            this.index = index;
            this.seconds = seconds;
        }
    }

    private final Histories table;
    private final float[] counts = new float[HALF_LIVES.length];
    private double lastVisit = Double.NEGATIVE_INFINITY;

    History(Histories table) {
        this.table = table;
    }

    /**
     * Records a request. Allocates nothing.
     *
     * @param client a hash that identifies the client
     */
    public void request(double now, long client, boolean isCrawler) {
        table.request(now);
        double gap = now - lastVisit;
        if (gap >= VISIT_SECONDS) {
            lastVisit = now;
            for (HalfLife halfLife : HALF_LIVES) {
                int i = halfLife.index;
                counts[i] = (float) (counts[i] * decay(halfLife, gap) + 1);
            }
        }
    }

    /** Returns the recent visits per second. */
    public double rate(HalfLife halfLife, double now) {
        double observed = 1 - decay(halfLife, table.age(now) + WARM_UP_SECONDS);
        return counts[halfLife.index]
                * decay(halfLife, now - lastVisit)
                * Math.log(2)
                / (halfLife.seconds * observed);
    }

    private static double decay(HalfLife halfLife, double seconds) {
        return Math.pow(.5, seconds / halfLife.seconds);
    }
}
