package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.message.RequestSection;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Limit;
import org.jspecify.annotations.Nullable;

/** A call to a peer on a stream of a shared HTTP/3 connection. */
final class Http3PeerCall extends PeerCall {
    /**
     * The number of paused streams at which a connection accepts no new calls. The limit leaves
     * room for the streams' flow-control windows to triple in size before the unread data stalls
     * the connection.
     */
    private static final int MAX_PAUSED_STREAMS = 16;

    private final Http3Peers peers;

    Http3PeerCall(
            Http3Peers peers,
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        super(peers, loop, peer, head, client, listener);
        this.peers = peers;
    }

    @Override
    void acquire(boolean fresh) {
        PeerLane lane = selectLane();
        ConnectionPool pool = peers.at(loop, peer, lane);
        SharedConnection connection = pool.accepting();
        boolean isServed = connection != null || peers.connect(loop, peer, lane);
        if (connection == null && tracker.isSuspect(peer)) {
            rejectSuspect();
        } else if (!isServed) {
            reject(Kind.OVERLOADED, "all " + options.maxPeers() + " peer connections are in use");
        } else if (connection != null && isBlocked(connection)) {
            reject(
                    Kind.OVERLOADED,
                    "the connection to this peer is blocked by slow clients or long-running"
                            + " responses");
        } else if (isTooLarge(connection)) {
            reject(Kind.MALFORMED, "the request headers are too large for this peer");
        } else {
            enterUnlessFull(pool, fresh);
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
}
