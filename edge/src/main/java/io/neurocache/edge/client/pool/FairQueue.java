package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.base.Budget;
import io.neurocache.edge.client.OriginOptions.Pooling;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The transfers that are waiting for a slot in a {@link ConnectionPool} or a {@link RequestLimit}.
 * The queue limits their number and their time, but does not decide which of them goes next. This
 * class is not thread-safe.
 */
final class FairQueue {
    /** A queued transfer's account in the budget, and the timer that limits its wait. */
    private record Waiter(Budget.Account place, Future<?> timer) {}

    private final Budget places;
    private final long timeoutNanos;
    private final Map<Transfer, Waiter> waiting = new LinkedHashMap<>();

    FairQueue(Pooling limits) {
        this.places = new Budget(limits.maxWaiting());
        this.timeoutNanos = limits.waitTimeout().toNanos();
    }

    /**
     * Adds a transfer, which stays in the queue until it is {@linkplain #remove removed}. This
     * method must be called on the transfer's event loop.
     *
     * @param onFull runs if the transfer loses its place because the queue is full. This happens
     *     within this call, or within a later call that adds another transfer.
     * @param onLate runs on the event loop each time the transfer has waited for the timeout
     */
    void add(Transfer transfer, EventLoop loop, Runnable onFull, Runnable onLate) {
        Budget.Account place = places.open(transfer.client(), onFull);
        Future<?> timer =
                loop.scheduleAtFixedRate(onLate, timeoutNanos, timeoutNanos, TimeUnit.NANOSECONDS);
        waiting.put(transfer, new Waiter(place, timer));
        if (!place.charge(1)) {
            onFull.run();
        }
    }

    /** Removes a transfer, if it is in the queue. */
    void remove(Transfer transfer) {
        Waiter waiter = waiting.remove(transfer);
        if (waiter != null) {
            waiter.place.close();
            waiter.timer.cancel(false);
        }
    }

    /** Returns a view of the waiting transfers, oldest first. */
    Set<Transfer> transfers() {
        return waiting.keySet();
    }

    boolean contains(Transfer transfer) {
        return waiting.containsKey(transfer);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean isFull() {
        return places.available() == 0;
    }
}
