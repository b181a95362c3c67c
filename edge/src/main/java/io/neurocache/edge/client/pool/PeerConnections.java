package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.model.config.OriginSite;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Manages the connections to all peers. Each event loop has at most one non-draining connection to
 * each peer in each {@link PeerLane}, and the total number of connections per loop is limited.
 *
 * <p>This class is thread-safe, but a method that takes an event loop must be called on that loop.
 */
final class PeerConnections {
    private final ConnectionPools pools;
    private final QuicConnector.Resources quic;
    private final PeerOptions options;
    private final PeerTracker tracker;
    private final Transfer.Destination destination;

    PeerConnections(
            ConnectionPools pools,
            QuicConnector.Resources quic,
            PeerOptions options,
            PeerTracker tracker) {
        this.pools = pools;
        this.quic = quic;
        this.options = options;
        this.tracker = tracker;
        long silenceNanos = Math.min(options.head().toNanos(), options.stall().toNanos());
        this.destination =
                new Transfer.Destination(
                        "",
                        OriginSite.NONE,
                        new AtomicBoolean(),
                        options.connect().toNanos(),
                        silenceNanos);
    }

    /**
     * Returns the destination settings that all calls to peers use. They contain no TLS server
     * name, because peers are identified by their keys.
     */
    Transfer.Destination destination() {
        return destination;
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
