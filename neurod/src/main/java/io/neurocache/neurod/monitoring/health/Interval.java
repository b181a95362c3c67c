package io.neurocache.neurod.monitoring.health;

import java.util.concurrent.TimeUnit;

/**
 * A timer that a periodic task can poll in order to run one of its steps less often than the
 * others. This class is not thread-safe.
 */
public final class Interval {
    private boolean hasStarted;
    private long startNanos;

    /**
     * Returns true on the first call, and whenever the given time has passed since it last returned
     * true.
     */
    public boolean isDue(int seconds) {
        long now = System.nanoTime();
        if (hasStarted && now - startNanos < TimeUnit.SECONDS.toNanos(seconds)) {
            return false;
        }
        hasStarted = true;
        startNanos = now;
        return true;
    }
}
