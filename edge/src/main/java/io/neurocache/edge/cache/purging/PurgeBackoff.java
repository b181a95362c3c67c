package io.neurocache.edge.cache.purging;

import io.neurocache.base.Pace;
import java.time.Duration;

/**
 * Spaces out repeated purges of the same content. After a burst of ten purges, the gap between two
 * purges starts at a minimum and doubles until it reaches a maximum. The count of recent purges
 * drops by one each time the maximum gap elapses, so the sustained rate cannot exceed one purge per
 * maximum gap.
 *
 * <p>This class is not thread-safe.
 */
final class PurgeBackoff {
    private static final int BURST = 10;
    private static final Duration SLOWEST_GAP = Duration.ofMinutes(5);

    private final long minGapNanos;
    private final long maxGapNanos;
    private final Pace pace;
    private long lastNanos;

    PurgeBackoff(Duration minGap, Duration maxGap, long nowNanos) {
        this.minGapNanos = minGap.toNanos();
        this.maxGapNanos = maxGap.toNanos();
        this.pace = new Pace(BURST, maxGap, nowNanos);
        this.lastNanos = nowNanos;
    }

    /** Returns a backoff for purges that any visitor may be able to cause. */
    static PurgeBackoff forAnonymous(long nowNanos) {
        return new PurgeBackoff(Duration.ofSeconds(10), SLOWEST_GAP, nowNanos);
    }

    /** Returns a backoff that goes straight from the burst to one purge every five minutes. */
    static PurgeBackoff forUnverified(long nowNanos) {
        return new PurgeBackoff(SLOWEST_GAP, SLOWEST_GAP, nowNanos);
    }

    /**
     * Counts a purge and returns how long it has to wait, in nanoseconds. Do not call this method
     * again until that time has passed.
     */
    long reserve(long nowNanos) {
        long excess = Math.ceilDiv(pace.delayNanos(nowNanos), maxGapNanos);
        long gap = excess == 0 ? 0 : Math.min(minGapNanos << (excess - 1), maxGapNanos);
        long delay = Math.max(0, lastNanos + gap - nowNanos);
        lastNanos = nowNanos + delay;
        pace.take(nowNanos);
        return delay;
    }
}
