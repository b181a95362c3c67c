package io.neurocache.edge.server;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all deadline checks of one event loop, once per period. Confined to that loop.
 *
 * <p>A sweep costs a few nanoseconds per connection and nothing per request, whereas individual
 * timers would be set and cancelled with every request. Deadlines fire late by at most one period.
 */
final class DeadlineSweeper implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlineSweeper.class);

    private @Nullable DeadlineCheck first;
    private @Nullable DeadlineCheck cursor;

    void add(DeadlineCheck deadlineCheck) {
        if (deadlineCheck.watched) {
            return;
        }
        deadlineCheck.watched = true;
        deadlineCheck.previous = null;
        deadlineCheck.next = first;
        if (first != null) {
            first.previous = deadlineCheck;
        }
        first = deadlineCheck;
    }

    // Checks are nodes of a linked list, so they are compared by identity.
    @SuppressWarnings("ReferenceEquality")
    void remove(DeadlineCheck deadlineCheck) {
        if (!deadlineCheck.watched) {
            return;
        }
        deadlineCheck.watched = false;
        if (cursor == deadlineCheck) {
            cursor = deadlineCheck.next;
        }
        if (deadlineCheck.previous == null) {
            first = deadlineCheck.next;
        } else {
            deadlineCheck.previous.next = deadlineCheck.next;
        }
        if (deadlineCheck.next != null) {
            deadlineCheck.next.previous = deadlineCheck.previous;
        }
        deadlineCheck.previous = null;
        deadlineCheck.next = null;
    }

    @Override
    public void run() {
        long nowNanos = System.nanoTime();
        DeadlineCheck deadlineCheck = first;
        while (deadlineCheck != null) {
            cursor = deadlineCheck.next;
            try {
                deadlineCheck.check(nowNanos);
            } catch (RuntimeException e) {
                // The event loop would silently end the sweeps, and with them all timeouts.
                LOG.error("cannot check the deadlines of a connection", e);
                remove(deadlineCheck);
            }
            deadlineCheck = cursor;
        }
        cursor = null;
    }

    /**
     * Deadlines that the {@link DeadlineSweeper} of an event loop checks periodically. Confined to
     * that loop.
     */
    abstract static class DeadlineCheck {
        @Nullable DeadlineCheck previous;
        @Nullable DeadlineCheck next;
        boolean watched;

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
