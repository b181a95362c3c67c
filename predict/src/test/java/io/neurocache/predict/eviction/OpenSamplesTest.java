package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests what the model learns from samples, by checking the values that it returns afterwards. */
class OpenSamplesTest {
    private static final float EVICTION_AGE = 100;
    private static final long HASH = 0x1_0000_0003L;

    /** A hash in the same chain. */
    private static final long OTHER_HASH = 0x2_0000_0003L;

    private static final float UNTRAINED = new SurvivalModel().value(0, 0, false);
    private static final float UNTRAINED_BOTH = new SurvivalModel().value(0, 0, true);

    private final SurvivalModel model = new SurvivalModel();
    private final OpenSamples samples = new OpenSamples(model, 8);

    OpenSamplesTest() {
        samples.add(HASH, 0, 0, 0, EVICTION_AGE);
    }

    @Test
    void aRequestWithinTheFirstIntervalRaisesTheValue() {
        samples.requested(HASH, 50);
        assertThat(model.value(0, 0, false)).isNotNaN().isGreaterThan(UNTRAINED);
    }

    @Test
    void aRequestWithinTheSecondIntervalTrainsBothHeads() {
        samples.requested(HASH, 51);
        assertTrue(model.value(0, 0, false) < UNTRAINED, "not within the first");
        SurvivalModel onlyFirst = new SurvivalModel();
        onlyFirst.train(0, 0, 0, false);
        onlyFirst.train(1, 0, 0, true);
        assertEquals(onlyFirst.value(0, 0, true), model.value(0, 0, true));
    }

    @Test
    void theFirstIntervalTrainsWithoutWaitingForTheSecond() {
        samples.expire(51);
        assertThat(model.value(0, 0, false)).isLessThan(UNTRAINED);
    }

    @Test
    void nothingIsLearnedAfterBothIntervals() {
        samples.expire(201);
        float value = model.value(0, 0, true);
        assertThat(value).isLessThan(UNTRAINED_BOTH);
        samples.requested(HASH, 201);
        samples.expire(1_000);
        assertEquals(value, model.value(0, 0, true));
    }

    @Test
    void eachSampleIsLearnedOnce() {
        samples.add(HASH, 0, 0, 10, EVICTION_AGE);
        samples.requested(HASH, 20);
        float value = model.value(0, 0, false);
        samples.requested(HASH, 30);
        samples.expire(1_000);
        assertEquals(value, model.value(0, 0, false));
    }

    @Test
    void requestsForOtherObjectsDoNotCloseASample() {
        samples.add(OTHER_HASH, 0, 0, 10, EVICTION_AGE);
        samples.add(HASH, 0, 0, 10, EVICTION_AGE);
        samples.requested(0x3_0000_0003L, 20);
        assertEquals(UNTRAINED, model.value(0, 0, false));
        samples.requested(OTHER_HASH, 20);
        float one = model.value(0, 0, false);
        samples.requested(OTHER_HASH, 20);
        assertEquals(one, model.value(0, 0, false));
        samples.requested(HASH, 20);
        SurvivalModel three = new SurvivalModel();
        for (int i = 0; i < 3; i++) {
            three.train(0, 0, 0, true);
        }
        assertEquals(three.value(0, 0, false), model.value(0, 0, false));
    }

    @Test
    void aFullRingIgnoresNewSamples() {
        for (int i = 0; i < 20; i++) {
            samples.add(HASH, 0, 0, 0, EVICTION_AGE);
        }
        samples.requested(HASH, 1);
        SurvivalModel eight = new SurvivalModel();
        for (int i = 0; i < 8; i++) {
            eight.train(0, 0, 0, true);
        }
        assertEquals(eight.value(0, 0, false), model.value(0, 0, false));
    }
}
