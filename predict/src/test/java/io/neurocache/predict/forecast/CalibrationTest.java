package io.neurocache.predict.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CalibrationTest {
    private final History history = new Histories().create();
    private float chance = .5f;
    private final Calibration calibration = new Calibration((_, _) -> new float[] {chance});

    private void forecast(String key, double now, double lifetime) {
        assertThat(calibration.chances(List.of(new Forecaster.Expiry(history, lifetime, key)), now))
                .containsExactly(chance);
    }

    private Calibration.Bin middleAt(double now) {
        calibration.advance(now);
        return calibration.bins().get(2);
    }

    @Test
    void aVisitedObjectIsNotCountedSoonerThanAnUnvisitedOne() {
        forecast("visited", 0, 10);
        forecast("unvisited", 0, 10);
        calibration.requested("visited", 1);
        calibration.requested("visited", 2);
        assertEquals(0, middleAt(9).forecasts());
        assertEquals(new Calibration.Bin("40-60", 2, 1, 1), middleAt(10));
    }

    @Test
    void requestsOutsideThePeriodDoNotCount() {
        forecast("a", 5, 10);
        calibration.requested("a", 4);
        calibration.requested("a", 16);
        assertEquals(new Calibration.Bin("40-60", 1, .5, 0), middleAt(20));
    }

    @Test
    void aForecastThatAnOperatorAsksForIsNotChecked() {
        assertEquals(.5, calibration.chance(history, 0, 10));
        assertEquals(0, middleAt(20).forecasts());
    }

    @Test
    void longLifetimesDoNotCrowdOutShortOnes() {
        for (int i = 0; i < 2 * Calibration.MAX_OPEN; i++) {
            forecast("long" + i, 0, 86_400);
        }
        forecast("short", 0, 10);
        assertEquals(1, middleAt(10).forecasts());
        assertEquals(Calibration.MAX_OPEN, middleAt(86_400).forecasts());
    }

    @Test
    void trueChancesLookTrueEvenIfOnlySomeAreChecked() {
        var random = new SplittableRandom(1);
        for (int now = 0; now < 30_000; now++) {
            chance = random.nextInt(101) / 100f;
            forecast("k" + now, now, random.nextInt(1, 20_000));
            if (random.nextFloat() < chance) {
                calibration.requested("k" + now, now);
            }
            calibration.advance(now);
        }
        for (Calibration.Bin bin : calibration.bins()) {
            assertThat(bin.forecasts()).isGreaterThan(1_000);
            assertEquals(
                    bin.expected(), (double) bin.visited(), .03 * bin.forecasts(), bin.range());
        }
    }
}
