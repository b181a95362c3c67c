package io.neurocache.predict.forecast;

/** The logarithmic bins of the time between two visits, from 10 seconds to 37 days. */
public final class Gaps {

    public static final int BINS = 64;

    private static final double BINS_PER_LOG = 3.5 / Math.log(2);

    private Gaps() {}

    /** Returns the bin of a gap, plus the share of that bin which the gap covers; below 64. */
    public static double bin(double seconds) {
        double visits = Math.max(1, seconds / History.VISIT_SECONDS);
        return Math.min(BINS - .001, BINS_PER_LOG * Math.log(visits));
    }
}
