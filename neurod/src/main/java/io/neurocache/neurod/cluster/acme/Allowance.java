package io.neurocache.neurod.cluster.acme;

import java.time.Duration;
import java.time.Instant;

/**
 * A token bucket, which is how Let's Encrypt defines its rate limits. The state of a bucket is the
 * time at which it will be full again, so it is easy to store.
 *
 * @param size the number of tokens in a full bucket
 * @param refill the time in which one token is added
 */
record Allowance(int size, Duration refill) {
    /** New orders of one account. Let's Encrypt allows 300, and another every 36 seconds. */
    static final Allowance ORDERS = new Allowance(290, Duration.ofSeconds(36));

    /**
     * Failed orders for one host. Let's Encrypt allows another every 12 minutes, but counts from
     * the failed validation, which may be minutes after the start of the order.
     */
    static final Allowance FAILURES = new Allowance(5, Duration.ofMinutes(15));

    /** Failed orders for one host in a row. Let's Encrypt suspends the host after 1,152. */
    static final Allowance FAILURES_IN_A_ROW = new Allowance(1_000, Duration.ofDays(1));

    /** Returns the time from which a token can be taken that leaves {@code reserve} others. */
    Instant availableAt(Instant fullAt, int reserve) {
        return fullAt.minus(refill.multipliedBy(size - 1L - reserve));
    }

    /** Takes a token, and returns the new state. */
    Instant take(Instant fullAt, Instant now) {
        return Times.latest(fullAt, now).plus(refill);
    }
}
