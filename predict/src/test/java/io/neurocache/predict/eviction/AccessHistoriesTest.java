package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.agent.Observation;
import org.junit.jupiter.api.Test;

class AccessHistoriesTest {
    private static final float EVICTION_AGE = 128;
    private final AccessHistories histories = new AccessHistories();

    private float[] observe(int node, int now) {
        float[] observation = new float[Observation.LENGTH];
        histories.observe(node, now, EVICTION_AGE, 25_000, 25_000, observation);
        return observation;
    }

    @Test
    void gapsCountsAndTimesAreRecorded() {
        histories.begin(5, 1_000);
        histories.request(5, 1_000, EVICTION_AGE);
        assertEquals(1, observe(5, 1_000)[Observation.ONCE]);
        assertEquals(0, observe(5, 1_000)[Observation.LAST_GAP], "no gap yet");

        histories.request(5, 1_007, EVICTION_AGE);
        assertEquals(-1, observe(5, 1_071)[Observation.LAST_GAP], 0.05);
        assertEquals(.5, observe(5, 1_071)[Observation.AGE]);
        assertEquals(1, observe(5, 1_071)[Observation.TWICE]);

        for (int i = 0; i < 200; i++) {
            histories.request(5, 1_100 + i, EVICTION_AGE);
        }
        assertEquals(7 / 3.0, observe(5, 1_300)[Observation.COUNT], 0.01, "capped at 127");
        assertEquals(-1.5, observe(5, 1_300)[Observation.EARLIER_GAPS], 0.05);
    }

    @Test
    void theStartingRuleIsTheDecayedCountTimesTheCostPerByte() {
        histories.begin(0, 0);
        for (int now = 1; now <= 32; now++) {
            histories.request(0, now, EVICTION_AGE);
        }
        assertEquals(2, observe(0, 32)[Observation.COST], 0.01);
        assertEquals(6, observe(0, 32)[Observation.RULE], 0.1);
        assertEquals(4, observe(0, 32 + 32 * 128)[Observation.RULE], 0.1);

        histories.request(0, 32_000_000, EVICTION_AGE);
        assertEquals(1, observe(0, 32_000_000)[Observation.RULE], 0.01);
    }

    @Test
    void timesMayWrapWithoutAffectingOtherNodes() {
        histories.begin(1, Integer.MAX_VALUE);
        histories.begin(2, 7);
        histories.request(1, Integer.MAX_VALUE, EVICTION_AGE);
        histories.request(1, Integer.MIN_VALUE + 6, EVICTION_AGE);
        assertEquals(3, histories.age(1, Integer.MIN_VALUE + 9));
        assertEquals(-1, observe(1, Integer.MIN_VALUE + 9)[Observation.LAST_GAP], 0.05);
        assertEquals(0, histories.age(2, 7));

        histories.begin(1, 8);
        histories.request(1, 8, EVICTION_AGE);
        assertEquals(1, observe(1, 8)[Observation.ONCE]);
    }
}
