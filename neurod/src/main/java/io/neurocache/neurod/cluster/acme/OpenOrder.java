package io.neurocache.neurod.cluster.acme;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;

/**
 * An order whose host has been validated, but whose certificate is not installed yet. Later
 * attempts continue it, because Let's Encrypt issues only five certificates per host and week.
 *
 * @param keys the certificate's key pair, as {@link StoredKeys} writes it
 */
record OpenOrder(Instant validated, URI location, String keys) {
    /**
     * The age from which a failed attempt gives the order up. Replacing orders at this rate stays
     * within the weekly limit.
     */
    private static final Duration MAX_AGE = Duration.ofDays(2);

    /** Parses the output of {@link #text}. */
    static OpenOrder parse(String text) {
        String[] parts = text.split(" ", 3);
        return new OpenOrder(Instant.parse(parts[0]), URI.create(parts[1]), parts[2]);
    }

    String text() {
        return validated + " " + location + " " + keys;
    }

    boolean isTooOld(Instant now) {
        return Duration.between(validated, now).abs().compareTo(MAX_AGE) > 0;
    }

    /** Leaves out the keys, which are secret. */
    @Override
    public String toString() {
        return location.toString();
    }
}
