package io.neurocache.predict.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.neurocache.predict.forecast.History.HalfLife;
import org.junit.jupiter.api.Test;

class HistoriesTest {
    private final Histories histories = new Histories(2);

    @Test
    void aBurstOfRequestsIsOneVisit() {
        History history = histories.of(1);
        for (int minute = 0; minute < 600; minute++) {
            for (int second = 0; second < 5; second++) {
                history.request(60 * minute + second, second, false);
            }
        }

        assertEquals(1, 60 * history.rate(HalfLife.HOUR, 36_000), .02);
    }

    @Test
    void theLeastRecentlyRequestedObjectIsForgotten() {
        History first = histories.of(1);
        histories.of(2);
        histories.of(1);
        histories.of(3);

        assertSame(first, histories.find(1));
        assertNull(histories.find(2));
    }
}
