package io.neurocache.edge.client.pool;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Tracks the health of the addresses of origins or peers. Safe from any thread: all event loops
 * share it.
 *
 * <p>The state of an address is an immutable record that is replaced atomically. An event loop that
 * still sees the old one merely tries addresses in an outdated order.
 *
 * @param <A> the type of an address
 */
final class HealthTracker<A> {
    /**
     * The state of an address that failed recently.
     *
     * @param failures consecutive failures that were counted; 0 if only the health path failed
     * @param untilNanos the end of its penalty, during which it is tried last
     * @param rejected whether the last response of its health path was an error
     */
    private record Doubt(int failures, long untilNanos, boolean rejected) {
        static final Doubt NONE = new Doubt(0, 0, false);
    }

    private static final int MAX_DOUBLINGS = 30;

    /** How long after its penalty an unused address still counts as failing. */
    static final Duration OUTAGE = Duration.ofMinutes(5);

    private final ConcurrentMap<A, Doubt> doubts = new ConcurrentHashMap<>();
    private final Duration firstPenalty;
    private final Duration maxPenalty;
    private final LongSupplier nanoTime;

    HealthTracker(Duration firstPenalty, Duration maxPenalty, LongSupplier nanoTime) {
        this.firstPenalty = firstPenalty;
        this.maxPenalty = maxPenalty;
        this.nanoTime = nanoTime;
    }

    /** Returns the addresses in the order to try them: as configured, but failing ones last. */
    List<A> order(List<A> addresses) {
        if (doubts.isEmpty() || addresses.size() == 1) {
            return addresses;
        }
        long now = nanoTime.getAsLong();
        List<A> ordered = new ArrayList<>(addresses);
        ordered.sort(Comparator.comparingLong(address -> rank(address, now)));
        return ordered;
    }

    /** Records a call with a response. */
    void succeeded(A address) {
        if (!doubts.isEmpty()) {
            change(address, old -> new Doubt(0, 0, old.rejected));
        }
    }

    /** Records a call without a response. */
    void failed(A address) {
        long now = nanoTime.getAsLong();
        change(address, old -> blame(old, now));
    }

    /** Records a successful probe. */
    void probeSucceeded(A address) {
        change(address, _ -> Doubt.NONE);
    }

    /** Records a failed probe. */
    void probeFailed(A address) {
        change(address, old -> new Doubt(old.failures, old.untilNanos, true));
    }

    /** Returns whether the last calls to all addresses failed. */
    boolean areFailing(List<A> addresses) {
        if (doubts.isEmpty()) {
            return false;
        }
        long now = nanoTime.getAsLong();
        for (A address : addresses) {
            Doubt doubt = doubts.get(address);
            if (doubt == null || doubt.failures == 0 || now - doubt.untilNanos > OUTAGE.toNanos()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns true if the caller should try failing addresses again, because a penalty is over.
     * This counts as one more failure until a call succeeds, so that the next retry waits longer.
     */
    boolean takeRetry(List<A> addresses) {
        long now = nanoTime.getAsLong();
        for (A address : addresses) {
            Doubt doubt = doubts.get(address);
            if (doubt != null
                    && now - doubt.untilNanos >= 0
                    && doubts.replace(address, doubt, blame(doubt, now))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of consecutive failures that were counted. */
    int failures(A address) {
        return doubts.getOrDefault(address, Doubt.NONE).failures;
    }

    /** Returns the rest of the penalty of an address; 0 if it is healthy. */
    long leftNanos(A address) {
        return rank(address, nanoTime.getAsLong());
    }

    /** Removes the state of an address that is no longer used. */
    void remove(A address) {
        doubts.remove(address);
    }

    /** Counts a failure, but only one per penalty: concurrent calls fail for the same reason. */
    private Doubt blame(Doubt old, long now) {
        if (old.failures > 0 && now - old.untilNanos < 0) {
            return old;
        }
        int doublings = Math.min(old.failures, MAX_DOUBLINGS);
        long penalty = firstPenalty.toNanos();
        long max = maxPenalty.toNanos();
        for (int i = 0; i < doublings && penalty < max; i++) {
            penalty *= 2;
        }
        return new Doubt(old.failures + 1, now + Math.min(penalty, max), old.rejected);
    }

    private void change(A address, UnaryOperator<Doubt> to) {
        doubts.compute(
                address,
                (_, old) -> {
                    Doubt changed = to.apply(old == null ? Doubt.NONE : old);
                    return changed.equals(Doubt.NONE) ? null : changed;
                });
    }

    /**
     * Returns 0 for a healthy address. Failing ones rank after those, ordered by the end of their
     * penalty.
     */
    private long rank(A address, long now) {
        Doubt doubt = doubts.get(address);
        if (doubt == null) {
            return 0;
        }
        long left = doubt.failures > 0 ? Math.max(0, doubt.untilNanos - now) : 0;
        return doubt.rejected ? left + maxPenalty.toNanos() : left;
    }
}
