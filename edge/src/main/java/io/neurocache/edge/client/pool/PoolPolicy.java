package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.Priority;
import io.neurocache.edge.client.pool.Connector.Sharing;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling decisions of a {@link ConnectionPool}: how to serve a request, which queued
 * request goes next, and which request gives up its slot when the pool is full. All methods are
 * pure functions, which neither modify state nor read a clock. The pool supplies the inputs and
 * acts on the results.
 */
final class PoolPolicy {
    /**
     * The minimum time that a request holds its slot before it can be revoked. A fast origin
     * responds well within this time.
     */
    private static final long MIN_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The state of a pool, as it applies to a request that cannot use any idle HTTP/1.1 connection.
     *
     * @param hasFreeSlot whether the pool is below its limit
     * @param mayEvict whether an idle connection may be closed to free its slot
     * @param hasSharedRoom whether a shared connection can accept the request now
     * @param sharing how requests are expected to share the next connection
     * @param isOpening whether a connection with the request's TLS server name is being opened.
     *     This condition takes linear time to check and is evaluated only if the decision depends
     *     on it.
     */
    record Offer(
            boolean hasFreeSlot,
            boolean mayEvict,
            boolean hasSharedRoom,
            Sharing sharing,
            BooleanSupplier isOpening) {}

    /** The ways in which a pool can serve a request. */
    enum Placement {
        /** Send the request on a shared connection that has room. */
        SHARE,
        /** Open a new connection for the request. */
        OPEN,
        /** Close the connection that has been idle the longest, and then decide again. */
        EVICT,
        /** Leave the request waiting in the queue. */
        WAIT
    }

    /** The action that a full pool takes to free a slot for a waiting client. */
    sealed interface Relief<T> {
        /** The request that holds the slot is aborted. */
        record Revoke<T>(T holder) implements Relief<T> {}

        /**
         * The request that holds the slot continues as a long-lived stream, which does not need a
         * slot.
         */
        record Stream<T>(T holder) implements Relief<T> {}

        /** All requests keep their slots, and the client continues to wait. */
        record None<T>() implements Relief<T> {}
    }

    private PoolPolicy() {}

    /**
     * Decides how to serve a request. No new connection is opened if the request can expect to
     * share a connection soon.
     */
    static Placement place(Offer offer) {
        if (!offer.hasFreeSlot()) {
            return offer.mayEvict() ? Placement.EVICT : Placement.WAIT;
        }
        if (offer.hasSharedRoom()) {
            return Placement.SHARE;
        }
        return switch (offer.sharing()) {
            case EXCLUSIVE -> Placement.OPEN;
            case MULTIPLEXED -> offer.isOpening().getAsBoolean() ? Placement.WAIT : Placement.OPEN;
            case SINGLE -> Placement.WAIT;
        };
    }

    /**
     * Returns the next request to serve, or null if none is waiting. It is the oldest one of the
     * clients that hold the fewest slots, but background requests go last. This method takes linear
     * time.
     *
     * @param waiting the waiting requests, oldest first
     */
    static <T extends Slots.Holder> @Nullable T nextInLine(Iterable<T> waiting, Slots<T> slots) {
        T next = null;
        boolean isNextWanted = false;
        int fewest = Integer.MAX_VALUE;
        for (T each : waiting) {
            boolean isWanted = each.priority() != Priority.BACKGROUND;
            int held = slots.heldBy(each.client());
            if (isWanted == isNextWanted ? held < fewest : isWanted) {
                next = each;
                isNextWanted = isWanted;
                fewest = held;
            }
            if (held == 0 && isWanted) {
                break;
            }
        }
        return next;
    }

    /**
     * Decides which request in a full pool gives up its slot to a waiting client. This method takes
     * linear time.
     *
     * <ol>
     *   <li>If another client holds far more slots, that client's oldest request is revoked,
     *       provided that it has been running for at least a second. If other clients may be
     *       reading its response, the request becomes a long-lived stream instead.
     *   <li>Otherwise, if the waiting client holds only a few slots, a request from another client
     *       becomes a long-lived stream. Only requests that are not waiting for the origin to start
     *       responding qualify: those that are still sending a body, are paused by their reader, or
     *       are receiving a long response.
     * </ol>
     *
     * @param max the total number of slots in the pool
     */
    static <T extends Slots.Holder> Relief<T> relieve(
            Slots<T> slots, Object client, int max, long nowNanos) {
        long cutoffNanos = nowNanos - MIN_HOLD_NANOS;
        T excess = slots.excess(client, max, each -> each.wasConnectedAt(cutoffNanos));
        if (excess != null) {
            return excess.mayBeShared() ? new Relief.Stream<>(excess) : new Relief.Revoke<>(excess);
        }
        if (slots.heldBy(client) >= Slots.few(max)) {
            return new Relief.None<>();
        }
        T slow = slots.oldest(each -> !each.client().equals(client) && isSlow(each, cutoffNanos));
        return slow == null ? new Relief.None<>() : new Relief.Stream<>(slow);
    }

    /** Returns whether a request is slow for a reason other than the origin's processing time. */
    private static boolean isSlow(Slots.Holder holder, long cutoffNanos) {
        return holder.isHeldUpByClient()
                || (holder.hasResponse() && holder.wasConnectedAt(cutoffNanos));
    }
}
