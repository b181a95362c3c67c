package io.neurocache.neurod;

import java.time.Duration;

/**
 * Decides when a stopping node closes its ports: once no visitor's request has arrived for the
 * delay, which shows that load balancers have noticed the stop. Clients that keep coming, such as
 * those of round-robin DNS, extend the wait to at most {@value #MAX_DELAYS} delays.
 *
 * <p>It counts requests and not connections, because health checks never stop connecting.
 */
final class DrainDelay {
    private static final int MAX_DELAYS = 3;

    private final Duration delay;
    private long requests;
    private Duration lastRequest = Duration.ZERO;

    DrainDelay(Duration delay, long requests) {
        this.delay = delay;
        this.requests = requests;
    }

    Duration atMost() {
        return delay.multipliedBy(MAX_DELAYS);
    }

    /** Returns whether the wait is over, given its length and the number of requests so far. */
    boolean isOver(Duration waited, long requestsNow) {
        if (requestsNow != requests) {
            requests = requestsNow;
            lastRequest = waited;
        }
        return waited.minus(lastRequest).compareTo(delay) >= 0 || waited.compareTo(atMost()) >= 0;
    }
}
