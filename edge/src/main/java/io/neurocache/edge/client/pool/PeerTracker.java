package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks the latency and the back-off of each peer. Safe from any thread: all event loops share it.
 *
 * <p>The time to the first byte is an exponentially weighted moving average. Without new samples it
 * loses half its weight every {@value #HALF_LIFE_SECONDS} seconds, so that a peer that was slow
 * once is tried again. Unknown peers rank between fast and slow ones: they cost a handshake, but
 * are probably close by.
 *
 * <p>A peer that cannot be connected backs off for a time that doubles with each further failure,
 * and then ranks as a slow one.
 *
 * <p>The state of a peer is an immutable record that is replaced atomically. A thread that still
 * sees the old one merely tries peers in an outdated order.
 */
final class PeerTracker {
    /** The moving average of a peer's time to the first byte, and when it was last updated. */
    private record Known(long latencyNanos, long lastReceivedNanos) {
        Known with(Known sample) {
            long average = latencyNanos + (sample.latencyNanos - latencyNanos) / WEIGHT;
            return new Known(average, sample.lastReceivedNanos);
        }
    }

    /** The assumed latency of an unknown peer: above the usual latency within a data center. */
    static final long ASSUMED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The assumed latency of a failed peer after its back-off. */
    static final long FAILED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int HALF_LIFE_SECONDS = 10;
    private static final double HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(HALF_LIFE_SECONDS);

    /** A new sample has a weight of one fifth, so an outlier fades after about five calls. */
    private static final int WEIGHT = 5;

    private final Map<PeerAddress, Known> peers = new ConcurrentHashMap<>();
    private final Map<PeerAddress, Backoff> failing = new ConcurrentHashMap<>();
    private final PeerOptions options;
    private final LongSupplier nanoTime;

    PeerTracker(PeerOptions options, LongSupplier nanoTime) {
        this.options = options;
        this.nanoTime = nanoTime;
    }

    List<PeerAddress> order(Collection<PeerAddress> candidates) {
        long now = nanoTime.getAsLong();
        return LoadBalancer.sort(new ArrayList<>(candidates), peer -> rank(peer, now));
    }

    /** Records the time from a request to the first byte of its response. */
    void responded(PeerAddress peer, long nanos) {
        Known sample = new Known(Math.max(0, nanos), nanoTime.getAsLong());
        if (failing.remove(peer) != null) {
            peers.remove(peer);
        }
        peers.merge(peer, sample, Known::with);
    }

    /**
     * Records a failure to connect. Failures during the back-off are not counted, because they have
     * the same cause.
     *
     * @return consecutive failures, including this one
     */
    int failed(PeerAddress peer) {
        peers.put(peer, new Known(FAILED_NANOS, nanoTime.getAsLong()));
        Backoff backoff =
                failing.computeIfAbsent(
                        peer, _ -> new Backoff(options.firstBackOff(), options.maxBackOff()));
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

    void retain(Set<PeerAddress> members) {
        failing.keySet().retainAll(members);
        peers.keySet().retainAll(members);
    }

    private double rank(PeerAddress peer, long now) {
        Known known = peers.get(peer);
        if (known == null) {
            return ASSUMED_NANOS;
        }
        long left = leftNanos(peer);
        if (left > 0) {
            return Long.MAX_VALUE + (double) left;
        }
        double age = Math.max(0, now - known.lastReceivedNanos);
        return known.latencyNanos * Math.pow(0.5, age / HALF_LIFE_NANOS);
    }
}
