package io.neurocache.edge.reporting;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The one request to the catalog that a reporter has in flight. Its reply may arrive on any thread,
 * and is handled when the reporter polls. The first reply counts; later ones and those after a
 * timeout are ignored.
 */
final class PendingReply {
    static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final Runnable wake;
    private @Nullable Request<?> request;

    /** Continues on the reporter's thread. */
    interface Handler<T> {
        /** Handles the reply, or null after a timeout. */
        void handle(@Nullable T reply, long nowNanos);
    }

    private record Request<T>(
            AtomicReference<@Nullable T> reply, long deadlineNanos, Handler<T> handler) {}

    PendingReply(Runnable wake) {
        this.wake = wake;
    }

    /** Returns the callback for a request that is sent now. */
    <T> Consumer<T> expect(long nowNanos, Handler<T> handler) {
        AtomicReference<@Nullable T> reply = new AtomicReference<>();
        request = new Request<>(reply, nowNanos + TIMEOUT_NANOS, handler);
        return given -> {
            if (reply.compareAndSet(null, given)) {
                wake.run();
            }
        };
    }

    boolean isExpected() {
        return request != null;
    }

    void cancel() {
        request = null;
    }

    /**
     * Handles a reply or a timeout. Returns the nanoseconds left if it still waits, otherwise 0.
     */
    long poll(long nowNanos) {
        return request == null ? 0 : poll(request, nowNanos);
    }

    private <T> long poll(Request<T> sent, long nowNanos) {
        T reply = sent.reply.get();
        if (reply == null && sent.deadlineNanos - nowNanos > 0) {
            return sent.deadlineNanos - nowNanos;
        }
        request = null;
        sent.handler.handle(reply, nowNanos);
        return 0;
    }
}
