package io.neurocache.edge.client;

import io.neurocache.base.Check;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number of bytes that all responses together may buffer. Safe from any thread. */
public final class BufferBudget {
    private final long max;
    private final AtomicLong used = new AtomicLong();

    public BufferBudget(long max) {
        this.max = max;
    }

    /**
     * Reserves space, to be {@linkplain #release released} later. Returns false if the budget is
     * exhausted.
     */
    public boolean reserve(long bytes) {
        if (used.addAndGet(bytes) <= max) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    public void release(long bytes) {
        Check.invariant(used.addAndGet(-bytes) >= 0, "more bytes released than reserved");
    }
}
