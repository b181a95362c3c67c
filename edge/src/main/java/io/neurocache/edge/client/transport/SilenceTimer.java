package io.neurocache.edge.client.transport;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notices that nothing happens on a connection.
 *
 * <p>Progress costs one store. The timer runs once per period, whatever happens in between.
 */
public final class SilenceTimer {
    /** Decides what a silence means. */
    public interface Listener {
        /** There was no progress for this time, at least one period. Repeated until stopped. */
        void silent(long silentNanos);
    }

    private final EventLoop loop;
    private final Listener listener;
    private long periodNanos;
    private long progressNanos;
    private @Nullable Future<?> timer;

    public SilenceTimer(EventLoop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /** Starts with a period, in place of the previous one. */
    public void start(long nanos) {
        stop();
        periodNanos = nanos;
        progressed();
        schedule(nanos);
    }

    public void progressed() {
        progressNanos = loop.ticker().nanoTime();
    }

    public void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void schedule(long nanos) {
        timer = loop.schedule(this::check, nanos, TimeUnit.NANOSECONDS);
    }

    private void check() {
        long silentNanos = loop.ticker().nanoTime() - progressNanos;
        if (silentNanos >= periodNanos) {
            listener.silent(silentNanos);
        }
        if (timer != null) {
            long leftNanos = progressNanos + periodNanos - loop.ticker().nanoTime();
            schedule(leftNanos > 0 ? leftNanos : periodNanos);
        }
    }
}
