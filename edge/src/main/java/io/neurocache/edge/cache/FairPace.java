package io.neurocache.edge.cache;

import io.neurocache.base.Hashes;
import io.neurocache.edge.cache.audit.Network;
import io.neurocache.edge.model.environment.SteadyClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A leaky-bucket rate limiter that allows each network at most a quarter of the total rate. Each
 * event adds a duration to a backlog, which drains as time passes. Networks are hashed into a fixed
 * number of slots, and networks in the same slot share one limit.
 *
 * <p>This class is thread-safe and takes no locks. Concurrent callers may each exceed a limit by
 * one event.
 */
final class FairPace {
    static final int SLOTS = 128;

    private static final int SHARES = 4;
    private static final int TOTAL = SLOTS;

    private final SteadyClock clock;
    private final long startNanos;

    /**
     * The times at which each slot's backlog and the total backlog will have drained, relative to
     * when this limiter was created.
     */
    private final AtomicLongArray drainedNanos = new AtomicLongArray(SLOTS + 1);

    FairPace(SteadyClock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** Returns whether the total backlog is below a limit. */
    boolean isBelow(Duration limit) {
        return drainedNanos.get(TOTAL) - elapsedNanos() < limit.toNanos();
    }

    /** Returns whether both the total backlog and a network's backlog are below a limit. */
    boolean isBelow(Duration limit, Network network) {
        return Math.max(drainedNanos.get(TOTAL), drainedNanos.get(slotOf(network))) - elapsedNanos()
                < limit.toNanos();
    }

    /**
     * Records an event. The sustained rate of such events is limited to one per {@code interval}.
     */
    void add(Duration interval, Network network) {
        long now = elapsedNanos();
        long nanos = interval.toNanos();
        drainedNanos.updateAndGet(TOTAL, drained -> Math.max(drained, now) + nanos);
        addToShare(interval, network);
    }

    /** Charges an event to a network's own limit without adding it to the total. */
    void addToShare(Duration interval, Network network) {
        long now = elapsedNanos();
        long nanos = interval.toNanos();
        drainedNanos.updateAndGet(
                slotOf(network), drained -> Math.max(drained, now) + SHARES * nanos);
    }

    private long elapsedNanos() {
        return clock.nanoTime() - startNanos;
    }

    static int slotOf(Network network) {
        return Math.floorMod(Hashes.mix(network.prefix()), SLOTS);
    }
}
