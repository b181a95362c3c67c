package io.neurocache.edge.server;

import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces timeouts by periodically running every deadline check that is registered on one event
 * loop. Each pass is called a <i>sweep</i>. This class is confined to that event loop.
 *
 * <p>A sweep costs a few nanoseconds per connection and nothing per request, whereas individual
 * timers would have to be set and canceled for every request. Deadlines normally fire at most one
 * period late. The sweeps stop while no checks are registered, so that an idle event loop can
 * sleep.
 *
 * <p>A sweep is skipped if the event loop has just been stalled, for example by a JVM pause. Data
 * that clients sent during the stall is still unread, so those clients would be disconnected for a
 * delay that the server caused. The following sweep always runs, so that deadlines are still
 * enforced on an overloaded loop.
 */
@SuppressWarnings("ReferenceEquality") // List nodes are compared by identity.
final class DeadlineSweeper implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlineSweeper.class);

    /** The sentinel node of the circular list of checks. */
    private final DeadlineCheck head = DeadlineCheck.of(_ -> {});

    private DeadlineCheck cursor = head;

    private final long periodNanos;
    private final LongSupplier nanoTime;
    private final Executor timer;
    private boolean isScheduled;
    private long lastRunNanos;
    private boolean hasSkipped;

    /**
     * Creates a sweeper without any checks.
     *
     * @param timer runs a task on the event loop after a delay of {@code periodNanos}
     */
    DeadlineSweeper(long periodNanos, LongSupplier nanoTime, Executor timer) {
        this.periodNanos = periodNanos;
        this.nanoTime = nanoTime;
        this.timer = timer;
    }

    void add(DeadlineCheck check) {
        remove(check);
        check.previous = head;
        check.next = head.next;
        head.next.previous = check;
        head.next = check;
        if (!isScheduled) {
            isScheduled = true;
            lastRunNanos = nanoTime.getAsLong();
            timer.execute(this);
        }
    }

    void remove(DeadlineCheck check) {
        if (cursor == check) {
            cursor = check.next;
        }
        check.previous.next = check.next;
        check.next.previous = check.previous;
        check.previous = check;
        check.next = check;
    }

    @Override
    public void run() {
        isScheduled = head.next != head;
        if (!isScheduled) {
            return;
        }
        timer.execute(this);
        long nowNanos = nanoTime.getAsLong();
        boolean wasHeldUp = nowNanos - lastRunNanos > 2 * periodNanos;
        lastRunNanos = nowNanos;
        hasSkipped = wasHeldUp && !hasSkipped;
        if (!hasSkipped) {
            sweep(nowNanos);
        }
    }

    /** Runs every check, using {@code nowNanos} as the current time. */
    void sweep(long nowNanos) {
        for (DeadlineCheck check = head.next; check != head; check = cursor) {
            cursor = check.next;
            try {
                check.check(nowNanos);
            } catch (RuntimeException e) {
                // Remove the faulty check, so that it cannot keep the other checks from running.
                LOG.error("failed to check a connection's timeouts", e);
                remove(check);
            }
        }
    }

    /**
     * A check for the deadlines of one connection or stream. It is also a node in the sweeper's
     * circular list, and links to itself while it is not registered.
     */
    abstract static class DeadlineCheck {
        private DeadlineCheck previous = this;
        private DeadlineCheck next = this;

        static DeadlineCheck of(LongConsumer check) {
            return new DeadlineCheck() {
                @Override
                void check(long nowNanos) {
                    check.accept(nowNanos);
                }
            };
        }

        /**
         * Checks whether any deadline has expired. The implementation may remove this check or any
         * other check from the sweeper.
         */
        abstract void check(long nowNanos);
    }
}
