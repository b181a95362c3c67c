package io.neurocache.edge.model.environment;

import java.time.Instant;
import java.time.InstantSource;

/**
 * Provides access to the host's clocks, so that simulations can replace them. The age of cached
 * responses is measured by a {@link SteadyClock}, which is built on this interface.
 */
public interface EdgeClock extends InstantSource {
    /**
     * Returns the monotonic time in nanoseconds. Only the difference between two values is
     * meaningful.
     */
    long nanoTime();

    /**
     * Returns the CPU time that the calling thread has used, in nanoseconds. Only the difference
     * between two values is meaningful. Hosts without such a clock fall back to elapsed time.
     */
    default long threadCpuNanos() {
        return nanoTime();
    }

    /**
     * Returns the wall-clock time in milliseconds since the epoch. This time may be wrong, and may
     * jump forward or backward.
     */
    @Override
    long millis();

    /**
     * Returns a number that changes when the host reboots, or 0 if the host does not provide one.
     */
    default long bootId() {
        return 0;
    }

    /**
     * Returns the uptime in milliseconds, including any time that the host was suspended. The value
     * is comparable across processes with the same {@link #bootId}. Hosts without such a clock fall
     * back to the wall clock. This method is too slow to call on every request.
     */
    default long uptimeMillis() {
        return millis();
    }

    @Override
    default Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
