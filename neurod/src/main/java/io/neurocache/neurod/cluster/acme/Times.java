package io.neurocache.neurod.cluster.acme;

import java.time.Duration;
import java.time.Instant;

/** Compares the times that the cluster stores about its orders. */
final class Times {
    /** How far the clocks of two leaders may differ before one of them counts as wrong. */
    static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private Times() {}

    static Instant latest(Instant first, Instant second) {
        return first.isAfter(second) ? first : second;
    }

    /** Returns whether a record was written with a clock that has since been turned back. */
    static boolean isFromWrongClock(Instant written, Instant now) {
        return written.isAfter(now.plus(MAX_CLOCK_SKEW));
    }
}
