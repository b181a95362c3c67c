package io.neurocache.neuroctl.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EventsCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"2026-03-29T14:00+02:00", "2026-10-25T14:00+01:00"})
    void aPeriodEndsAtTheGivenTimeOnTheDayTheClocksChange(String time) throws Exception {
        ZonedDateTime now = ZonedDateTime.parse(time + "[Europe/Berlin]");

        assertThat(EventsCommand.end("14:30", now.toInstant().toEpochMilli(), now))
                .isEqualTo(now.plusMinutes(30).toInstant());
    }
}
