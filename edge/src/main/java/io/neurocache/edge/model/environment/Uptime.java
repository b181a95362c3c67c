package io.neurocache.edge.model.environment;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the host's uptime without reading it from the operating system on every call.
 *
 * <p>The uptime advances with the monotonic clock, except while the host is suspended. A suspend
 * also moves the wall clock relative to the monotonic clock, so the uptime is read again whenever
 * those two clocks have diverged. This class is thread-safe.
 */
final class Uptime {
    /**
     * How far the clocks may diverge before the uptime is read again. This matches the resolution
     * of {@code /proc/uptime}.
     */
    private static final long TOLERANCE_MILLIS = 10;

    /**
     * How long a reading is trusted. A suspend would otherwise be missed for good if the wall clock
     * was set back by the same amount, or if the source could not be read afterward.
     */
    private static final long MAX_AGE_MILLIS = 120_000;

    private final LongSupplier monotonicClock;
    private final LongSupplier wallClock;
    private final LongSupplier source;
    private volatile @Nullable Reading latest;

    /** The uptime, and the values that both clocks had when it was read. */
    private record Reading(long wallMillis, long uptimeMillis, long monotonicMillis) {}

    /**
     * Creates a tracker that reads the uptime from {@code source}. All three suppliers return
     * milliseconds.
     */
    Uptime(LongSupplier monotonicClock, LongSupplier wallClock, LongSupplier source) {
        this.monotonicClock = monotonicClock;
        this.wallClock = wallClock;
        this.source = source;
    }

    long millis() {
        Reading last = latest;
        long wall = wallClock.getAsLong();
        if (last != null) {
            long age = monotonicClock.getAsLong() - last.monotonicMillis;
            if (age < MAX_AGE_MILLIS
                    && Math.abs(wall - last.wallMillis - age) <= TOLERANCE_MILLIS) {
                return last.uptimeMillis + age;
            }
        }
        // Read the uptime after the wall clock and before the monotonic clock. If this thread is
        // paused in between, the clocks appear to diverge, and the next call discards the reading.
        long uptime = source.getAsLong();
        latest = new Reading(wall, uptime, monotonicClock.getAsLong());
        return uptime;
    }
}
