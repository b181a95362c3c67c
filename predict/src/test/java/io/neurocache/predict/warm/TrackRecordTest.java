package io.neurocache.predict.warm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.warm.TrackRecord.Group;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrackRecordTest {
    @Test
    void prefetchingStartsAfterFourCorrectForecasts() {
        TrackRecord record = new TrackRecord(Group.LIKELY);
        for (int time = 0; time < 4; time++) {
            assertFalse(record.isGood(time));
            record.enter(time, 1).needed(time);
        }
        assertTrue(record.isGood(4));
    }

    @ParameterizedTest
    @CsvSource({"LIKELY, 3, true", "LIKELY, 5, false", "PURGE, 3, true", "PURGE, 5, false"})
    void oneCorrectForecastInThreeIsEnoughButOneInFiveIsNot(
            Group group, int oneIn, boolean isGood) {
        TrackRecord record = new TrackRecord(group);
        for (int time = 0; time < 100; time++) {
            TrackRecord.Entry forecast = record.enter(time, 1);
            if (time % oneIn == 0) {
                forecast.needed(time);
            }
        }
        assertEquals(isGood, record.isGood(100));
    }
}
