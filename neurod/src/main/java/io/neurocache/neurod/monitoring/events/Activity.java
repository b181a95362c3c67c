package io.neurocache.neurod.monitoring.events;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Tracks whether anything is happening on a node, so that its monitoring can slow down while the
 * node is idle. Tasks that normally run once a second then run less often, and are woken as soon as
 * there is new activity.
 *
 * <p>This class is thread-safe.
 */
public final class Activity {
    /** The interval at which an idle node checks its health. */
    public static final int IDLE_PERIOD_SECONDS = 5;

    /**
     * The interval at which an idle node records and publishes its metrics. It may collect new
     * values less often.
     */
    public static final int IDLE_METRICS_SECONDS = 10;

    /**
     * How long a node must be inactive before it counts as idle. This is longer than the window
     * over which the health checks calculate error rates.
     */
    static final long IDLE_AFTER_NANOS = 20_000_000_000L;

    private final LongSupplier nanoClock;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Whether there has been activity since the last call to {@link #isIdle}. */
    private volatile boolean wasActive = true;

    // Guarded by this.
    private long activeNanos;
    private boolean isIdle;

    Activity(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Adds a listener that is called when an idle period ends. The listener must not block. */
    public void onWake(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Records that something has happened. On a busy node, this usually costs a single volatile
     * read.
     */
    public void record() {
        if (!wasActive && markActive()) {
            listeners.forEach(Runnable::run);
        }
    }

    /** Marks the node as active, and returns whether it was idle. */
    private synchronized boolean markActive() {
        boolean wasIdle = isIdle;
        isIdle = false;
        wasActive = true;
        return wasIdle;
    }

    /**
     * Returns whether the node is idle. If it is, the next activity will be reported to the
     * listeners.
     */
    public synchronized boolean isIdle() {
        long now = nanoClock.getAsLong();
        if (wasActive) {
            wasActive = false;
            activeNanos = now;
        }
        isIdle = now - activeNanos >= IDLE_AFTER_NANOS;
        return isIdle;
    }
}
