package io.neurocache.edge.client.transport;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices that nothing happens on a connection.
 *
 * <p>Progress costs one store. So do a start and a stop, while an earlier check is still scheduled.
 * The timer runs once per period, whatever happens in between.
 */
public final class SilenceTimer {

    private final EventLoop loop;
    private final LongConsumer listener;
    private long periodNanos;
    private long progressNanos;
    private boolean isRunning;
    private long dueNanos;
    private @Nullable Future<?> timer;

    /**
     * Creates a stopped timer.
     *
     * @param listener gets the nanoseconds without progress, at least one period, until it stops
     */
    public SilenceTimer(EventLoop loop, LongConsumer listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /** Starts with a period, in place of the previous one. */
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

    /** Stops, and expects a start soon. */
    public void pause() {
        isRunning = false;
    }

    public void stop() {
        isRunning = false;
        cancel();
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void schedule(long nanos) {
        cancel();
        dueNanos = loop.ticker().nanoTime() + nanos;
        timer = loop.schedule(this::check, nanos, TimeUnit.NANOSECONDS);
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
