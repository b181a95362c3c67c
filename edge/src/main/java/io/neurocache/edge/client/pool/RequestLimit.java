package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.base.Tally;
import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.client.Priority;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.client.pool.QueueOrder.Place;
import io.neurocache.edge.model.exchange.Standing.Kind;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The slots that {@code max-requests} allows at one origin, and the {@link FairQueue} of the
 * transfers that wait for them. A {@link ConnectionPool} cannot enforce this limit, because it sees
 * only one event loop, one server and one protocol. {@link QueueOrder} decides who goes next. This
 * class is thread-safe.
 *
 * <p>Routes may have different limits for the same origin. A request counts toward the limit of its
 * own route and toward every higher one. A route with a limit of 2 on a site with a limit of 8 thus
 * gets up to two of the site's eight slots.
 */
final class RequestLimit {
    /**
     * How many times a transfer may wait for the queue's timeout if its group is not crowded and
     * keeps getting slots. The last images of a large page need that long on a slow origin. An
     * upload that has been sent up to its end always waits that long, because it is costly to
     * repeat.
     */
    private static final int MAX_TIMEOUTS = 3;

    /** The state of a transfer that holds a slot or waits for one. */
    private static final class Claim {
        int max;
        Place place;
        int timeouts;

        /** Whether the transfer has held a slot before, and still has its connection. */
        final boolean isRunning;

        /** Whether another transfer of this group has got a slot since the last timeout. */
        boolean hasAdvanced;

        /** Schedules the callback for a granted slot. */
        Runnable onGranted = () -> {};

        /** Schedules the callback for the end of a wait without a slot. */
        Consumer<Rejection> onRejected = _ -> {};

        Claim(int max, Place place) {
            this.max = max;
            this.place = place;
            this.isRunning = place.transfer.isConnected();
        }
    }

    /** The reasons why a transfer has to stop waiting. */
    enum Rejection {
        FULL("the queue is full"),
        LATE("this request has waited too long for its turn"),
        CROWDED("too many requests like this one are waiting");

        final String text;

        Rejection(String text) {
            this.text = text;
        }
    }

    private final QueueOrder order = new QueueOrder();
    private final Tally<Kind> admitted = new Tally<>(Kind.class);
    private final Tally<Kind> sentBack = new Tally<>(Kind.class);
    private final Tally<Kind> refused = new Tally<>(Kind.class);
    private final FairQueue queue;
    private final Map<Transfer, Claim> claims = new HashMap<>();

    /** The number of occupied slots for each limit that their holders have. */
    private final NavigableMap<Integer, Integer> heldByLimit = new TreeMap<>();

    /** The limits of the latest configuration, or null if it has not changed yet. */
    private @Nullable Set<Integer> configured;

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
        admit(addClaim(transfer, max));
        return true;
    }

    /**
     * Counts a running transfer that has released its slot again, even if no slot is free. The
     * caller must later call {@link #release}.
     */
    synchronized void readmit(Transfer transfer, int max) {
        admit(addClaim(transfer, successorOf(max)));
    }

    private Claim addClaim(Transfer transfer, int max) {
        Claim claim = new Claim(max, order.enter(transfer));
        claims.put(transfer, claim);
        return claim;
    }

    private void admit(Claim claim) {
        order.admit(claim.place);
        count(claim.max, 1);
        if (!claim.isRunning) {
            tally(admitted, claim.place);
        }
    }

    private static void tally(Tally<Kind> tally, Place place) {
        if (place.priority != Priority.BACKGROUND) {
            tally.count(place.kind);
        }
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
            Consumer<Rejection> onRejected) {
        Claim claim = addClaim(transfer, max);
        claim.onGranted = () -> loop.execute(onGranted);
        claim.onRejected = why -> loop.execute(() -> onRejected.accept(why));
        enqueue(claim, loop);
        // Another event loop may have freed a slot since the caller tried to take one.
        if (hasRoom(max)) {
            serveWaiting();
        }
    }

    private void enqueue(Claim claim, EventLoop loop) {
        Place place = claim.place;
        for (Place overtaken : order.queue(place, claim.max, loop.ticker().nanoTime())) {
            reject(claim(overtaken.transfer), Rejection.CROWDED);
        }
        if (queue.isFull()) {
            List<Place> waiting =
                    queue.transfers().stream().map(each -> claim(each).place).toList();
            Place loser = QueueOrder.overflow(waiting, loop.ticker().nanoTime());
            boolean isSentBack = loser.isCrowded() && loser.mayBeSentBack();
            reject(claim(loser.transfer), isSentBack ? Rejection.CROWDED : Rejection.FULL);
        }
        queue.add(
                place.transfer,
                loop,
                () -> reject(claim, Rejection.FULL),
                () -> checkTimeout(claim));
    }

    private synchronized void checkTimeout(Claim claim) {
        if (!queue.contains(claim.place.transfer)) {
            return;
        }
        boolean mayWaitLonger = claim.isRunning || (claim.hasAdvanced && !claim.place.isCrowded());
        if (mayWaitLonger && ++claim.timeouts < MAX_TIMEOUTS) {
            claim.hasAdvanced = false;
        } else {
            reject(claim, Rejection.LATE);
        }
    }

    private void reject(Claim claim, Rejection why) {
        tally(why == Rejection.CROWDED ? sentBack : refused, claim.place);
        release(claim.place.transfer);
        claim.onRejected.accept(why);
    }

    /**
     * Queues a waiting transfer again if its priority has changed. This method must be called on
     * the transfer's event loop.
     */
    synchronized void reprioritize(Transfer transfer, EventLoop loop) {
        if (queue.contains(transfer) && claim(transfer).place.priority != transfer.priority()) {
            Claim claim = claim(transfer);
            queue.remove(transfer);
            order.leave(claim.place);
            claim.place = order.enter(transfer);
            enqueue(claim, loop);
        }
    }

    synchronized QueueReport report() {
        var waiting = new Tally<>(Kind.class);
        queue.transfers().forEach(each -> tally(waiting, claim(each).place));
        Map<Kind, QueueReport.Counts> kinds = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            kinds.put(
                    kind,
                    new QueueReport.Counts(
                            (int) waiting.of(kind),
                            admitted.of(kind),
                            sentBack.of(kind),
                            refused.of(kind)));
        }
        return new QueueReport(kinds, order.crowdingTool());
    }

    /** Frees a transfer's slot or its place in the queue. Does nothing if it has neither. */
    synchronized void release(Transfer transfer) {
        Claim claim = claims.remove(transfer);
        if (claim == null) {
            return;
        }
        order.leave(claim.place);
        if (queue.contains(transfer)) {
            queue.remove(transfer);
        } else {
            count(claim.max, -1);
            serveWaiting();
        }
    }

    synchronized boolean hasWaiting() {
        return !queue.isEmpty();
    }

    /** Applies a new configuration to the running and waiting transfers. */
    synchronized void configure(Set<Integer> limits) {
        configured = limits;
        heldByLimit.clear();
        claims.forEach((transfer, claim) -> {
            claim.max = successorOf(claim.max);
            if (!queue.contains(transfer)) {
                count(claim.max, 1);
            }
        });
        serveWaiting();
    }

    /**
     * Returns the limit of a transfer that started under the given one. If that limit no longer
     * exists, the transfer adopts the highest one, or is freed from its limit if there is none.
     */
    synchronized int successorOf(int max) {
        if (configured == null || configured.contains(max)) {
            return max;
        }
        return configured.isEmpty() ? Integer.MAX_VALUE : Collections.max(configured);
    }

    private void serveWaiting() {
        for (Place next = nextWithRoom(); next != null; next = nextWithRoom()) {
            Claim claim = claim(next.transfer);
            queue.remove(next.transfer);
            admit(claim);
            next.waitingInGroup().forEach(other -> claim(other.transfer).hasAdvanced = true);
            claim.onGranted.run();
        }
    }

    private @Nullable Place nextWithRoom() {
        return QueueOrder.next(
                queue.transfers().stream()
                        .map(this::claim)
                        .filter(each -> hasRoom(each.max))
                        .map(each -> each.place)
                        .toList());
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
