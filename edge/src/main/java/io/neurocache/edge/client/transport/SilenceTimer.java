package io.neurocache.edge.client.transport;

import io.netty.channel.EventLoop;
import io.neurocache.edge.model.environment.PatientTimeout;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A timer that notifies a listener when a connection has made no progress for a given period. It is
 * confined to its event loop.
 *
 * <p>Recording progress only updates a timestamp. Pausing and restarting the timer are similarly
 * cheap while an earlier check is still scheduled. The scheduled task runs about once per period,
 * regardless of how much activity occurs.
 */
public final class SilenceTimer {

    private final EventLoop loop;
    private final LongConsumer listener;
    private long periodNanos;
    private long progressNanos;
    private boolean isRunning;
    private long dueNanos;
    private @Nullable PatientTimeout timer;

    /**
     * Creates a timer that is initially stopped.
     *
     * @param listener called after each period of silence until the timer is stopped, with the
     *     number of nanoseconds since the last progress
     */
    public SilenceTimer(EventLoop loop, LongConsumer listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /** Starts or restarts the timer with the given period in nanoseconds. */
    public void start(long nanos) {
        periodNanos = nanos;
        isRunning = true;
        progressed();
        if (timer == null || dueNanos - progressNanos > nanos) {
            schedule(nanos);
        }
    }

    public void progressed() {
        progressNanos = loop.ticker().nanoTime();
    }

    /**
     * Stops notifying the listener but leaves the check scheduled, which is cheaper than {@link
     * #stop} if the timer will be restarted soon.
     */
    public void pause() {
        isRunning = false;
    }

    public void stop() {
        isRunning = false;
        cancel();
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void schedule(long nanos) {
        cancel();
        dueNanos = loop.ticker().nanoTime() + nanos;
        timer = new PatientTimeout(loop, nanos, this::check);
    }

    private void check() {
        timer = null;
        long silentNanos = loop.ticker().nanoTime() - progressNanos;
        if (isRunning && silentNanos >= periodNanos) {
            listener.accept(silentNanos);
        }
        if (isRunning && timer == null) {
            long leftNanos = progressNanos + periodNanos - loop.ticker().nanoTime();
            schedule(leftNanos > 0 ? leftNanos : periodNanos);
        }
    }
}
