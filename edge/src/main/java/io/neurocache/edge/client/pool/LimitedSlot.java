package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.pool.RequestLimit.Rejection;
import io.neurocache.edge.http.ResponseHead;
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
 * <p>Every attempt needs a slot to start, but holds it only while the origin sets the {@link Pace}.
 *
 * <pre>
 * from       to         cause
 * NEW        HELD       a slot is free
 * NEW        QUEUED     no slot is free
 * QUEUED     HELD       a queue grants a slot
 * HELD       RELEASED   the client sets the pace, the response is an endless stream, or the
 *                       client left five seconds ago
 * RELEASED   HELD       none of these applies any longer, or the request body ends
 * RELEASED   REQUEUED   the request body is about to end, and no slot is free
 * REQUEUED   HELD       the queue grants a slot
 * REQUEUED   RELEASED   the response is an endless stream
 * any        CLOSED     the attempt has ended
 * </pre>
 *
 * <p>The end of a request body waits for a slot, because it starts the origin's work. Otherwise, a
 * client could send many bodies up to their last byte, and then complete them all at once. Work
 * that has already started cannot be made to wait, so it counts again even above the limit.
 */
final class LimitedSlot {
    /**
     * How long a request counts after its client has left. Most origins keep working on such a
     * request, but one that takes even longer is probably a long poll.
     */
    private static final long LEFT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Where a request stands in relation to its slot. */
    private enum State {
        NEW,
        QUEUED,
        HELD,
        RELEASED,
        REQUEUED,
        CLOSED
    }

    private final EventLoop loop;
    private final Transfer transfer;
    private final int max;
    private final PoolCounters counters;
    private final Runnable onExpired;
    private final Pace pace;

    /** The limits that could still grant the slot, each with its origin's preferred server. */
    private final Map<RequestLimit, OriginServer> candidates = new LinkedHashMap<>();

    private State state = State.NEW;

    /** The limit that has let the attempt start, or null if none has yet. */
    private @Nullable RequestLimit granted;

    private boolean isEndless;

    /** The timer that started when the last client left, or null while a client is waiting. */
    private @Nullable Future<?> expiry;

    private boolean isExpired;

    /**
     * Creates a slot that has not been acquired yet. The caller must eventually {@link #close} it.
     *
     * @param servers the servers that could serve the attempt, in order of preference
     * @param onExpired runs when the attempt has stopped counting because its client has left
     */
    LimitedSlot(
            FailoverCall.Context context,
            EventLoop loop,
            Transfer transfer,
            int max,
            List<OriginServer> servers,
            Runnable onExpired) {
        this.loop = loop;
        this.transfer = transfer;
        this.max = max;
        this.counters = context.pools().counters();
        this.onExpired = onExpired;
        this.pace = new Pace(loop, this::update);
        servers.forEach(server ->
                candidates.putIfAbsent(context.limits().of(server.origin.address), server));
    }

    /** Takes the first free slot and returns its server, or returns null if all are full. */
    @Nullable OriginServer tryAcquire() {
        for (Map.Entry<RequestLimit, OriginServer> each : candidates.entrySet()) {
            if (each.getKey().tryAcquire(transfer, max)) {
                OriginServer server = each.getValue();
                hold(each.getKey());
                return server;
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
        state = State.QUEUED;
        counters.holding.increment();
        candidates.forEach((limit, server) -> {
            Runnable grant =
                    () -> {
                        if (candidates.remove(limit) != null) {
                            leaveQueues();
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

    private void leaveQueues() {
        counters.holding.decrement();
        candidates.keySet().forEach(limit -> limit.release(transfer));
        candidates.clear();
    }

    /** Tells the queues that the transfer's priority has changed. */
    void reprioritize() {
        candidates.keySet().forEach(limit -> limit.reprioritize(transfer, loop));
    }

    private void hold(RequestLimit limit) {
        state = State.HELD;
        granted = limit;
        candidates.clear();
        pace.reset();
        update();
    }

    /** Returns whether the attempt has been allowed to start. It may hold no slot by now. */
    boolean isGranted() {
        return granted != null;
    }

    boolean isHeld() {
        return state == State.HELD;
    }

    /** Returns whether the attempt holds a slot while other requests are waiting for one. */
    boolean keepsOthersWaiting() {
        return isHeld() && granted != null && granted.hasWaiting();
    }

    /**
     * Returns whether the end of the request body may be sent now. If not, the attempt waits for a
     * slot, and then {@linkplain Transfer#flushBody flushes} the body.
     *
     * @param onRejected receives the reason why the wait has ended without a slot
     */
    boolean admitsEndOfBody(Consumer<Rejection> onRejected) {
        RequestLimit limit = granted;
        if (limit == null || isEndless || state != State.RELEASED) {
            return state != State.REQUEUED;
        }
        int current = limit.successorOf(max);
        if (limit.tryAcquire(transfer, current)) {
            hold(limit);
            return true;
        }
        state = State.REQUEUED;
        Runnable grant =
                () -> {
                    if (state == State.REQUEUED) {
                        hold(limit);
                        transfer.flushBody();
                    }
                };
        Consumer<Rejection> reject =
                reason -> {
                    if (state == State.REQUEUED) {
                        onRejected.accept(reason);
                    }
                };
        limit.await(transfer, current, loop, grant, reject);
        return false;
    }

    /** Frees the slot for good if the response is an endless stream. */
    void responded(ResponseHead response) {
        boolean wasRequeued = state == State.REQUEUED;
        isEndless = ResponseFraming.isEndless(response);
        update();
        if (wasRequeued) {
            transfer.flushBody();
        }
    }

    /** Frees the slot or counts it again, according to what the transfer is now waiting for. */
    void update() {
        RequestLimit limit = granted;
        if (limit == null || state == State.CLOSED) {
            return;
        }
        watchAttendance();
        boolean isExempt = isEndless || isExpired;
        if (isExempt) {
            pace.reset();
        } else if (state == State.REQUEUED) {
            return;
        } else {
            pace.await(transfer.awaitedSide());
        }
        boolean counts = !isExempt && pace.slower() == Pace.Side.ORIGIN;
        if (counts && state == State.RELEASED) {
            state = State.HELD;
            limit.readmit(transfer, max);
        } else if (!counts && state != State.RELEASED) {
            state = State.RELEASED;
            limit.release(transfer);
        }
    }

    private void watchAttendance() {
        if (!transfer.isUnattended()) {
            stopExpiry();
        } else if (expiry == null) {
            expiry = loop.schedule(this::expire, LEFT_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void expire() {
        isExpired = true;
        update();
        onExpired.run();
    }

    private void stopExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
            expiry = null;
            isExpired = false;
        }
    }

    /** Frees the slot, or ends the wait for it. */
    void close() {
        if (state == State.QUEUED) {
            leaveQueues();
        }
        state = State.CLOSED;
        pace.reset();
        stopExpiry();
        if (granted != null) {
            granted.release(transfer);
        }
    }
}
