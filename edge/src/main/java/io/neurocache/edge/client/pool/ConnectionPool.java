package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.neurocache.base.Budget;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions.Pooling;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one event loop to one address, and the calls that wait for one.
 *
 * <p>An HTTP/1.1 connection serves one call at a time, an HTTP/2 or HTTP/3 connection many. Both
 * count the same: the limits are on connections that are being opened for a call, HTTP/1.1
 * connections, and calls on shared connections.
 *
 * <p>A connection serves only calls with the TLS server name that it was opened with. All names
 * share the limits, because clients can make up names.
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
    private static final int RESERVED_SOCKETS = 100;
    private static final int FEW_SOCKETS = 8;

    /** How long a call has its slot before it can lose it. */
    private static final long MIN_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How often to look for a slot while calls wait. */
    private static final long MAKE_ROOM_MILLIS = 20;

    private static final FailedAttempt CLOSED =
            FailedAttempt.unconnected(Kind.UNREACHABLE, "the connection pool is closed");

    /** Lets the calls that waited for a connection start again, with a new one. */
    private static final FailedAttempt RETIRED =
            new FailedAttempt(
                    Kind.CLOSED, "the connection accepts no more requests", false, false, true);

    private record Waiter(Budget.Account place, Future<?> deadline) {}

    final ConnectionPools pools;
    final Pooling limits;
    final EventLoop loop;
    final Connector connector;

    /** Most recently used first, so that the others reach their idle timeout. */
    private final Deque<OriginConnection> idle = new ArrayDeque<>();

    /** The newest first. */
    private final Deque<SharedConnection> shared = new ArrayDeque<>(2);

    private final Slots slots = new Slots();
    private final Budget queuePlaces;
    private final Map<PooledCall, Waiter> waiting = new LinkedHashMap<>();
    private final Budget streamPlaces = new Budget(MAX_STREAMS);
    private final Map<PooledCall, Budget.Account> streams = new HashMap<>();
    private final Map<PooledCall, ConnectAttempt> openings = new HashMap<>();

    /** The attempt of {@link #connect}. */
    private @Nullable ConnectAttempt ahead;

    /** The number that {@code maxConnections} limits, without {@link #streams}. */
    private int open;

    private int sockets;
    private boolean isMakingRoom;
    private boolean closed;

    ConnectionPool(ConnectionPools pools, EventLoop loop, Connector connector) {
        this.pools = pools;
        this.limits = pools.pooling;
        this.loop = loop;
        this.connector = connector;
        this.queuePlaces = new Budget(limits.maxWaiting());
    }

    /** Takes one of the node's sockets. The last ones are for pools that have few. */
    boolean acquireSocket() {
        boolean mayTake =
                sockets < FEW_SOCKETS || pools.freeSockets.availablePermits() > RESERVED_SOCKETS;
        boolean isTaken = mayTake && pools.freeSockets.tryAcquire();
        sockets += isTaken ? 1 : 0;
        return isTaken;
    }

    void releaseSocket() {
        sockets--;
        pools.freeSockets.release();
    }

    boolean hasIdle() {
        return !idle.isEmpty();
    }

    long nanoTime() {
        return loop.ticker().nanoTime();
    }

    /** Provides a connection for a call, now or later, or fails the call. */
    void acquire(PooledCall call, boolean fresh) {
        if (closed) {
            call.attemptFailed(CLOSED);
            return;
        }
        OriginConnection kept = fresh ? null : pollUsable(call, call.reservation());
        if (kept == null && !fresh && call.reservation() != null) {
            kept = pollUsable(call, null);
        }
        if (kept != null) {
            reuse(kept, call);
        } else if (hasCapacity(call)) {
            start(call);
        } else {
            await(call);
        }
    }

    private void reuse(OriginConnection kept, PooledCall call) {
        slots.add(call);
        call.connected(kept);
    }

    /** Sends a call on a shared connection, or opens a connection for it. */
    private void start(PooledCall call) {
        open++;
        slots.add(call);
        SharedConnection connection = sharedConnection(call);
        if (connection == null) {
            ConnectAttempt attempt = connector.attempt(this, call, call.connectNanos());
            openings.put(call, attempt);
            attempt.start();
        } else {
            call.connected(connection.newStream());
        }
    }

    /**
     * Returns a shared connection for another call. One that is too old still serves calls while
     * its successor is being opened.
     */
    private @Nullable SharedConnection sharedConnection(PooledCall call) {
        long maxAgeNanos = (openings.isEmpty() ? 1 : 2) * limits.maxAge().toNanos();
        for (SharedConnection each : shared) {
            if (each.hasRoom(call, maxAgeNanos)) {
                return each;
            }
        }
        return null;
    }

    /** Returns the newest shared connection that accepts calls, now or when others have ended. */
    @Nullable SharedConnection accepting() {
        SharedConnection newest = shared.peekFirst();
        return newest == null || newest.isDraining() ? null : newest;
    }

    /** Returns whether a connection accepts calls, or {@link #connect} is opening one. */
    boolean isServed() {
        return ahead != null || accepting() != null;
    }

    /** Opens a connection for all calls, which wait for it in the queue. */
    void connect(long timeoutNanos) {
        if (!closed && !isServed()) {
            ahead = connector.attempt(this, null, timeoutNanos);
            // A separate task: it may fail at once, and no call is waiting yet.
            loop.execute(ahead::start);
        }
    }

    /** Returns the number of shared connections, including that of {@link #connect}. */
    int connections() {
        return shared.size() + (ahead == null ? 0 : 1);
    }

    /** Closes the accepting connection if no call needs it. Returns whether it did. */
    boolean closeIdle() {
        SharedConnection connection = accepting();
        if (connection == null || open > 0 || !streams.isEmpty() || !waiting.isEmpty()) {
            return false;
        }
        connection.retire();
        return true;
    }

    boolean isQueueFull() {
        return queuePlaces.available() == 0;
    }

    /** Removes a call that waits for a connection. */
    void abandon(PooledCall call) {
        ConnectAttempt attempt = openings.remove(call);
        if (attempt != null) {
            attempt.cancel();
            requestEnded(false);
            return;
        }
        stopWaiting(call);
    }

    /** Takes a call from its client's share, however its attempt has ended. */
    void ended(PooledCall call) {
        slots.remove(call);
        Budget.Account place = streams.remove(call);
        if (place != null) {
            place.close();
        }
        pools.removeIfUnused(this);
    }

    /** Returns a connection to the pool, for the next call. */
    void release(OriginConnection connection) {
        if (closed || !connection.isUsable()) {
            connection.close();
            return;
        }
        PooledCall next = nextWaiting();
        if (next != null
                && connection.suits(next)
                && (connection.isReservedFor(null)
                        || connection.isReservedFor(next.reservation()))) {
            stopWaiting(next);
            reuse(connection, next);
            return;
        }
        idle.addFirst(connection);
        connection.closeAfterIdle();
        if (idle.size() > limits.maxIdle()) {
            idle.getLast().close();
        }
        serveWaiting();
    }

    void closed(OriginConnection connection) {
        idle.remove(connection);
        requestEnded(connection.isStream);
    }

    void closed(SharedConnection connection) {
        shared.remove(connection);
        serveWaiting();
    }

    /**
     * Frees the slot of a call, for the next waiting one.
     *
     * @param wasStream whether {@link #startStream} was called for it
     */
    void requestEnded(boolean wasStream) {
        open -= wasStream ? 0 : 1;
        serveWaiting();
    }

    /**
     * Frees the slot of a call that will last long, so that other calls do not wait for it. If
     * there are too many such calls, the oldest of the client that has most fails.
     */
    void startStream(PooledCall call) {
        slots.remove(call);
        Budget.Account place = streamPlaces.open(call.client(), call::revoke);
        streams.put(call, place);
        if (!place.charge(1)) {
            call.revokeLater();
        }
        requestEnded(false);
    }

    /** Closes the pool and all idle connections. Connections in use close after their call. */
    void close() {
        closed = true;
        if (ahead != null) {
            ahead.cancel();
            ahead = null;
        }
        List.copyOf(idle).forEach(OriginConnection::close);
        List.copyOf(shared).forEach(SharedConnection::retire);
        failWaiting(CLOSED, _ -> true);
    }

    private void failWaiting(FailedAttempt failure, Predicate<PooledCall> isAffected) {
        List<PooledCall> failing = waiting.keySet().stream().filter(isAffected).toList();
        failing.forEach(this::stopWaiting);
        failing.forEach(call -> call.attemptFailed(failure));
    }

    boolean isUnused() {
        return open == 0 && streams.isEmpty() && waiting.isEmpty() && connections() == 0;
    }

    void opened(PooledCall call, OriginConnection connection) {
        openings.remove(call);
        pools.counters.connects.increment();
        call.connected(connection);
        serveWaiting();
    }

    /**
     * Serves a call, and those for which a connection is being opened, with the same one.
     *
     * @param call null after {@link #connect}
     */
    void opened(@Nullable PooledCall call, SharedConnection connection) {
        pools.counters.connects.increment();
        shared.addFirst(connection);
        if (call == null) {
            ahead = null;
        } else {
            openings.remove(call);
            connection.serverName = call.serverName;
            call.connected(connection.newStream());
        }
        long maxAgeNanos = limits.maxAge().toNanos();
        for (PooledCall other : List.copyOf(openings.keySet())) {
            ConnectAttempt attempt =
                    connection.hasRoom(other, maxAgeNanos) ? openings.remove(other) : null;
            if (attempt != null) {
                attempt.cancel();
                other.connected(connection.newStream());
            }
        }
        if (closed) {
            connection.retire();
        }
        shared.stream()
                .filter(each -> each.streams.isEmpty())
                .skip(limits.maxIdle() + 1L)
                .toList()
                .forEach(SharedConnection::retire);
        serveWaiting();
    }

    void openFailed(@Nullable PooledCall call, FailedAttempt failure) {
        pools.counters.failedConnects.increment();
        if (call == null) {
            ahead = null;
            failWaiting(failure, _ -> true);
            pools.removeIfUnused(this);
            return;
        }
        openings.remove(call);
        if (connector.isMultiplexed() && shared.isEmpty()) {
            // They wait for this connection.
            failWaiting(failure, other -> other.serverName.equals(call.serverName));
        }
        requestEnded(false);
        call.attemptFailed(failure);
    }

    private @Nullable OriginConnection pollUsable(PooledCall call, @Nullable Object reservation) {
        for (OriginConnection kept = firstIdle(call, reservation);
                kept != null;
                kept = firstIdle(call, reservation)) {
            if (kept.isUsable()) {
                idle.remove(kept);
                return kept;
            }
            kept.close();
        }
        return null;
    }

    private @Nullable OriginConnection firstIdle(PooledCall call, @Nullable Object reservation) {
        for (OriginConnection kept : idle) {
            if (kept.isReservedFor(reservation) && kept.suits(call)) {
                return kept;
            }
        }
        return null;
    }

    /**
     * Returns whether another call can be started, after closing an idle connection if the limit is
     * reached. A shared connection is opened only when no other one is being opened for that name.
     */
    private boolean hasCapacity(PooledCall call) {
        int max = limits.maxConnections();
        if (open >= max && !idle.isEmpty()) {
            idle.getLast().close();
        }
        boolean mayOpen =
                !connector.hasOneConnection()
                        && (!connector.isMultiplexed()
                                || openings.keySet().stream()
                                        .noneMatch(
                                                other -> other.serverName.equals(call.serverName)));
        return open < max && (mayOpen || sharedConnection(call) != null);
    }

    private void await(PooledCall call) {
        Runnable full = () -> reject(call, "all connections are in use and the queue is full");
        long millis = limits.waitTimeout().toMillis();
        Runnable late = () -> reject(call, "no connection became free within " + millis + " ms");
        Budget.Account place = queuePlaces.open(call.client(), full);
        waiting.put(call, new Waiter(place, loop.schedule(late, millis, TimeUnit.MILLISECONDS)));
        if (!place.charge(1)) {
            full.run();
        }
        makeRoomLater();
    }

    private void reject(PooledCall call, String detail) {
        stopWaiting(call);
        call.reject(Kind.OVERLOADED, detail);
    }

    private void stopWaiting(PooledCall call) {
        Waiter waiter = waiting.remove(call);
        if (waiter != null) {
            waiter.place.close();
            waiter.deadline.cancel(false);
        }
    }

    private void makeRoomLater() {
        if (!isMakingRoom && !waiting.isEmpty()) {
            isMakingRoom = true;
            var _ = loop.schedule(this::makeRoom, MAKE_ROOM_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Runs as a task of its own, so that no call is in the middle of a step when it loses. */
    private void makeRoom() {
        isMakingRoom = false;
        int max = limits.maxConnections();
        PooledCall next = nextWaiting();
        while (next != null && open >= max && freeSlotFor(next.client(), max)) {
            next = nextWaiting();
        }
        makeRoomLater();
    }

    private boolean freeSlotFor(Object client, int max) {
        PooledCall loser = slots.excess(client, max, call -> call.hasLasted(MIN_HOLD_NANOS));
        if (loser != null) {
            if (loser.mayBeShared()) {
                loser.startStream();
            } else {
                loser.revoke();
            }
            return true;
        }
        PooledCall slow =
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
    private boolean isSlowFor(Object client, PooledCall call) {
        return !call.client().equals(client)
                && (call.isHeldUpByClient()
                        || (call.hasResponse() && call.hasLasted(MIN_HOLD_NANOS)));
    }

    /** Starts as many waiting calls as can be served now. */
    void serveWaiting() {
        for (PooledCall next = nextWaiting();
                !closed && next != null && hasCapacity(next);
                next = nextWaiting()) {
            // Closing an idle connection for it may have started it already.
            if (waiting.containsKey(next)) {
                stopWaiting(next);
                start(next);
            }
        }
        if (!closed && connector.hasOneConnection() && !isServed()) {
            failWaiting(RETIRED, _ -> true);
        }
        pools.removeIfUnused(this);
    }

    /** Returns the oldest waiting call of the clients that hold fewest slots, or null. */
    private @Nullable PooledCall nextWaiting() {
        PooledCall next = null;
        int fewest = Integer.MAX_VALUE;
        for (PooledCall call : waiting.keySet()) {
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
