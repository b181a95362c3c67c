package io.neurocache.edge.client.pool;

import java.time.Duration;

/**
 * The penalty of a server or peer that fails, which doubles with each further failure. Safe from
 * any thread: a reader that sees an old value merely tries servers in an outdated order.
 */
final class Backoff {
    private final long firstNanos;
    private final long maxNanos;
    private long penaltyNanos;
    private volatile long untilNanos;
    private volatile int failures;

    Backoff(Duration first, Duration max) {
        this.firstNanos = first.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Counts a failure, but only one per penalty: concurrent calls fail for the same reason. */
    synchronized void failed(long nowNanos) {
        if (leftNanos(nowNanos) == 0) {
            penaltyNanos = failures == 0 ? firstNanos : Math.min(2 * penaltyNanos, maxNanos);
            untilNanos = nowNanos + penaltyNanos;
            failures = failures + 1;
        }
    }

    synchronized void succeeded() {
        failures = 0;
    }

    /**
     * Returns true if the caller should try again, because a penalty is over. This counts as one
     * more failure until a call succeeds, so that the next retry waits longer.
     */
    synchronized boolean takeRetry(long nowNanos) {
        boolean isDue = failures > 0 && leftNanos(nowNanos) == 0;
        if (isDue) {
            failed(nowNanos);
        }
        return isDue;
    }

    /** Returns the number of consecutive failures that were counted. */
    int failures() {
        return failures;
    }

    /** Returns the rest of the penalty; 0 if there is none. */
    long leftNanos(long nowNanos) {
        return failures == 0 ? 0 : Math.max(0, untilNanos - nowNanos);
    }
}
