package io.neurocache.edge.cache.fill;

import io.neurocache.base.Budget;
import io.neurocache.base.Check;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the running {@linkplain Fill fills} and limits the number of background fills, for which
 * no client is waiting. Every other fill is limited by the memory budget of the exchange that
 * started it.
 *
 * <p>This class is thread-safe.
 */
final class FillBudget {
    /**
     * The number of header and key bytes that count as one unit of the budget. A background fill is
     * charged for these bytes on top of its base cost of one unit.
     */
    private static final int REQUEST_BYTES_PER_UNIT = 4096;

    private final AtomicInteger running = new AtomicInteger();

    /** The budget for background fills, guarded by its own monitor. */
    private final Budget unattended;

    FillBudget(int maxUnattended) {
        this.unattended = new Budget(maxUnattended);
    }

    void started() {
        running.incrementAndGet();
    }

    void ended() {
        Check.invariant(running.decrementAndGet() >= 0, "more fills ended than started");
    }

    /**
     * Charges a background fill to the client that caused it.
     *
     * @param onRevoked runs if the fill is later shed to make room. It may be called on any thread
     *     and must not block.
     * @return an account to pass to {@link #release}, or null if the budget is exhausted and this
     *     fill must be shed
     */
    Budget.@Nullable Account charge(FillRequest request, Runnable onRevoked) {
        long bytes = request.head().fields().sizeBytes() + request.key().length();
        synchronized (unattended) {
            Budget.Account account = unattended.open(request.caller().client(), onRevoked);
            if (account.charge(1 + bytes / REQUEST_BYTES_PER_UNIT)) {
                return account;
            }
            account.close();
            return null;
        }
    }

    /** Closes an account that was returned by {@link #charge}. */
    void release(Budget.Account account) {
        synchronized (unattended) {
            account.close();
        }
    }

    long heldBy(Object client) {
        synchronized (unattended) {
            return unattended.heldBy(client);
        }
    }

    int running() {
        return running.get();
    }

    /** Returns how much of the {@code max-fills} budget is in use. */
    int unattended() {
        synchronized (unattended) {
            return (int) unattended.used();
        }
    }
}
