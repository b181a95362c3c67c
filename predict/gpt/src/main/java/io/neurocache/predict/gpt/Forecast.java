package io.neurocache.predict.gpt;

import io.neurocache.predict.forecast.Gaps;

/**
 * A probability distribution for the time of an object's next visit, expressed as one hazard value
 * for each time bin in {@link Gaps}. A forecast remains valid until that visit occurs, because
 * elapsed time merely rules out the earliest bins.
 *
 * <p>All times are in seconds on the clock of the object's visit history, and {@code idle} always
 * means the time since the last visit. Instances are immutable.
 */
public final class Forecast {
    /**
     * The upper limit for the logarithm of a hazard. At this value, a visit within the bin is
     * already practically certain.
     */
    public static final float MAX_LOG_HAZARD = 3;

    private static final double MIN_VISITS = 1e-7;

    /** The cumulative hazard at the start of each bin. */
    private final float[] cumulative = new float[Gaps.BINS + 1];

    /** Creates a forecast from a row of GPT-2's output. */
    Forecast(float[] logHazards, int row) {
        for (int bin = 0; bin < Gaps.BINS; bin++) {
            float logHazard = Math.min(MAX_LOG_HAZARD, logHazards[row * Gaps.BINS + bin]);
            cumulative[bin + 1] = cumulative[bin] + (float) Math.exp(logHazard);
        }
    }

    /**
     * Returns the expected number of visits in the given period, assuming a Poisson process with
     * the same probability of at least one visit. The result is always positive.
     */
    double visits(double idle, double seconds) {
        return Math.max(MIN_VISITS, hazard(idle + seconds) - hazard(idle));
    }

    private double hazard(double idle) {
        double position = Gaps.bin(idle);
        int bin = (int) position;
        return cumulative[bin] + (position - bin) * (cumulative[bin + 1] - cumulative[bin]);
    }
}
