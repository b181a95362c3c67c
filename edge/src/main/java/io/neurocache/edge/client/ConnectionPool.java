package io.neurocache.edge.client;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.neurocache.base.Budget;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.config.OriginAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one event loop to one address, and the calls that wait for one. Confined to
 * the event loop.
 *
 * <p>An HTTP/1.1 connection serves one call at a time, an HTTP/2 connection many. Both count the
 * same: the limits are on connections that are being opened, HTTP/1.1 connections, and calls on
 * HTTP/2 connections.
 *
 * <p>While slots are free, any client may take them. Once calls wait:
 *
 * <ol>
 *   <li>A slot that becomes free goes to the waiting client that holds fewest.
 *   <li>If another client holds far more than that one, its oldest call fails, provided that it has
 *       lasted a second. A fast origin frees a slot before that. A response that others may be
 *       reading continues as a stream instead.
 *   <li>Otherwise, a call on which the origin no longer works continues as a stream, without a
 *       slot: an upload, a response that its client does not read, or a long one.
 * </ol>
 *
 * The places in the queue and those of streams each have a {@link Budget}.
 */
final class ConnectionPool {
    /**
     * Connections beyond the limit on ordinary ones, for WebSockets, streams of events, long polls
     * and slow clients.
     */
    private static final int MAX_STREAMS = 4096;

    private static final int TCP_ESTABLISHED = 1;

    /** How long a call has its slot before it can lose it. */
    private static final long MIN_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How often to look for a slot while calls wait. */
    private static final long MAKE_ROOM_MILLIS = 20;

    private record Waiter(Budget.Account place, Future<?> deadline) {}

    private final LoopPool pool;
    private final OriginAddress address;
    private final boolean http2;
    private final AddressLoad load;

    /** Most recently used first, so that the others reach their idle timeout. */
    private final Deque<OriginConnection> idle = new ArrayDeque<>();

    /** The HTTP/2 connections, the newest first. */
    private final Deque<Http2OriginConnection> shared = new ArrayDeque<>(2);

    private final Slots slots = new Slots();
    private final Budget queuePlaces;
    private final Map<FailoverCall, Waiter> waiting = new LinkedHashMap<>();
    private final Budget streamPlaces = new Budget(MAX_STREAMS);
    private final Map<FailoverCall, Budget.Account> streams = new HashMap<>();
    private final Map<FailoverCall, ConnectAttempt> openings = new HashMap<>();

    /** The number that {@code maxConnections} limits, without {@link #streams}. */
    private int open;

    private boolean isMakingRoom;
    private boolean closed;

    /**
     * Creates an empty pool.
     *
     * @param http2 whether to offer HTTP/2 in TLS, or to use it without TLS
     */
    ConnectionPool(LoopPool pool, OriginAddress address, boolean http2) {
        this.pool = pool;
        this.address = address;
        this.http2 = http2;
        this.load = pool.balancer().load(address);
        this.queuePlaces = new Budget(pool.options().pooling().maxWaiting());
    }

    boolean http2() {
        return http2;
    }

    OriginAddress address() {
        return address;
    }

    OriginOptions.Limits limits() {
        return pool.options().limits();
    }

    PoolCounters counters() {
        return pool.counters();
    }

    BufferBudget readAhead() {
        return pool.shared().readAhead();
    }

    boolean keepsConnections() {
        return pool.options().pooling().maxIdle() > 0;
    }

    long maxAgeNanos() {
        return pool.options().pooling().maxAge().toNanos();
    }

    long usualIdleNanos() {
        return pool.options().pooling().idleTimeout().toNanos();
    }

    long pingNanos() {
        return pool.options().health().pingAfter().toNanos();
    }

    /** Provides a connection for a call, now or later, or fails the call. */
    void acquire(FailoverCall failoverCall, boolean fresh) {
        if (closed) {
            failoverCall.attemptFailed(
                    FailedAttempt.unconnected(Kind.UNREACHABLE, "the connection pool is closed"));
            return;
        }
        OriginConnection kept = fresh ? null : pollUsable(failoverCall.reservation());
        if (kept == null && !fresh && failoverCall.reservation() != null) {
            kept = pollUsable(null);
        }
        if (kept != null) {
            reuse(kept, failoverCall);
        } else if (hasCapacity()) {
            start(failoverCall);
        } else {
            await(failoverCall);
        }
    }

    private void reuse(OriginConnection kept, FailoverCall failoverCall) {
        slots.add(failoverCall);
        failoverCall.connected(kept);
    }

    /** Sends a call on an HTTP/2 connection, or opens a connection for it. */
    private void start(FailoverCall failoverCall) {
        open++;
        slots.add(failoverCall);
        Http2OriginConnection connection = sharedConnection();
        if (connection == null) {
            ConnectAttempt connectAttempt = new ConnectAttempt(pool, this, failoverCall);
            openings.put(failoverCall, connectAttempt);
            connectAttempt.start();
        } else {
            failoverCall.connected(connection.newStream(failoverCall));
        }
    }

    /**
     * Returns an HTTP/2 connection for another call. One that is too old still serves calls while
     * its successor is being opened.
     */
    private @Nullable Http2OriginConnection sharedConnection() {
        long maxAgeNanos = openings.isEmpty() ? maxAgeNanos() : 2 * maxAgeNanos();
        for (Http2OriginConnection each : shared) {
            if (each.hasRoom(maxAgeNanos)) {
                return each;
            }
        }
        return null;
    }

    /** Removes a call that waits for a connection. */
    void abandon(FailoverCall failoverCall) {
        ConnectAttempt connectAttempt = openings.remove(failoverCall);
        if (connectAttempt != null) {
            connectAttempt.cancel();
            left();
            return;
        }
        stopWaiting(failoverCall);
    }

    /** Takes a call from its client's share, however its attempt has ended. */
    void ended(FailoverCall failoverCall) {
        slots.remove(failoverCall);
        Budget.Account place = streams.remove(failoverCall);
        if (place != null) {
            place.close();
        }
        pool.removeIfUnused(this);
    }

    /** Returns a connection to the pool, for the next call. */
    void release(OriginConnection originConnection) {
        if (closed || !originConnection.isUsable() || !keepsConnections()) {
            originConnection.close();
            return;
        }
        FailoverCall next = nextWaiting();
        if (next != null
                && (originConnection.isReservedFor(null)
                        || originConnection.isReservedFor(next.reservation()))) {
            stopWaiting(next);
            reuse(originConnection, next);
            return;
        }
        idle.addFirst(originConnection);
        originConnection.closeAfterIdle();
        if (idle.size() > pool.options().pooling().maxIdle()) {
            idle.getLast().close();
        }
        serveWaiting();
    }

    /**
     * Removes a closed connection.
     *
     * @param wasStream whether {@link #startStream} was called for it
     */
    void closed(OriginConnection originConnection, boolean wasStream) {
        idle.remove(originConnection);
        requestEnded(wasStream);
    }

    /** Removes a closed connection. */
    void closed(Http2OriginConnection connection) {
        shared.remove(connection);
        pool.removeIfUnused(this);
    }

    /**
     * Frees the slot of a call on an HTTP/2 connection.
     *
     * @param wasStream whether {@link #startStream} was called for it
     */
    void requestEnded(boolean wasStream) {
        if (!wasStream) {
            left();
        }
    }

    /**
     * Frees the slot of a call that will last long, so that other calls do not wait for it. If
     * there are too many such calls, the oldest of the client that has most fails.
     */
    void startStream(FailoverCall failoverCall) {
        slots.remove(failoverCall);
        Budget.Account place = streamPlaces.open(failoverCall.client(), failoverCall::revoke);
        streams.put(failoverCall, place);
        if (!place.charge(1)) {
            failoverCall.revokeLater();
        }
        left();
    }

    /** Closes the pool and all idle connections. Connections in use close after their call. */
    void close() {
        closed = true;
        for (OriginConnection originConnection = idle.peek();
                originConnection != null;
                originConnection = idle.peek()) {
            originConnection.close();
        }
        List.copyOf(shared).forEach(Http2OriginConnection::retire);
        failWaiting("the connection pool is closed");
    }

    private void failWaiting(String detail) {
        List<FailoverCall> failing = List.copyOf(waiting.keySet());
        failing.forEach(this::stopWaiting);
        for (FailoverCall call : failing) {
            call.attemptFailed(FailedAttempt.unconnected(Kind.UNREACHABLE, detail));
        }
    }

    boolean isUnused() {
        return open == 0 && streams.isEmpty() && waiting.isEmpty() && shared.isEmpty();
    }

    void opened(FailoverCall failoverCall, OriginConnection originConnection) {
        openings.remove(failoverCall);
        counters().connects.increment();
        if (http2) {
            load.setSpeaksHttp2(false);
        }
        failoverCall.connected(originConnection);
        serveWaiting();
    }

    /** Serves the call and those for which a connection is being opened with the same one. */
    void opened(FailoverCall failoverCall, Http2OriginConnection connection) {
        openings.remove(failoverCall);
        counters().connects.increment();
        load.setSpeaksHttp2(true);
        shared.addFirst(connection);
        failoverCall.connected(connection.newStream(failoverCall));
        for (FailoverCall other : List.copyOf(openings.keySet())) {
            ConnectAttempt attempt =
                    connection.hasRoom(maxAgeNanos()) ? openings.remove(other) : null;
            if (attempt != null) {
                attempt.cancel();
                other.connected(connection.newStream(other));
            }
        }
        if (closed) {
            connection.retire();
        }
        serveWaiting();
    }

    void openFailed(FailoverCall failoverCall, String detail) {
        openings.remove(failoverCall);
        if (http2 && load.speaksHttp2() && shared.isEmpty()) {
            // They wait for this connection.
            failWaiting(detail);
        }
        left();
        failoverCall.attemptFailed(FailedAttempt.unconnected(Kind.UNREACHABLE, detail));
    }

    private @Nullable OriginConnection pollUsable(@Nullable Object reservation) {
        for (OriginConnection kept = firstIdle(reservation);
                kept != null;
                kept = firstIdle(reservation)) {
            if (kept.isUsable()) {
                idle.remove(kept);
                return kept;
            }
            kept.close();
        }
        return null;
    }

    private @Nullable OriginConnection firstIdle(@Nullable Object reservation) {
        for (OriginConnection kept : idle) {
            if (kept.isReservedFor(reservation)) {
                return kept;
            }
        }
        return null;
    }

    /**
     * Returns whether another call can be started, after closing an idle connection if the limit is
     * reached. If the address speaks HTTP/2, one connection is opened at a time, for many calls.
     */
    private boolean hasCapacity() {
        int max = pool.options().pooling().maxConnections();
        if (open >= max && !idle.isEmpty()) {
            idle.getLast().close();
        }
        return open < max
                && (!http2
                        || openings.isEmpty()
                        || !load.speaksHttp2()
                        || sharedConnection() != null);
    }

    private void await(FailoverCall failoverCall) {
        OriginOptions.Pooling pooling = pool.options().pooling();
        Runnable full =
                () -> reject(failoverCall, "all connections are in use and the queue is full");
        long millis = pooling.waitTimeout().toMillis();
        Runnable late =
                () -> reject(failoverCall, "no connection became free within " + millis + " ms");
        Budget.Account place = queuePlaces.open(failoverCall.client(), full);
        waiting.put(
                failoverCall,
                new Waiter(place, pool.loop().schedule(late, millis, TimeUnit.MILLISECONDS)));
        if (!place.charge(1)) {
            full.run();
        }
        makeRoomLater();
    }

    private void reject(FailoverCall failoverCall, String detail) {
        stopWaiting(failoverCall);
        failoverCall.attemptFailed(FailedAttempt.unconnected(Kind.OVERLOADED, detail));
    }

    private void stopWaiting(FailoverCall failoverCall) {
        Waiter waiter = waiting.remove(failoverCall);
        if (waiter != null) {
            waiter.place.close();
            waiter.deadline.cancel(false);
        }
    }

    private void makeRoomLater() {
        if (!isMakingRoom && !waiting.isEmpty()) {
            isMakingRoom = true;
            var _ = pool.loop().schedule(this::makeRoom, MAKE_ROOM_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Runs as a task of its own, so that no call is in the middle of a step when it loses. */
    private void makeRoom() {
        isMakingRoom = false;
        int max = pool.options().pooling().maxConnections();
        FailoverCall next = nextWaiting();
        while (next != null && open >= max && freeSlotFor(next.client(), max)) {
            next = nextWaiting();
        }
        makeRoomLater();
    }

    private boolean freeSlotFor(Object client, int max) {
        FailoverCall loser = slots.excess(client, max, call -> call.hasLasted(MIN_HOLD_NANOS));
        if (loser != null) {
            if (loser.mayBeShared()) {
                loser.startStream();
            } else {
                loser.revoke();
            }
            return true;
        }
        FailoverCall slow =
                slots.heldBy(client) < Slots.few(max)
                        ? slots.oldest(call -> isSlowFor(client, call))
                        : null;
        if (slow != null) {
            slow.startStream();
        }
        return slow != null;
    }

    /**
     * Returns whether a call is slow for other reasons than the origin's work, and is another
     * client's.
     */
    private boolean isSlowFor(Object client, FailoverCall call) {
        return !call.client().equals(client)
                && (call.isHeldUpByClient()
                        || (call.hasResponse() && call.hasLasted(MIN_HOLD_NANOS)));
    }

    /** Frees a slot, for the next waiting call if there is one. */
    private void left() {
        open--;
        serveWaiting();
    }

    private void serveWaiting() {
        while (!closed && !waiting.isEmpty() && hasCapacity()) {
            FailoverCall next = nextWaiting();
            if (next != null) {
                stopWaiting(next);
                start(next);
            }
        }
        pool.removeIfUnused(this);
    }

    /** Returns the oldest waiting call of the clients that hold fewest slots, or null. */
    private @Nullable FailoverCall nextWaiting() {
        FailoverCall next = null;
        int fewest = Integer.MAX_VALUE;
        for (FailoverCall call : waiting.keySet()) {
            int held = slots.heldBy(call.client());
            if (held < fewest) {
                next = call;
                fewest = held;
            }
            if (held == 0) {
                break;
            }
        }
        return next;
    }

    /**
     * Returns whether a connection is open. Checks the socket state in the kernel where possible,
     * because the origin may have closed the connection since the last event loop iteration.
     */
    static boolean isEstablished(Channel channel) {
        return channel.isActive()
                && (!(channel instanceof EpollSocketChannel socket)
                        || socket.tcpInfo().state() == TCP_ESTABLISHED);
    }
}
