package io.neurocache.predict.forecast;

import io.neurocache.predict.forecast.History.HalfLife;
import java.util.List;

/**
 * The {@code rate} heuristic, which assumes that each object will continue to be visited at its
 * recent rate. It serves as the baseline for the neural model and as the fallback if that fails.
 * This class is stateless and thread-safe.
 */
public final class RateForecaster implements Forecaster {
    /** Beyond this lifetime, even an object that is visited once a week may be worth a refresh. */
    private static final double LONG_LIFETIME_SECONDS = 4 * 3_600;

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
        HalfLife memory =
                expiry.lifetime() > LONG_LIFETIME_SECONDS ? HalfLife.MONTH : HalfLife.EIGHT_HOURS;
        return expiry.history().rate(memory, now) * expiry.lifetime();
    }
}
