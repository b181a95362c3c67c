package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.Quic;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.http.RequestHead;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Manages the HTTP/3 connections to all peers. Each event loop has at most one non-draining
 * connection to each peer in each {@link PeerLane}, and the total number of connections per loop is
 * limited.
 */
final class Http3Peers extends PeerConnections {
    private final QuicConnector.Resources quic;

    Http3Peers(
            EventLoopGroup group, PeerSockets sockets, PeerOptions options, InstantSource clock) {
        // These few sockets are covered by the descriptors that a node reserves for itself.
        super(group, new Semaphore(Integer.MAX_VALUE), options);
        PeerTls trust = Quic.isAvailable() ? new PeerTls(PeerTransport.HTTP3, clock) : null;
        this.quic = new QuicConnector.Resources(sockets.udp(), trust, options, tracker);
    }

    @Override
    PeerCall newCall(
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        return new Http3PeerCall(this, loop, peer, head, client, listener);
    }

    @Override
    void prepare(EventLoop loop, PeerAddress peer) {
        connect(loop, peer, PeerLane.MAIN);
    }

    /** Returns the pool for a peer, which may not have a connection yet. */
    ConnectionPool at(EventLoop loop, PeerAddress peer, PeerLane lane) {
        return pools.at(loop, new QuicConnector(quic, peer, lane));
    }

    /**
     * Opens a connection to a peer unless one already exists. Returns false if the peer is in
     * backoff, or if the event loop has reached its connection limit and has no idle connection to
     * close.
     */
    boolean connect(EventLoop loop, PeerAddress peer, PeerLane lane) {
        ConnectionPool pool = at(loop, peer, lane);
        if (pool.isServed()) {
            return true;
        }
        List<ConnectionPool> all = pools.on(loop);
        int open = all.stream().mapToInt(ConnectionPool::connections).sum();
        if (tracker.leftNanos(peer) > 0
                || (open >= options.maxPeers()
                        && all.stream().noneMatch(ConnectionPool::closeIdle))) {
            return false;
        }
        pool.connect(destination.connectNanos());
        return true;
    }
}
