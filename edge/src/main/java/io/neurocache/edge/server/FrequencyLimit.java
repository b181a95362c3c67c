package io.neurocache.edge.server;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A token bucket for what one HTTP/2 or HTTP/3 connection does without waiting for a result, and
 * what costs the server more than the client.
 */
final class FrequencyLimit {
    static final int BURST = 200;
    static final int PER_SECOND = 50;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    private final LongSupplier clock;
    private final Runnable onExcess;

    /** When the bucket is full again. */
    private long fullNanos;

    private boolean isExceeded;

    /** Creates a full bucket, with an action for the first event above the limit. */
    FrequencyLimit(LongSupplier clock, Runnable onExcess) {
        this.clock = clock;
        this.fullNanos = clock.getAsLong();
        this.onExcess = onExcess;
    }

    /** Returns the time by which this limit judges a client. */
    long nowNanos() {
        return clock.getAsLong();
    }

    void count() {
        long nowNanos = nowNanos();
        fullNanos = (fullNanos - nowNanos < 0 ? nowNanos : fullNanos) + INTERVAL_NANOS;
        if (!isExceeded && fullNanos - nowNanos > BURST * INTERVAL_NANOS) {
            isExceeded = true;
            onExcess.run();
        }
    }

    /**
     * Credits a request that was not wasted with a tenth of an event. A peer or proxy sends the
     * requests of all its clients over one connection, and some of these always leave at once.
     */
    void credit() {
        fullNanos -= INTERVAL_NANOS / 10;
    }
}
