package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginFailure;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the latency and backoff state of each peer, so that the fastest available peer can be
 * tried first.
 *
 * <p>Latency is an exponentially weighted moving average of the time to first byte. Without new
 * samples, the estimate halves every {@value #HALF_LIFE_SECONDS} seconds, so that a peer that was
 * once slow is eventually tried again. Unknown peers rank between fast and slow peers, because they
 * require a handshake but are probably nearby.
 *
 * <p>An unreachable peer enters a backoff period that doubles with each consecutive failure. When
 * the backoff ends, the peer is ranked as slow.
 *
 * <p>This class is thread-safe and is shared by all event loops. Each latency estimate is an
 * immutable record that is replaced atomically. At worst, a thread that reads a stale record tries
 * peers in an outdated order.
 */
final class PeerTracker {
    /** The moving average of a peer's time to first byte, and the time of the latest sample. */
    private record Known(long latencyNanos, long lastReceivedNanos) {
        Known with(Known sample) {
            long average = latencyNanos + (sample.latencyNanos - latencyNanos) / WEIGHT;
            return new Known(average, sample.lastReceivedNanos);
        }
    }

    /**
     * The latency assumed for an unknown peer, which is higher than the typical latency within a
     * data center.
     */
    static final long ASSUMED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The latency assumed for a failed peer once its backoff has ended. */
    static final long FAILED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Logger LOG = LoggerFactory.getLogger(PeerTracker.class);
    private static final int HALF_LIFE_SECONDS = 10;
    private static final double HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(HALF_LIFE_SECONDS);

    /**
     * The divisor of the moving average. Each new sample has a weight of one fifth, so an outlier
     * fades after about five calls.
     */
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

    /**
     * Records the time from sending a request to receiving the first byte of its response, and ends
     * any backoff.
     */
    void responded(PeerAddress peer, long nanos) {
        Known sample = new Known(Math.max(0, nanos), nanoTime.getAsLong());
        if (failing.remove(peer) != null) {
            peers.remove(peer);
        }
        peers.merge(peer, sample, Known::with);
    }

    /**
     * Records a failure to connect. Failures during a backoff period are not counted, because they
     * share a cause with the failure that triggered the backoff.
     *
     * @return the number of consecutive failures counted so far
     */
    int failed(PeerAddress peer) {
        peers.put(peer, new Known(FAILED_NANOS, nanoTime.getAsLong()));
        Backoff backoff =
                failing.computeIfAbsent(
                        peer, _ -> new Backoff(options.firstBackOff(), options.maxBackOff()));
        backoff.failed(nanoTime.getAsLong());
        return backoff.failures();
    }

    /**
     * Records and logs a failure to reach a peer. Connections that fail together cause one warning,
     * and so does an outage. A wrong key causes a warning for each backoff period.
     */
    void report(PeerAddress peer, FailedAttempt failure) {
        boolean isNew = leftNanos(peer) == 0;
        int failures = failed(peer);
        if (isNew && (failures == 1 || failure.kind() == OriginFailure.Kind.UNTRUSTED)) {
            LOG.warn("peer {}: {}", peer, failure.detail());
        } else {
            LOG.debug("peer {}: {} ({} consecutive failures)", peer, failure.detail(), failures);
        }
    }

    /** Returns whether the last connection attempt failed and no response has arrived since. */
    boolean isSuspect(PeerAddress peer) {
        return failing.containsKey(peer);
    }

    /** Returns the time left in the peer's backoff period, or 0 if the peer may be tried. */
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
