package io.neurocache.neurod.monitoring.events;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits events to a number per second. Each event that passes also represents the ones dropped
 * before it. A call costs a clock read and an addition.
 */
final class EventSampler {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final int maxPerSecond;
    private final AtomicLong second = new AtomicLong(Long.MIN_VALUE);
    private final AtomicInteger passed = new AtomicInteger();
    private final LongAdder dropped = new LongAdder();

    EventSampler(int maxPerSecond) {
        this.maxPerSecond = maxPerSecond;
    }

    /** Returns how many events this one represents if it is published, else 0. */
    int sample(long nowNanos) {
        long now = Math.floorDiv(nowNanos, SECOND_NANOS);
        long before = second.get();
        if (now != before && second.compareAndSet(before, now)) {
            passed.set(0);
        }
        if (passed.get() < maxPerSecond && passed.incrementAndGet() <= maxPerSecond) {
            return 1 + (int) dropped.sumThenReset();
        }
        dropped.increment();
        return 0;
    }
}
