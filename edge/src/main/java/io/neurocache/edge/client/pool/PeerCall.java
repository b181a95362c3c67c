package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A call to a peer. It fails at once where it would have to wait long, so that the next upstream is
 * asked.
 */
final class PeerCall extends PooledCall {
    /** Their flow-control windows may triple before they stall the connection. */
    private static final int MAX_PAUSED_STREAMS = 16;

    private final PeerPool pool;
    private final PeerAddress peer;

    PeerCall(
            PeerPool pool,
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        super(loop, head, 0, new Caller(client, null), listener);
        this.pool = pool;
        this.peer = peer;
    }

    @Override
    void acquire(boolean fresh) {
        ConnectionPool connections = pool.connections.at(loop, new QuicConnector(pool, peer));
        if (fresh) {
            pool.counters().repeats.increment();
        }
        SharedConnection connection = connections.accepting();
        boolean isServed = connection != null || pool.connect(connections, peer);
        if (connection == null && pool.tracker.isSuspect(peer)) {
            long millis = TimeUnit.NANOSECONDS.toMillis(pool.tracker.leftNanos(peer));
            String next = millis > 0 ? "next attempt in " + millis + " ms" : "reconnecting";
            reject(Kind.UNREACHABLE, "it failed recently, " + next);
        } else if (!isServed) {
            int max = pool.options.maxPeers();
            reject(Kind.OVERLOADED, "all " + max + " peer connections are in use");
        } else if (connection != null && isBlocked(connection)) {
            reject(Kind.OVERLOADED, "slow clients or long responses block this peer's connection");
        } else if (connections.isQueueFull()) {
            reject(Kind.OVERLOADED, "too many calls are waiting for this peer");
        } else {
            enter(connections, fresh);
        }
    }

    /** Returns whether many responses are not read, or if no stream is free, will not end soon. */
    private boolean isBlocked(SharedConnection connection) {
        long nanos = pool.options.pooling().waitTimeout().toNanos();
        return connection.count(call -> call.isHeldUp(nanos)) >= MAX_PAUSED_STREAMS
                || (!connection.mayOpenStream()
                        && connection.count(call -> call.waitsForClient() && call.hasLasted(nanos))
                                > connection.streams.size() / 2);
    }

    @Override
    RequestHead addressedHead() {
        RequestHead head = head();
        return head.authority().isEmpty()
                ? new RequestHead(
                        head.method(), head.scheme(), upstream(), head.target(), head.fields())
                : head;
    }

    @Override
    long connectNanos() {
        return pool.options.connect().toNanos();
    }

    @Override
    long silenceNanos() {
        return Math.min(pool.options.head().toNanos(), pool.options.stall().toNanos());
    }

    @Override
    long maxSilenceNanos(ResponseFraming framing, boolean isOpen) {
        Duration usual = hasResponse() ? pool.options.stall() : pool.options.head();
        return (waitsForClient() ? MAX_STREAM_SILENCE : usual).toNanos();
    }

    @Override
    ResponseHead responded(ResponseHead response) {
        pool.tracker.responded(peer, connectedForNanos());
        return response;
    }

    /** Safe, because only GET and HEAD are sent (RFC 9110 §9.2.2). */
    @Override
    boolean mayRetry(FailedAttempt failedAttempt) {
        return failedAttempt.kind() == Kind.CLOSED && !hasResponse();
    }

    @Override
    boolean failOver(FailedAttempt failedAttempt) {
        if (failedAttempt.kind() == Kind.TIMEOUT && !hasResponse()) {
            // It is slow, but not down.
            pool.tracker.responded(peer, connectedForNanos());
        }
        return false;
    }

    @Override
    public String upstream() {
        return peer.hostAndPort();
    }
}
