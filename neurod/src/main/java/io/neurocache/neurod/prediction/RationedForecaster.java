package io.neurocache.neurod.prediction;

import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.RateForecaster;
import java.util.List;

/**
 * Rate-limits the use of the neural models for deciding which objects to refresh, because each such
 * decision takes longer than serving a request. Decisions beyond the limit are made by the
 * inexpensive {@link RateForecaster}. This class is confined to the prediction thread.
 */
final class RationedForecaster implements Forecaster {
    /**
     * The base number of decisions per second that the models may make. This rate is enough for all
     * expiring objects of most sites and uses at most about 0.5% of one core.
     */
    private static final double PER_SECOND = 50;

    private static final double PER_REQUEST = 1.0 / 1_000;
    private static final double MAX_SAVED = 128;

    /** The fixed overhead of calling the models, expressed as an equivalent number of decisions. */
    private static final int CALL_OVERHEAD = 4;

    private final Forecaster models;
    private final Forecaster rule = new RateForecaster();
    private double ration = MAX_SAVED;
    private double lastBatch = Double.NEGATIVE_INFINITY;

    RationedForecaster(Forecaster models) {
        this.models = models;
    }

    void served(long requests) {
        ration = Math.min(MAX_SAVED, ration + requests * PER_REQUEST);
    }

    @Override
    public float[] chances(List<Expiry> batch, double now) {
        ration = Math.min(MAX_SAVED, ration + (now - lastBatch) * PER_SECOND);
        lastBatch = now;
        float[] chances = rule.chances(batch, now);
        int count = (int) Math.min(ration - CALL_OVERHEAD, batch.size());
        if (count > 0) {
            ration -= CALL_OVERHEAD + count;
            System.arraycopy(models.chances(batch.subList(0, count), now), 0, chances, 0, count);
        }
        return chances;
    }
}
