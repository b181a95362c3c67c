package io.neurocache.neurod.cluster.acme;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** How long a certificate authority (CA) has asked to be left alone, and about what. */
record RetryAfter(Duration delay, Scope scope) {
    static final RetryAfter NONE = new RetryAfter(Duration.ZERO, Scope.RESOURCE);

    /** The longest delay that a CA can request. Let's Encrypt's rate limits last up to a week. */
    static final Duration MAX_DELAY = Duration.ofDays(7);

    /** Which requests have to wait. */
    enum Scope {
        /** The CA is still working on an order or a validation. */
        RESOURCE,
        /** A rate limit for a host or its domain has been reached. */
        HOST,
        /** The account has reached a rate limit, or the CA is unavailable. */
        ACCOUNT
    }

    /**
     * Returns the delay in a response's {@code Retry-After}, or zero if it has none that is valid.
     * A date is compared with the response's own {@code Date}, since this node's clock may be off.
     */
    static Duration delay(HttpHeaders headers) {
        String value = headers.firstValue("Retry-After").orElse("").strip();
        long seconds;
        if (value.matches("\\d+")) {
            seconds = value.length() > 18 ? Long.MAX_VALUE : Long.parseLong(value);
        } else {
            Instant sent =
                    headers.firstValue("Date").flatMap(RetryAfter::date).orElseGet(Instant::now);
            seconds = date(value).map(end -> Duration.between(sent, end).toSeconds()).orElse(0L);
        }
        return Duration.ofSeconds(Math.clamp(seconds, 0, MAX_DELAY.toSeconds()));
    }

    private static Optional<Instant> date(String text) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
