package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTimesTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(longs = {0, -SECOND, 1L << 55, Long.MAX_VALUE - SECOND})
    void comparesTimesOnAnyClock(long now) {
        KeyTimes times = new KeyTimes();
        assertEquals(0, times.compare("a", now));
        times.put("a", now, 2 * SECOND);
        times.put("never", now, Long.MAX_VALUE);
        assertEquals(1, times.compare("a", now + SECOND));
        assertEquals(-1, times.compare("a", now + 2 * SECOND));
        assertEquals(1, times.compare("never", now + 86_400 * SECOND));
        assertEquals(0, times.compare("b", now));
    }
}
