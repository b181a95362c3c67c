package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.forecast.Agent;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RationedAgentTest {
    /** An agent that predicts no visits at all, which distinguishes it from the rule. */
    private static final class Models implements Agent {
        @Override
        public float[] expectedVisitsIfRefreshed(List<Expiry> batch, double now) {
            return new float[batch.size()];
        }

        @Override
        public float[] expectedVisitsIfKept(List<History> batch, double now, double horizon) {
            return new float[batch.size()];
        }

        @Override
        public double chance(History history, double now, double seconds) {
            return 0;
        }
    }

    private final RationedAgent agent = new RationedAgent(new Models());

    private long decisionsOfModels(double now) {
        History history = new Histories(1).of(1);
        history.request(now, 1, false);
        float[] worth =
                agent.expectedVisitsIfRefreshed(
                        Collections.nCopies(500, new Agent.Expiry(history, 60)), now);
        return IntStream.range(0, 500).filter(i -> worth[i] == 0).count();
    }

    @Test
    void fallsBackToTheRuleOverQuota() {
        assertEquals(128 - 4, decisionsOfModels(0));
        assertEquals(0, decisionsOfModels(0));
        agent.served(2_000);
        assertEquals(20 + 2 - 4, decisionsOfModels(10));
    }
}
