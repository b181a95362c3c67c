package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.client.OriginOptions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HealthTrackerTest {
    private static final OriginAddress A = new OriginAddress(false, "a.example", 80, "");
    private static final OriginAddress B = new OriginAddress(false, "b.example", 80, "");
    private static final OriginAddress C = new OriginAddress(false, "c.example", 80, "");
    private static final OriginOptions.Health DEFAULTS = OriginOptions.Health.defaults();
    private static final List<OriginAddress> ALL = List.of(A, B, C);

    /** Starts just before the overflow of the clock, which must not matter. */
    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);

    private final HealthTracker<OriginAddress> tracker =
            new HealthTracker<>(DEFAULTS.firstPenalty(), DEFAULTS.maxPenalty(), clock::get);

    private void pass(long millis) {
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Returns whether an address is tried after one that has never failed. */
    private boolean isAvoided(OriginAddress address) {
        OriginAddress healthy = new OriginAddress(false, "healthy.example", 80, "");
        return tracker.order(List.of(address, healthy)).getFirst().equals(healthy);
    }

    /** Returns how many seconds A is avoided after another failure. */
    private int penaltySeconds() {
        tracker.failed(A);
        int seconds = 0;
        while (isAvoided(A)) {
            pass(1000);
            seconds++;
        }
        return seconds;
    }

    @Test
    void triesAddressesInOrder() {
        assertEquals(ALL, tracker.order(ALL));
    }

    @Test
    void triesAFailedAddressLastForASecond() {
        tracker.failed(A);
        assertEquals(List.of(B, C, A), tracker.order(ALL));
        pass(999);
        assertEquals(List.of(B, C, A), tracker.order(ALL));
        pass(1);
        assertEquals(ALL, tracker.order(ALL));
    }

    @Test
    void eachFurtherFailureDoublesThePenaltyUpToALimit() {
        for (int expected : new int[] {1, 2, 4, 8, 16, 30, 30, 30}) {
            assertEquals(expected, penaltySeconds());
        }
    }

    @Test
    void concurrentFailuresCountOnce() {
        for (int i = 0; i < 100; i++) {
            tracker.failed(A);
        }
        pass(1000);
        assertFalse(isAvoided(A));
    }

    @Test
    void aResponseEndsThePenalty() {
        assertEquals(1, penaltySeconds());
        assertEquals(2, penaltySeconds());
        tracker.failed(A);
        tracker.succeeded(A);
        assertFalse(isAvoided(A));
        assertEquals(1, penaltySeconds());
    }

    @Test
    void ordersFailedAddressesByTheEndOfTheirPenalty() {
        tracker.failed(B);
        pass(500);
        tracker.failed(A);
        assertEquals(List.of(C, B, A), tracker.order(ALL));
    }

    @Test
    void aFailedHealthCheckOutweighsAResponse() {
        tracker.probeFailed(A);
        tracker.failed(B);
        tracker.succeeded(A);
        assertEquals(List.of(C, B, A), tracker.order(ALL));
        assertTrue(isAvoided(A));
        tracker.probeSucceeded(A);
        assertFalse(isAvoided(A));
    }

    @Test
    void removedAddressesHaveNoPenalty() {
        tracker.probeFailed(A);
        tracker.remove(A);
        assertEquals(ALL, tracker.order(ALL));
    }

    @Test
    void aGroupFailsWhileNoneOfItsAddressesResponds() {
        tracker.failed(A);
        assertFalse(tracker.areFailing(List.of(A, B)));
        tracker.failed(B);
        pass(40_000);
        assertTrue(tracker.areFailing(List.of(A, B)));
        tracker.succeeded(B);
        assertFalse(tracker.areFailing(List.of(A, B)));
    }

    @Test
    void oldFailuresAreIgnored() {
        tracker.failed(A);
        pass(HealthTracker.OUTAGE.toMillis() + 1001);
        assertFalse(tracker.areFailing(List.of(A)));
    }

    @Test
    void oneCallerAtATimeRetries() {
        tracker.failed(A);
        assertFalse(tracker.takeRetry(List.of(A)));
        pass(1000);
        assertTrue(tracker.takeRetry(List.of(A)));
        assertFalse(tracker.takeRetry(List.of(A)));
        pass(2000);
        assertTrue(tracker.takeRetry(List.of(A)));
    }
}
