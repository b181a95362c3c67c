package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the origin or the client sets the pace of a transfer. At first, the origin does.
 *
 * <p>A transfer waits for both sides in turn, often for less than a millisecond at a time, so no
 * single wait shows which side is slower. This class therefore adds up the time spent waiting for
 * the side that does not set the pace, and subtracts the time spent waiting for the one that does.
 * The roles change when that lead is long enough. No timer runs while the lead is shrinking, so a
 * page and an idle download need none.
 */
final class Pace {
    /** The lead with which the client takes over. Other requests may wait this long for nothing. */
    private static final long CLIENT_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The lead with which the origin takes over again. It is longer, because a slow client's socket
     * takes data in bursts, and the origin needs a moment to supply each of them.
     */
    private static final long ORIGIN_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The two sides for which a transfer can wait. */
    enum Side {
        ORIGIN,
        CLIENT
    }

    private final EventLoop loop;
    private final Runnable onChange;

    private Side slower = Side.ORIGIN;
    private Side awaited = Side.ORIGIN;
    private long leadNanos;
    private long measuredNanos;
    private @Nullable Future<?> timer;

    /**
     * Creates a pace that the origin sets.
     *
     * @param onChange runs in a task of its own whenever the other side has taken over
     */
    Pace(EventLoop loop, Runnable onChange) {
        this.loop = loop;
        this.onChange = onChange;
        this.measuredNanos = loop.ticker().nanoTime();
    }

    /** Returns the side that sets the pace. */
    Side slower() {
        return slower;
    }

    /** Records that the transfer waits for the given side from now on. */
    void await(Side side) {
        if (side != awaited) {
            measure();
            awaited = side;
            schedule();
        }
    }

    private void measure() {
        long nowNanos = loop.ticker().nanoTime();
        long elapsedNanos = nowNanos - measuredNanos;
        leadNanos = Math.max(0, leadNanos + (awaited == slower ? -elapsedNanos : elapsedNanos));
        measuredNanos = nowNanos;
    }

    private long missingNanos() {
        return (slower == Side.ORIGIN ? CLIENT_LEAD_NANOS : ORIGIN_LEAD_NANOS) - leadNanos;
    }

    private void schedule() {
        if (timer == null && awaited != slower) {
            timer = loop.schedule(this::decide, missingNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void decide() {
        timer = null;
        measure();
        if (missingNanos() > 0) {
            schedule();
            return;
        }
        slower = slower == Side.ORIGIN ? Side.CLIENT : Side.ORIGIN;
        leadNanos = 0;
        schedule();
        onChange.run();
    }

    /** Returns to the initial state, which stops the timer. */
    void reset() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        slower = Side.ORIGIN;
        awaited = Side.ORIGIN;
        leadNanos = 0;
    }
}
