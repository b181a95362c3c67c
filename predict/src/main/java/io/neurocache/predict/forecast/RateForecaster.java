package io.neurocache.predict.forecast;

import io.neurocache.predict.forecast.History.HalfLife;
import java.util.List;

/**
 * The {@code rate} heuristic, which assumes that each object will continue to be visited at its
 * recent rate. It serves as the baseline for the neural model and as the fallback if that fails.
 * This class is stateless and thread-safe.
 */
public final class RateForecaster implements Forecaster {
    @Override
    public float[] chances(List<Expiry> batch, double now) {
        float[] chances = new float[batch.size()];
        for (int i = 0; i < chances.length; i++) {
            chances[i] = (float) -Math.expm1(-visits(batch.get(i), now));
        }
        return chances;
    }

    /** Returns the number of visits that the recent rate would bring during the next lifetime. */
    public static double visits(Expiry expiry, double now) {
        return expiry.history().rate(HalfLife.EIGHT_HOURS, now) * expiry.lifetime();
    }
}
