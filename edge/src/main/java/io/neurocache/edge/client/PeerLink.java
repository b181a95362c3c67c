package io.neurocache.edge.client;

import io.neurocache.edge.client.OriginFailure.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one event loop to one peer, and the calls that wait for it or for one of its
 * streams. Confined to the event loop.
 *
 * <p>A connection that accepts no more calls (after GOAWAY) is replaced, while it completes its
 * current ones.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    private record Waiter(PeerCall call, Future<?> deadline) {}

    private final PeerLoop pool;
    private final PeerAddress peer;
    private final Deque<Waiter> waiting = new ArrayDeque<>();

    private @Nullable PeerConnectAttempt opening;

    /** The connection that accepts calls. */
    private @Nullable PeerConnection current;

    /** The number of connections that are not closed yet, including one being opened. */
    private int connections;

    private boolean closed;

    PeerLink(PeerLoop pool, PeerAddress peer) {
        this.pool = pool;
        this.peer = peer;
    }

    PeerAddress peer() {
        return peer;
    }

    PeerLoop pool() {
        return pool;
    }

    boolean isUnused() {
        return connections == 0 && waiting.isEmpty();
    }

    /** Returns the connection if it is idle, or null. */
    @Nullable PeerConnection idle() {
        PeerConnection kept = current;
        return kept != null && waiting.isEmpty() && kept.isIdle() ? kept : null;
    }

    /** Provides a stream for a call, now or later, or fails the call. */
    void acquire(PeerCall call) {
        if (closed) {
            call.attemptFailed(Kind.UNREACHABLE, "the connection pool is closed");
            return;
        }
        PeerConnection kept = current;
        if (kept != null && kept.isClogged()) {
            // At once, so that the next upstream is asked.
            call.attemptFailed(Kind.OVERLOADED, "slow clients hold up this peer's connection");
        } else if (kept != null && waiting.isEmpty() && kept.hasCapacity()) {
            kept.begin(call);
        } else if (waiting.size() >= pool.options().limits().maxWaiting()) {
            call.attemptFailed(
                    Kind.OVERLOADED, waiting.size() + " calls are already waiting for this peer");
        } else if (kept == null && pool.tracker().isSuspect(peer)) {
            tryAgain(call);
        } else if (kept != null || opening != null) {
            await(call);
        } else if (mayOpen(call)) {
            await(call);
            open();
        }
    }

    /**
     * Reconnects to a failed peer if its back-off is over. Fails the call in any case, so that it
     * need not wait.
     */
    private void tryAgain(PeerCall call) {
        connect();
        long leftMillis = leftMillis();
        call.attemptFailed(
                Kind.UNREACHABLE,
                leftMillis > 0 ? backingOff(leftMillis) : "it failed recently, reconnecting");
    }

    private long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(pool.tracker().leftNanos(peer));
    }

    private static String backingOff(long millis) {
        return "it failed recently, next attempt in " + millis + " ms";
    }

    /** Removes a waiting call. A connection being opened will serve others. */
    void abandon(PeerCall call) {
        waiting.removeIf(waiter -> waiter.call == call && stop(waiter.deadline));
        pool.removeIfUnused(this);
    }

    private static boolean stop(Future<?> deadline) {
        deadline.cancel(false);
        return true;
    }

    private void await(PeerCall call) {
        long nanos = pool.options().times().waiting().toNanos();
        Future<?> deadline =
                pool.loop().schedule(() -> waitTimedOut(call), nanos, TimeUnit.NANOSECONDS);
        waiting.addLast(new Waiter(call, deadline));
    }

    private void waitTimedOut(PeerCall call) {
        if (waiting.removeIf(waiter -> waiter.call == call)) {
            long millis = pool.options().times().waiting().toMillis();
            call.attemptFailed(
                    Kind.OVERLOADED, "no stream to this peer became free within " + millis + " ms");
        }
    }

    /** Opens a connection in advance, unless there is one or the peer is backing off. */
    void connect() {
        boolean isNeeded = !closed && current == null && opening == null;
        if (isNeeded && pool.tracker().leftNanos(peer) <= 0 && pool.reserveConnection()) {
            open();
        } else {
            pool.removeIfUnused(this);
        }
    }

    /** Reserves a connection, or fails the call if the limit is reached. */
    private boolean mayOpen(PeerCall call) {
        if (!pool.reserveConnection()) {
            int max = pool.options().limits().maxConnections();
            call.attemptFailed(Kind.OVERLOADED, "all " + max + " peer connections are in use");
            return false;
        }
        return true;
    }

    private void open() {
        connections++;
        PeerConnectAttempt begun = new PeerConnectAttempt(this);
        opening = begun;
        begun.start();
    }

    void opened(PeerConnection connection) {
        opening = null;
        current = connection;
        pool.counters().connects.increment();
        if (closed) {
            connection.retire();
        } else {
            capacityChanged();
        }
    }

    void openFailed(Kind kind, String detail) {
        opening = null;
        left();
        pool.counters().failedConnects.increment();
        if (closed) {
            return;
        }
        int failures = pool.tracker().failed(peer);
        if (failures == 1 || kind == Kind.UNTRUSTED) {
            LOG.warn("peer {}: {}", peer, detail);
        } else {
            LOG.debug("peer {}: {}, {} times in a row", peer, detail, failures);
        }
        failWaiting(kind, detail);
    }

    /** Assigns free streams to waiting calls. */
    void capacityChanged() {
        PeerConnection kept = current;
        while (kept != null && kept == current && !waiting.isEmpty() && kept.hasCapacity()) {
            Waiter next = waiting.remove();
            next.deadline.cancel(false);
            kept.begin(next.call);
        }
    }

    /** Called when a connection accepts no more calls: waiting ones need another connection. */
    void retired(PeerConnection connection) {
        if (current != connection) {
            return;
        }
        current = null;
        Waiter next = waiting.poll();
        if (next != null) {
            next.deadline.cancel(false);
            acquire(next.call);
        }
        if (current == null && opening == null) {
            failWaiting(Kind.UNREACHABLE, "the connection closed and could not be replaced");
        }
    }

    /** Called when a connection is closed. */
    void closed(PeerConnection connection) {
        left();
        retired(connection);
    }

    private void left() {
        connections--;
        pool.releaseConnection();
        pool.removeIfUnused(this);
    }

    private void failWaiting(Kind kind, String detail) {
        // Only those waiting now: a listener may start the next call at once.
        for (int count = waiting.size(); count > 0 && !waiting.isEmpty(); count--) {
            Waiter next = waiting.remove();
            next.deadline.cancel(false);
            next.call.attemptFailed(kind, detail);
        }
    }

    /** Closes an idle connection. One in use closes after its last call. */
    void close() {
        closed = true;
        PeerConnectAttempt begun = opening;
        if (begun != null) {
            begun.cancel();
        }
        PeerConnection kept = current;
        if (kept != null) {
            kept.retire();
        }
        failWaiting(Kind.UNREACHABLE, "the connection pool is closed");
    }
}
