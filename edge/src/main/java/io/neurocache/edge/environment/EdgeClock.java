package io.neurocache.edge.environment;

import java.time.Instant;
import java.time.InstantSource;

/** The wall clock for ages and dates, and the monotonic clock for durations. */
public interface EdgeClock extends InstantSource {
    /** Returns the monotonic time. Only the difference between two values has a meaning. */
    long nanoTime();

    @Override
    long millis();

    @Override
    default Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
