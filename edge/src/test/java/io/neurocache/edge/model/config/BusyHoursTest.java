package io.neurocache.edge.model.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.LocalTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BusyHoursTest {
    @ParameterizedTest
    @CsvSource({
        "03:00-05:00, 00:59, false",
        "03:00-05:00, 01:00, true",
        "03:00-05:00, 04:59, true",
        "03:00-05:00, 05:00, false",
        "23:00-01:30, 20:29, false",
        "23:00-01:30, 20:30, true",
        "23:00-01:30, 01:29, true",
        "23:00-01:30, 01:30, false",
        "00:00-23:59, 23:59, true",
    })
    void areNearFromAsLongBeforeAsTheyLast(String hours, LocalTime now, boolean isNear) {
        assertEquals(isNear, BusyHours.parse(hours).areNear(now));
    }

    @Test
    void isWrittenAsItIsParsed() {
        assertEquals("23:00-01:30", BusyHours.parse("23:00-01:30").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1-5", "01:00", "01:00-24:00", "01:60-02:00", "01:00-01:00"})
    void rejectsOtherForms(String text) {
        assertThrows(IllegalArgumentException.class, () -> BusyHours.parse(text));
    }
}
