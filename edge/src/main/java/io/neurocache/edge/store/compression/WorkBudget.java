package io.neurocache.edge.store.compression;

import io.neurocache.edge.model.environment.EdgeClock;
import java.util.concurrent.TimeUnit;

/**
 * Limits the CPU time that a node spends on all copies together. It earns half a second per second,
 * and saves up a limited amount for bursts.
 *
 * <p>The earnings first fill a reserve that only quick work may use. Slow work gets what is left
 * over, so it never delays quick work, however long it has taken. A task's cost is known only
 * afterward, so a balance can be negative, and work of that kind then waits until it is repaid.
 *
 * <p>This class is thread-safe.
 */
final class WorkBudget {
    /** The elapsed time that earns one unit of work. */
    private static final int ELAPSED_PER_EARNED = 2;

    private static final long MAX_RESERVE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long MAX_SURPLUS_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The CPU time that must be available before paused work resumes, to avoid wake-ups. */
    private static final long RESUME_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EdgeClock clock;
    private long reserveNanos = MAX_RESERVE_NANOS;
    private long surplusNanos = MAX_SURPLUS_NANOS;
    private long earnedAtNanos;

    /** The kinds of work. */
    enum Kind {
        /** The first copies of a small response, and deltas. */
        QUICK,
        /** The best Brotli copies, images, slices and large bodies. */
        SLOW
    }

    WorkBudget(EdgeClock clock) {
        this.clock = clock;
        this.earnedAtNanos = clock.nanoTime();
    }

    /** Returns how long work of a kind has to wait, or 0 if it may start now. */
    synchronized long delayNanos(Kind kind) {
        earn();
        long balance = kind == Kind.QUICK ? reserveNanos : surplusNanos;
        long earnedFirst = kind == Kind.QUICK ? 0 : MAX_RESERVE_NANOS - reserveNanos;
        return balance > 0 ? 0 : (earnedFirst + RESUME_NANOS - balance) * ELAPSED_PER_EARNED;
    }

    /** Runs a task, and charges its CPU time. On a busy machine, it may take many times as long. */
    void run(Kind kind, Runnable task) {
        long startNanos = clock.threadCpuNanos();
        try {
            task.run();
        } finally {
            charge(kind, clock.threadCpuNanos() - startNanos);
        }
    }

    /** Charges CPU time, such as the time that another process has spent on a task. */
    synchronized void charge(Kind kind, long nanos) {
        earn();
        if (kind == Kind.QUICK) {
            reserveNanos -= nanos;
        } else {
            surplusNanos -= nanos;
        }
    }

    private void earn() {
        long now = clock.nanoTime();
        long earned = Math.max(0, now - earnedAtNanos) / ELAPSED_PER_EARNED;
        earnedAtNanos = now;
        long toReserve = Math.clamp(MAX_RESERVE_NANOS - reserveNanos, 0, earned);
        reserveNanos += toReserve;
        surplusNanos += Math.clamp(MAX_SURPLUS_NANOS - surplusNanos, 0, earned - toReserve);
    }
}
