package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.pool.RequestLimit.Rejection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt's slot under {@code max-requests}, or its wait for that slot. If several origins
 * could serve the attempt and all are full, it waits in the queue of each, and takes the first slot
 * that becomes free.
 *
 * <p>A transfer keeps its slot for as long as it occupies the origin, even if it is a WebSocket. So
 * that one client cannot lock out the others this way, a transfer that its client keeps open checks
 * once per second whether it has to {@linkplain RequestLimit#shed make room}.
 */
final class LimitedSlot {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final Transfer transfer;
    private final int max;
    private final PoolCounters counters;

    /** The limits that could still grant the slot, each with its origin's preferred server. */
    private final Map<RequestLimit, OriginServer> candidates = new LinkedHashMap<>();

    private boolean isWaiting;
    private @Nullable RequestLimit granted;
    private @Nullable Future<?> checks;

    /**
     * Creates a slot that has not been acquired yet. The caller must eventually {@link #close} it.
     *
     * @param servers the servers that could serve the attempt, in order of preference
     */
    LimitedSlot(
            FailoverCall.Context context,
            EventLoop loop,
            Transfer transfer,
            int max,
            List<OriginServer> servers) {
        this.loop = loop;
        this.transfer = transfer;
        this.max = max;
        this.counters = context.pools().counters();
        servers.forEach(server ->
                candidates.putIfAbsent(context.limits().of(server.origin.address), server));
    }

    /** Takes the first free slot and returns its server, or returns null if all are full. */
    @Nullable OriginServer tryAcquire() {
        for (Map.Entry<RequestLimit, OriginServer> each : candidates.entrySet()) {
            if (each.getKey().tryAcquire(transfer, max)) {
                hold(each.getKey());
                return each.getValue();
            }
        }
        return null;
    }

    /**
     * Waits for a slot. Unless the slot is closed first, exactly one callback runs in a later task.
     *
     * @param onRejected receives the reason why the wait has ended without a slot
     */
    void await(Consumer<OriginServer> onGranted, Consumer<Rejection> onRejected) {
        isWaiting = true;
        counters.holding.increment();
        candidates.forEach((limit, server) -> {
            Runnable grant =
                    () -> {
                        if (candidates.remove(limit) != null) {
                            stopWaiting();
                            hold(limit);
                            onGranted.accept(server);
                        }
                    };
            limit.await(transfer, max, loop, grant, reason -> leave(limit, reason, onRejected));
        });
    }

    private void leave(RequestLimit limit, Rejection reason, Consumer<Rejection> onRejected) {
        if (candidates.remove(limit) != null) {
            // Another queue would hold a request that could be getting a stale response instead.
            if (candidates.isEmpty() || reason == Rejection.CROWDED) {
                onRejected.accept(reason);
            }
        }
    }

    /** Tells the queues that the transfer's priority has changed. */
    void reprioritize() {
        candidates.keySet().forEach(limit -> limit.reprioritize(transfer, loop));
    }

    private void hold(RequestLimit limit) {
        granted = limit;
        Runnable check =
                () -> {
                    if (transfer.isKeptOpen(CHECK_NANOS)
                            && limit.shed(transfer, loop.ticker().nanoTime())) {
                        transfer.owner().onRevoked();
                    }
                };
        checks = loop.scheduleAtFixedRate(check, CHECK_NANOS, CHECK_NANOS, TimeUnit.NANOSECONDS);
    }

    boolean isGranted() {
        return granted != null;
    }

    private void stopWaiting() {
        if (isWaiting) {
            isWaiting = false;
            counters.holding.decrement();
            candidates.keySet().forEach(limit -> limit.release(transfer));
            candidates.clear();
        }
    }

    /** Frees the slot, or ends the wait for it. */
    void close() {
        stopWaiting();
        if (checks != null) {
            checks.cancel(false);
        }
        if (granted != null) {
            granted.release(transfer);
        }
    }
}
