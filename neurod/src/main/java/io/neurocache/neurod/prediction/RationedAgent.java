package io.neurocache.neurod.prediction;

import io.neurocache.predict.forecast.Agent;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.forecast.RateAgent;
import java.util.List;

/**
 * Limits the refresh decisions of the models, each of which takes longer than serving a request.
 * The rule {@code rate} makes the others. Confined to the prediction thread.
 */
final class RationedAgent implements Agent {
    /** Enough for all expiries of a small site, and about a five-thousandth of a core. */
    private static final double PER_SECOND = 2;

    private static final double PER_REQUEST = 1.0 / 1_000;
    private static final double MAX_SAVED = 128;

    /** A call of the models takes as long as this many more objects. */
    private static final int CALL = 4;

    private final Agent models;
    private final Agent rule = new RateAgent();
    private double ration = MAX_SAVED;
    private double lastBatch = Double.NEGATIVE_INFINITY;

    RationedAgent(Agent models) {
        this.models = models;
    }

    void served(long requests) {
        ration = Math.min(MAX_SAVED, ration + requests * PER_REQUEST);
    }

    @Override
    public float[] refreshWorth(List<Expiry> batch, double now) {
        ration = Math.min(MAX_SAVED, ration + (now - lastBatch) * PER_SECOND);
        lastBatch = now;
        float[] worth = rule.refreshWorth(batch, now);
        int count = (int) Math.min(ration - CALL, batch.size());
        if (count > 0) {
            ration -= CALL + count;
            System.arraycopy(models.refreshWorth(batch.subList(0, count), now), 0, worth, 0, count);
        }
        return worth;
    }

    @Override
    public float[] keepWorth(List<History> batch, double now, double horizon) {
        return models.keepWorth(batch, now, horizon);
    }

    @Override
    public double chance(History history, double now, double seconds) {
        return models.chance(history, now, seconds);
    }
}
