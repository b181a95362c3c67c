package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class FrequencyLimitTest {
    private static final long SECOND = 1_000_000_000;

    private int excesses;
    private final FrequencyLimit limit = new FrequencyLimit(0, () -> excesses++);

    /** Returns the most events that a limit can have allowed since a time of the system clock. */
    static long allowedSince(long startNanos) {
        return FrequencyLimit.BURST
                + (System.nanoTime() - startNanos) * FrequencyLimit.PER_SECOND / SECOND;
    }

    @Test
    void aBurstIsLimitedHoweverLongTheConnectionWasQuiet() {
        for (int i = 0; i < FrequencyLimit.BURST; i++) {
            limit.count(3_600 * SECOND);
        }
        assertEquals(0, excesses);
        limit.count(3_600 * SECOND);
        limit.count(3_600 * SECOND);
        assertEquals(1, excesses);
    }

    @Test
    void aSteadyRateIsAllowedForever() {
        for (long i = 0; i < 100_000; i++) {
            limit.count(i * SECOND / FrequencyLimit.PER_SECOND);
        }
        assertEquals(0, excesses);
    }

    @Test
    void tenCompleteRequestsMakeUpForOneEvent() {
        for (int i = 0; i < 100_000; i++) {
            limit.credit();
            if (i % 10 == 0) {
                limit.count(0);
            }
        }
        assertEquals(0, excesses);
    }
}
