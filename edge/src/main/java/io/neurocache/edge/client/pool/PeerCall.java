package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.message.RequestSection;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.Limit;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call to a peer (another node in the cluster). Rather than wait for a busy or failing peer, the
 * call fails immediately, so that the caller can try the next peer or the origin.
 */
final class PeerCall extends PooledCall {
    /**
     * The number of paused streams at which a connection accepts no new calls. The limit leaves
     * room for the streams' flow-control windows to triple in size before the unread data stalls
     * the connection.
     */
    private static final int MAX_PAUSED_STREAMS = 16;

    private final PeerConnections peers;
    private final PeerTracker tracker;
    private final PeerOptions options;
    private final PeerAddress peer;

    PeerCall(
            PeerConnections peers,
            PeerTracker tracker,
            PeerOptions options,
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        super(loop, head, 0, new Caller(client, null), listener);
        this.peers = peers;
        this.tracker = tracker;
        this.options = options;
        this.peer = peer;
    }

    @Override
    void acquire(boolean fresh) {
        PeerLane lane = selectLane();
        ConnectionPool connections = peers.at(loop, peer, lane);
        if (fresh) {
            connections.counters().repeats.increment();
        }
        SharedConnection connection = connections.accepting();
        boolean isServed = connection != null || peers.connect(loop, peer, lane);
        if (connection == null && tracker.isSuspect(peer)) {
            long millis = TimeUnit.NANOSECONDS.toMillis(tracker.leftNanos(peer));
            String next = millis > 0 ? "next attempt in " + millis + " ms" : "reconnecting";
            reject(Kind.UNREACHABLE, "the peer failed recently; " + next);
        } else if (!isServed) {
            int max = options.maxPeers();
            reject(Kind.OVERLOADED, "all " + max + " peer connections are in use");
        } else if (connection != null && isBlocked(connection)) {
            reject(
                    Kind.OVERLOADED,
                    "the connection to this peer is blocked by slow clients or long-running"
                            + " responses");
        } else if (isTooLarge(connection)) {
            reject(Kind.MALFORMED, "the request headers are too large for this peer");
        } else if (connections.isQueueFull()) {
            reject(Kind.OVERLOADED, "too many requests are waiting for this peer");
        } else {
            enter(connections, peers.destination(), fresh);
        }
    }

    /**
     * Selects the connection to use. The main connection counts as crowded as soon as it has enough
     * streams to become blocked, because it takes some time to detect slow readers.
     */
    private PeerLane selectLane() {
        SharedConnection main = peers.at(loop, peer, PeerLane.MAIN).accepting();
        boolean isCrowded =
                main != null
                        && (main.streams.size() >= MAX_PAUSED_STREAMS || !main.mayOpenStream());
        PeerLane lane = PeerLane.of(transfer.head(), transfer.client(), isCrowded);
        return lane != PeerLane.MAIN && peers.connect(loop, peer, lane) ? lane : PeerLane.MAIN;
    }

    /**
     * Returns whether a new call would probably be delayed on this connection. That is the case if
     * too many responses are paused, or if all streams are in use and most of them are
     * long-running.
     */
    private boolean isBlocked(SharedConnection connection) {
        long nanos = options.pooling().waitTimeout().toNanos();
        return connection.count(other -> other.isHeldUp(nanos)) >= MAX_PAUSED_STREAMS
                || (!connection.mayOpenStream()
                        && connection.count(
                                        other -> other.waitsForClient() && other.hasLasted(nanos))
                                > connection.streams.size() / 2);
    }

    /**
     * Returns whether the request may exceed the peer's header limit. The peer would respond by
     * closing the connection, which would abort the calls of all other clients.
     */
    private boolean isTooLarge(@Nullable SharedConnection connection) {
        long maxBytes =
                connection instanceof Http3PeerConnection open
                        ? open.maxRequestBytes()
                        : Limit.MAX_HEADER.defaultValue();
        return RequestSection.maxHttp3Bytes(addressedHead()) > maxBytes;
    }

    @Override
    public RequestHead addressedHead() {
        RequestHead head = transfer.head();
        return head.authority().isEmpty()
                ? new RequestHead(
                        head.method(), head.scheme(), upstream(), head.target(), head.fields())
                : head;
    }

    @Override
    public long maxSilenceNanos(ResponseFraming framing, boolean isOpen) {
        Duration usual = transfer.hasResponse() ? options.stall() : options.head();
        return (transfer.waitsForClient() ? MAX_STREAM_SILENCE : usual).toNanos();
    }

    @Override
    void responded(ResponseHead response) {
        tracker.responded(peer, transfer.connectedForNanos());
    }

    /**
     * Allows a retry if the stream closed before the response arrived. This is safe because peers
     * only receive GET and HEAD requests (RFC 9110 §9.2.2).
     */
    @Override
    boolean mayRetry(FailedAttempt failedAttempt) {
        return failedAttempt.kind() == Kind.CLOSED && !transfer.hasResponse();
    }

    @Override
    boolean failOver(FailedAttempt failedAttempt) {
        if (failedAttempt.kind() == Kind.TIMEOUT && !transfer.hasResponse()) {
            // Record the timeout as a latency sample, because the peer is slow rather than down.
            tracker.responded(peer, transfer.connectedForNanos());
        }
        return false;
    }

    @Override
    public String upstream() {
        return peer.hostAndPort();
    }
}
