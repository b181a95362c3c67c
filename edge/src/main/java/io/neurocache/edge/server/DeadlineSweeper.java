package io.neurocache.edge.server;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all deadline checks of one event loop, once per period. Confined to that loop.
 *
 * <p>A sweep costs a few nanoseconds per connection and nothing per request, whereas individual
 * timers would be set and cancelled with every request. Deadlines normally fire at most one period
 * late.
 *
 * <p>A sweep is skipped if the loop has just been held up, for example by a pause of the JVM. What
 * clients have sent in the meantime is still unread, so they would be disconnected for the server's
 * delay. The next sweep always runs, so that deadlines also hold on an overloaded loop.
 */
@SuppressWarnings("ReferenceEquality") // Checks are nodes of a linked list.
final class DeadlineSweeper implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlineSweeper.class);

    /** The start and the end of the ring of checks. */
    private final DeadlineCheck head = DeadlineCheck.of(_ -> {});

    private DeadlineCheck cursor = head;

    private final long periodNanos;
    private final LongSupplier nanoTime;
    private long lastRunNanos;
    private boolean hasSkipped;

    /** Creates a sweeper that its loop runs once every {@code periodNanos}. */
    DeadlineSweeper(long periodNanos, LongSupplier nanoTime) {
        this.periodNanos = periodNanos;
        this.nanoTime = nanoTime;
        this.lastRunNanos = nanoTime.getAsLong();
    }

    void add(DeadlineCheck check) {
        remove(check);
        check.previous = head;
        check.next = head.next;
        head.next.previous = check;
        head.next = check;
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
        long nowNanos = nanoTime.getAsLong();
        boolean wasHeldUp = nowNanos - lastRunNanos > 2 * periodNanos;
        lastRunNanos = nowNanos;
        hasSkipped = wasHeldUp && !hasSkipped;
        if (!hasSkipped) {
            sweep(nowNanos);
        }
    }

    /** Runs every check with this time. */
    void sweep(long nowNanos) {
        for (DeadlineCheck check = head.next; check != head; check = cursor) {
            cursor = check.next;
            try {
                check.check(nowNanos);
            } catch (RuntimeException e) {
                // The event loop would silently end the sweeps, and with them all timeouts.
                LOG.error("cannot check the deadlines of a connection", e);
                remove(check);
            }
        }
    }

    /** The deadlines of a connection or stream. Outside a sweeper it is a ring of its own. */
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

        /** Checks the deadlines. May remove this or any other check of the loop. */
        abstract void check(long nowNanos);
    }
}
