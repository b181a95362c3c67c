package io.neurocache.predict.gpt;

import io.neurocache.predict.forecast.Gaps;

/**
 * When an object's next visit will come, as a hazard for each bin of the gap. It stays valid until
 * that visit: the time without one only rules out the first bins. Times are seconds on the
 * history's clock, and {@code idle} is the time since the last visit. Immutable.
 */
public final class Forecast {
    /** The highest logarithm of a hazard. Beyond it, a visit in that bin is certain anyway. */
    public static final float MAX_LOG_HAZARD = 3;

    private static final double MIN_VISITS = 1e-7;
    private static final double MAX_HOLD_SECONDS = 3e6;

    /** By bin, the sum of the hazards of the bins before it. */
    private final float[] cumulative = new float[Gaps.BINS + 1];

    /** Creates a forecast from a row of GPT-2's output. */
    Forecast(float[] logHazards, int row) {
        for (int bin = 0; bin < Gaps.BINS; bin++) {
            float logHazard = Math.min(MAX_LOG_HAZARD, logHazards[row * Gaps.BINS + bin]);
            cumulative[bin + 1] = cumulative[bin] + (float) Math.exp(logHazard);
        }
    }

    /** Returns the probability of a visit within some seconds, above 0. */
    double chance(double idle, double seconds) {
        return -Math.expm1(-visits(idle, seconds));
    }

    /** Returns the mean number of random visits that would give the same chance, above 0. */
    double visits(double idle, double seconds) {
        return Math.max(MIN_VISITS, hazard(idle + seconds) - hazard(idle));
    }

    /**
     * Returns the hits per second in the cache, if the object is kept for the best time of at least
     * the horizon. That is its Gittins index.
     */
    double hitRate(double idle, double horizon) {
        double start = hazard(idle);
        double best = MIN_VISITS / MAX_HOLD_SECONDS;
        double heldSeconds = 0;
        double waiting = 1;
        double end = idle;
        double step = Math.max(horizon, idle / 2);
        do {
            end += step;
            double stillWaiting = Math.exp(start - hazard(end));
            heldSeconds += step * (waiting + stillWaiting) / 2;
            waiting = stillWaiting;
            best = Math.max(best, (1 - waiting) / heldSeconds);
            step *= 4;
        } while (step < MAX_HOLD_SECONDS && waiting > .05);
        return best;
    }

    private double hazard(double idle) {
        double position = Gaps.bin(idle);
        int bin = (int) position;
        return cumulative[bin] + (position - bin) * (cumulative[bin + 1] - cumulative[bin]);
    }
}
