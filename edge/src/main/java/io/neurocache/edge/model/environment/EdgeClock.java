package io.neurocache.edge.model.environment;

import java.time.Instant;
import java.time.InstantSource;

/** The clocks of the host. Ages come from a {@link SteadyClock}, which is built on these. */
public interface EdgeClock extends InstantSource {
    /** Returns the monotonic time. Only the difference between two values has a meaning. */
    long nanoTime();

    /** Returns the wall clock's time since 1970, which may be wrong and may jump either way. */
    @Override
    long millis();

    /**
     * Returns a number that changes when the host reboots, or 0 if the host does not provide one.
     */
    default long bootId() {
        return 0;
    }

    /**
     * Returns a time that keeps running while the host is suspended, and that all processes with
     * the same {@link #bootId} share. Hosts without such a clock use their wall clock. This is too
     * slow to call for each request.
     */
    default long uptimeMillis() {
        return millis();
    }

    @Override
    default Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
