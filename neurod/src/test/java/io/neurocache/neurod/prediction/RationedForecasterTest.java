package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RationedForecasterTest {
    /** A forecaster that predicts no visits at all, which distinguishes it from the rule. */
    private static final class Models implements Forecaster {
        @Override
        public float[] chances(List<Expiry> batch, double now) {
            return new float[batch.size()];
        }
    }

    private final RationedForecaster forecaster = new RationedForecaster(new Models());

    private long decisionsOfModels(double now) {
        History history = new Histories(1).of(1);
        history.request(now, 1, false);
        float[] chances =
                forecaster.chances(
                        Collections.nCopies(500, new Forecaster.Expiry(history, 60)), now);
        return IntStream.range(0, 500).filter(i -> chances[i] == 0).count();
    }

    @Test
    void fallsBackToTheRuleOverQuota() {
        assertEquals(128 - 4, decisionsOfModels(0));
        assertEquals(0, decisionsOfModels(0));
        forecaster.served(2_000);
        assertEquals(50 + 2 - 4, decisionsOfModels(1));
    }
}
