package io.neurocache.neurod.cluster.acme;

import java.time.Instant;

/**
 * What limits the orders of all hosts at one certificate authority (CA). It is stored in the
 * cluster, so that it outlasts restarts and leaders.
 *
 * @param changed when this record was last changed
 * @param orders the state of {@link Allowance#ORDERS}
 * @param notBefore the time until which the CA has asked for no requests
 */
record Quota(Instant changed, Instant orders, Instant notBefore) {
    static final Quota UNUSED = new Quota(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

    /** Parses the output of {@link #text}, or an empty string. */
    static Quota parse(String text, Instant now) {
        String[] parts = text.split(" ", -1);
        return parts.length != 3 || Times.isFromWrongClock(Instant.parse(parts[0]), now)
                ? UNUSED
                : new Quota(
                        Instant.parse(parts[0]), Instant.parse(parts[1]), Instant.parse(parts[2]));
    }

    String text() {
        return changed + " " + orders + " " + notBefore;
    }

    Quota ordered(Instant now) {
        return new Quota(now, Allowance.ORDERS.take(orders, now), notBefore);
    }

    Quota paused(Instant until, Instant now) {
        return new Quota(now, orders, Times.latest(notBefore, until));
    }
}
