package io.neurocache.edge.model.environment;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A timeout that does not blame a server or a disk for a pause of this node.
 *
 * <p>When a node resumes after its process or virtual machine was suspended, all of its timers are
 * overdue, although it may not even have begun the work that they guard. A timeout that fires late
 * therefore allows a little more time.
 */
public final class PatientTimeout {
    /** A timer that is later than this shows that the event loop has not been running. */
    private static final long MAX_LATENESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_EXTENSION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Ends the wait even on a node whose timers are always late. */
    static final int MAX_EXTENSIONS = 16;

    private final EventLoop loop;
    private final Runnable action;
    private final long extensionNanos;
    private int extensions;
    private volatile Future<?> timer;

    /**
     * Starts a timeout that runs the action on the event loop after the given number of
     * nanoseconds.
     */
    public PatientTimeout(EventLoop loop, long nanos, Runnable action) {
        this.loop = loop;
        this.action = action;
        this.extensionNanos = Math.min(nanos, MAX_EXTENSION_NANOS);
        this.timer = schedule(nanos);
    }

    private Future<?> schedule(long nanos) {
        long dueNanos = loop.ticker().nanoTime() + nanos;
        return loop.schedule(() -> expire(dueNanos), nanos, TimeUnit.NANOSECONDS);
    }

    private void expire(long dueNanos) {
        boolean isLate = loop.ticker().nanoTime() - dueNanos > MAX_LATENESS_NANOS;
        if (isLate && extensions++ < MAX_EXTENSIONS) {
            timer = schedule(extensionNanos);
        } else {
            action.run();
        }
    }

    /**
     * Keeps the action from running, or returns false if it is too late for that. A call from
     * outside the event loop may miss an extension that is just starting.
     */
    public boolean cancel() {
        return timer.cancel(false);
    }
}
