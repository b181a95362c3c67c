package io.neurocache.edge.server;

import io.neurocache.base.Pace;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A token bucket that limits abusive events, such as rapid stream resets, on one HTTP/2 or HTTP/3
 * connection. It applies to events that a client can trigger without waiting for a response, and
 * that cost the server more than they cost the client.
 */
final class FrequencyLimit {
    static final int BURST = 200;
    static final int PER_SECOND = 50;
    private static final Duration INTERVAL = Duration.ofSeconds(1).dividedBy(PER_SECOND);

    private final LongSupplier clock;
    private final Runnable onExcess;
    private final Pace pace;

    private boolean isExceeded;

    /**
     * Creates a full bucket. The {@code onExcess} action runs once, when the limit is first
     * exceeded.
     */
    FrequencyLimit(LongSupplier clock, Runnable onExcess) {
        this.clock = clock;
        this.pace = new Pace(BURST, INTERVAL, clock.getAsLong());
        this.onExcess = onExcess;
    }

    /** Returns the current time on the clock that this limit uses. */
    long nowNanos() {
        return clock.getAsLong();
    }

    void count() {
        if (!isExceeded && !pace.tryTake(nowNanos())) {
            isExceeded = true;
            onExcess.run();
        }
    }

    /**
     * Refunds a tenth of a token for a request whose response was sent in full. The refund is
     * needed for peers and proxies, which send many clients' requests over one connection. Some of
     * those clients will always disconnect immediately.
     */
    void credit() {
        pace.refund(0.1);
    }
}
