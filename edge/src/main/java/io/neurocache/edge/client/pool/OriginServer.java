package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginStats.Outage;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One server of an {@link Origin}, and its health. Safe from any thread.
 *
 * <p>A server is tried last while it has a penalty for calls without a response, and until it
 * passes a health check after it has failed one. It is never excluded: if all servers fail, each
 * still gets requests.
 */
final class OriginServer {
    final Origin origin;

    /** Tried in this order. Empty for a Unix socket, and for a name without known addresses. */
    final List<InetAddress> ips;

    final Backoff backoff;

    /** The calls in progress. */
    final AtomicInteger active = new AtomicInteger();

    private final AtomicBoolean isBeingChecked = new AtomicBoolean();
    private volatile @Nullable Outage ofCalls;
    private volatile @Nullable Outage ofChecks;
    private volatile boolean isDown;

    /** When the last response head arrived, by {@link PooledCall#nanoTime}; at first long ago. */
    private volatile long respondedNanos = Long.MIN_VALUE / 2;

    OriginServer(Origin origin, List<InetAddress> ips, Backoff backoff) {
        this.origin = origin;
        this.ips = ips;
        this.backoff = backoff;
    }

    /** Records a response, whatever its status. */
    void responded(long nowNanos) {
        respondedNanos = nowNanos;
        if (ofCalls != null || backoff.failures() > 0) {
            isDown = false;
            backoff.succeeded();
            ofCalls = null;
            origin.reportOutage();
        }
    }

    boolean hasRespondedSince(long nanos) {
        return respondedNanos - nanos > 0;
    }

    /** Returns whether it has failed since its last response, in a way that no client causes. */
    boolean isDown() {
        return isDown;
    }

    /**
     * Records a call without a response.
     *
     * @param isOfRequest whether the request may be the cause
     */
    void failed(String reason, boolean isOfRequest, long nowNanos) {
        backoff.failed(nowNanos);
        if (!isOfRequest) {
            isDown = true;
        }
        if (ofCalls == null) {
            ofCalls = origin.outageBegan(this, reason);
            origin.reportOutage();
        }
    }

    /** Returns whether the caller may start a health check. It must then end it. */
    boolean startCheck() {
        return isBeingChecked.compareAndSet(false, true);
    }

    /** Records the end of a health check, with its error if it has failed. */
    void checked(@Nullable String error) {
        if ((error == null) != (ofChecks == null)) {
            ofChecks = error == null ? null : origin.outageBegan(this, error);
            origin.reportOutage();
        }
        endCheck();
    }

    void endCheck() {
        isBeingChecked.set(false);
    }

    @Nullable Outage outage() {
        Outage outage = ofCalls;
        return outage == null ? ofChecks : outage;
    }

    /** Returns 0 if it is healthy. Others are tried in ascending order. */
    long rank(long nowNanos) {
        return backoff.leftNanos(nowNanos) + (ofChecks == null ? 0 : Long.MAX_VALUE / 2);
    }

    /** Returns its first IP address; the same on all nodes. */
    @Override
    public String toString() {
        return ips.isEmpty() ? origin.address.hostAndPort() : ips.getFirst().getHostAddress();
    }
}
