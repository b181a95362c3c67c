package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginOptions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final OriginOptions.Health DEFAULTS = OriginOptions.Health.defaults();
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Backoff backoff = new Backoff(DEFAULTS.firstPenalty(), DEFAULTS.maxPenalty());

    /** The clock starts close to overflow, because System.nanoTime can have any value. */
    private long now = Long.MAX_VALUE - 5;

    /** Fails once more, and returns the seconds until the end of the penalty. */
    private long penaltySeconds() {
        backoff.failed(now);
        long left = backoff.leftNanos(now);
        now += left;
        assertEquals(1, backoff.leftNanos(now - 1));
        assertEquals(0, backoff.leftNanos(now));
        return left / SECOND;
    }

    @Test
    void backoffDoublesUpToALimit() {
        assertEquals(0, backoff.leftNanos(now));
        for (int expected : new int[] {1, 2, 4, 8, 16, 30, 30, 30}) {
            assertEquals(expected, penaltySeconds());
        }
    }

    @Test
    void concurrentFailuresCountOnce() {
        for (int i = 0; i < 100; i++) {
            backoff.failed(now);
        }
        assertEquals(1, backoff.failures());
        assertEquals(SECOND, backoff.leftNanos(now));
    }

    @Test
    void responseEndsTheBackoff() {
        assertEquals(1, penaltySeconds());
        assertEquals(2, penaltySeconds());
        backoff.failed(now);
        backoff.succeeded();
        assertEquals(0, backoff.leftNanos(now));
        assertEquals(1, penaltySeconds());
    }

    @Test
    void oneCallerAtATimeRetries() {
        backoff.failed(now);
        assertFalse(backoff.takeRetry(now));
        assertTrue(backoff.takeRetry(now + SECOND));
        assertFalse(backoff.takeRetry(now + SECOND));
        assertTrue(backoff.takeRetry(now + 3 * SECOND));
    }
}
