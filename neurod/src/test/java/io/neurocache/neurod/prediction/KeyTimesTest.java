package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTimesTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(longs = {0, -SECOND, 1L << 55, Long.MAX_VALUE - SECOND})
    void comparesTimesOnAnyClock(long now) {
        KeyTimes times = new KeyTimes();
        assertFalse(times.isAhead("a", now));
        times.put("a", now, 2 * SECOND);
        times.put("never", now, Long.MAX_VALUE);
        assertTrue(times.isAhead("a", now + SECOND));
        assertFalse(times.isAhead("a", now + 2 * SECOND));
        assertTrue(times.isAhead("never", now + 86_400 * SECOND));
        assertFalse(times.isAhead("b", now));
    }
}
