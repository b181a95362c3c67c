package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks the peers that cannot be connected. Each backs off for a time that doubles with each
 * further failure. Safe from any thread: all event loops share it.
 */
final class PeerTracker {
    private final Map<PeerAddress, Backoff> failing = new ConcurrentHashMap<>();
    private final PeerOptions.BackOff backOff;
    private final LongSupplier nanoTime;

    PeerTracker(PeerOptions.BackOff backOff, LongSupplier nanoTime) {
        this.backOff = backOff;
        this.nanoTime = nanoTime;
    }

    /** Ends the back-off of a peer. */
    void responded(PeerAddress peer) {
        failing.remove(peer);
    }

    /**
     * Records a failure to connect. Failures during the back-off are not counted, because they have
     * the same cause.
     *
     * @return consecutive failures, including this one
     */
    int failed(PeerAddress peer) {
        Backoff backoff =
                failing.computeIfAbsent(peer, _ -> new Backoff(backOff.first(), backOff.max()));
        backoff.failed(nanoTime.getAsLong());
        return backoff.failures();
    }

    /** Returns whether the last connection attempt failed and no response has arrived since. */
    boolean isSuspect(PeerAddress peer) {
        return failing.containsKey(peer);
    }

    /** Returns the remaining back-off; 0 if the peer may be tried. */
    long leftNanos(PeerAddress peer) {
        Backoff backoff = failing.get(peer);
        return backoff == null ? 0 : backoff.leftNanos(nanoTime.getAsLong());
    }

    /** Removes all other peers. */
    void retain(Set<PeerAddress> members) {
        failing.keySet().retainAll(members);
    }
}
