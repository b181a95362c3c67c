package io.neurocache.edge.reporting;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reply to one request to the catalog, kept until the reporter polls for it. Safe from any
 * thread. The first reply counts; later ones and those after a timeout are ignored.
 *
 * @param <T> the type of the reply
 */
final class PendingReply<T> implements Consumer<T> {
    private final AtomicReference<@Nullable T> answer = new AtomicReference<>();
    private final long deadlineNanos;
    private final Runnable wake;

    /**
     * Creates a pending reply.
     *
     * @param deadlineNanos when the request times out, by the reporter's clock
     * @param wake called when there is a reply
     */
    PendingReply(long deadlineNanos, Runnable wake) {
        this.deadlineNanos = deadlineNanos;
        this.wake = wake;
    }

    @Override
    public void accept(T given) {
        if (answer.compareAndSet(null, given)) {
            wake.run();
        }
    }

    /** Returns the reply; null if it has not arrived yet. */
    @Nullable T answer() {
        return answer.get();
    }

    /** Returns whether the deadline has passed without a reply. */
    boolean isTimedOut(long nowNanos) {
        return answer.get() == null && nowNanos - deadlineNanos >= 0;
    }

    /** Returns the nanoseconds until the deadline. */
    long left(long nowNanos) {
        return Math.max(0, deadlineNanos - nowNanos);
    }
}
