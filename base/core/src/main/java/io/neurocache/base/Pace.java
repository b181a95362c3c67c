package io.neurocache.base;

import java.time.Duration;

/**
 * A token bucket that allows a burst of events and then one event per interval. This class is not
 * thread-safe.
 */
public final class Pace {
    private final int burst;
    private final long intervalNanos;

    /** The time at which the bucket is full again. */
    private long fullNanos;

    /** Creates a full bucket that holds {@code burst} tokens. */
    public Pace(int burst, Duration interval, long nowNanos) {
        this.burst = burst;
        this.intervalNanos = interval.toNanos();
        this.fullNanos = nowNanos;
    }

    /** Returns how long the next event has to wait, or 0 if it may happen immediately. */
    public long delayNanos(long nowNanos) {
        return Math.max(0, fullNanos - nowNanos - (burst - 1) * intervalNanos);
    }

    /** Takes a token for the next event, going into debt if none is available. */
    public void take(long nowNanos) {
        take(1, nowNanos);
    }

    /** Takes several tokens. If the bucket holds fewer, later events have to wait longer. */
    public void take(int tokens, long nowNanos) {
        fullNanos = nowNanos + Math.max(0, fullNanos - nowNanos) + tokens * intervalNanos;
    }

    /** Takes a token if one is available, and returns whether it did. */
    public boolean tryTake(long nowNanos) {
        boolean isAvailable = delayNanos(nowNanos) == 0;
        if (isAvailable) {
            take(nowNanos);
        }
        return isAvailable;
    }

    /** Discards any partial token, so that the next event has to wait for a whole interval. */
    public void empty(long nowNanos) {
        fullNanos = nowNanos + burst * intervalNanos;
    }

    /** Gives back a fraction of a token. The bucket never holds more than its burst. */
    public void refund(double fraction) {
        fullNanos -= Math.round(fraction * intervalNanos);
    }
}
