package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.client.Priority;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The slots that {@code max-requests} allows at one origin, and the {@link FairQueue} of the
 * transfers that wait for them. A {@link ConnectionPool} cannot enforce this limit, because it sees
 * only one event loop, one server and one protocol. This class is thread-safe.
 *
 * <p>Routes may have different limits for the same origin. A request counts toward the limit of its
 * own route and toward every higher one. A route with a limit of 2 on a site with a limit of 8 thus
 * gets up to two of the site's eight slots.
 */
final class RequestLimit {
    /**
     * How many times a transfer may wait for the queue's timeout if its client's other transfers
     * keep getting slots. The last images of a large page need that long on a slow origin.
     */
    private static final int MAX_TIMEOUTS = 3;

    /** How long a visitor must have waited before another client's transfer is aborted for them. */
    private static final long STARVED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The state of a transfer that holds a slot or waits for one. */
    private static final class Claim {
        int max;
        long queuedNanos;
        int timeouts;

        /** Whether another transfer of this client has got a slot since the last timeout. */
        boolean hasAdvanced;

        Runnable onGranted = () -> {};

        Claim(int max) {
            this.max = max;
        }
    }

    private final Slots<Transfer> slots = new Slots<>();
    private final FairQueue queue;
    private final Map<Transfer, Claim> claims = new HashMap<>();

    /** The number of occupied slots for each limit that their holders have. */
    private final NavigableMap<Integer, Integer> heldByLimit = new TreeMap<>();

    RequestLimit(Pooling limits) {
        this.queue = new FairQueue(limits);
    }

    /**
     * Takes a slot if one is free. If this method returns true, the caller must later call {@link
     * #release}.
     */
    synchronized boolean tryAcquire(Transfer transfer, int max) {
        if (!hasRoom(max)) {
            return false;
        }
        claims.put(transfer, new Claim(max));
        slots.add(transfer);
        count(max, 1);
        return true;
    }

    /** Returns whether a slot is free, and another one too unless the limit is 1. */
    synchronized boolean hasSpareSlot(int max) {
        if (max == 1) {
            return hasRoom(max);
        }
        count(max, 1);
        boolean hasRoom = hasRoom(max);
        count(max, -1);
        return hasRoom;
    }

    /**
     * Queues a transfer for a slot. The callbacks run in later tasks on the transfer's event loop.
     * Whatever the outcome, the caller must call {@link #release}.
     *
     * @param onRejected receives the reason why the transfer has to stop waiting
     */
    synchronized void await(
            Transfer transfer,
            int max,
            EventLoop loop,
            Runnable onGranted,
            Consumer<String> onRejected) {
        Claim claim = new Claim(max);
        claim.queuedNanos = loop.ticker().nanoTime();
        claim.onGranted = () -> loop.execute(onGranted);
        claims.put(transfer, claim);
        Runnable full = () -> loop.execute(() -> onRejected.accept("the queue is full"));
        Runnable late =
                () -> {
                    if (isOverdue(transfer)) {
                        onRejected.accept("this request has waited too long for its turn");
                    }
                };
        queue.add(transfer, loop, full, late);
        // Another event loop may have freed a slot since the caller tried to take one.
        serveWaiting();
    }

    private synchronized boolean isOverdue(Transfer transfer) {
        if (!queue.contains(transfer)) {
            return false;
        }
        Claim claim = claim(transfer);
        boolean mayStay = claim.hasAdvanced && ++claim.timeouts < MAX_TIMEOUTS;
        claim.hasAdvanced = false;
        return !mayStay;
    }

    /** Frees a transfer's slot or its place in the queue. Does nothing if it has neither. */
    synchronized void release(Transfer transfer) {
        Claim claim = claims.remove(transfer);
        if (queue.contains(transfer)) {
            queue.remove(transfer);
        } else if (claim != null) {
            slots.remove(transfer);
            count(claim.max, -1);
            serveWaiting();
        }
    }

    /**
     * Passes a transfer's slot on if a visitor has long been waiting for it, and holds far fewer
     * slots than the transfer's client. If this method returns true, the caller must abort the
     * transfer.
     */
    synchronized boolean shed(Transfer holder, long nowNanos) {
        int max = claim(holder).max;
        count(max, -1);
        Transfer next = nextWithRoom();
        count(max, 1);
        boolean isOwed =
                next != null
                        && next.priority() == Priority.VISITOR
                        && nowNanos - claim(next).queuedNanos >= STARVED_NANOS
                        && slots.heldBy(holder.client())
                                > slots.heldBy(next.client()) + Slots.few(max);
        if (isOwed) {
            release(holder);
        }
        return isOwed;
    }

    /**
     * Applies a new configuration to the running and waiting transfers. A transfer whose limit no
     * longer exists adopts the highest one, or is freed from its limit if there is none.
     */
    synchronized void configure(Set<Integer> limits) {
        heldByLimit.clear();
        claims.forEach((transfer, claim) -> {
            if (!limits.contains(claim.max)) {
                claim.max = limits.isEmpty() ? Integer.MAX_VALUE : Collections.max(limits);
            }
            if (!queue.contains(transfer)) {
                count(claim.max, 1);
            }
        });
        serveWaiting();
    }

    private void serveWaiting() {
        for (Transfer next = nextWithRoom(); next != null; next = nextWithRoom()) {
            Claim claim = claim(next);
            queue.remove(next);
            slots.add(next);
            count(claim.max, 1);
            for (Transfer other : queue.transfers()) {
                if (other.client().equals(next.client())) {
                    claim(other).hasAdvanced = true;
                }
            }
            claim.onGranted.run();
        }
    }

    private @Nullable Transfer nextWithRoom() {
        return PoolPolicy.nextInLine(
                queue.transfers().stream().filter(each -> hasRoom(claim(each).max)).toList(),
                slots);
    }

    /** Returns whether one more request fits under the given limit and under every higher one. */
    private boolean hasRoom(int max) {
        int held = 0;
        for (Map.Entry<Integer, Integer> each : heldByLimit.entrySet()) {
            held += each.getValue();
            if (held >= Math.max(max, each.getKey())) {
                return false;
            }
        }
        return true;
    }

    private void count(int max, int change) {
        heldByLimit.merge(max, change, (old, _) -> old + change == 0 ? null : old + change);
    }

    private Claim claim(Transfer transfer) {
        return Objects.requireNonNull(claims.get(transfer));
    }
}
