package io.neurocache.edge.client.pool;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.quic.Quic;
import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.http.RequestHead;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches objects from peers over pooled HTTP/3 connections.
 *
 * <p>A peer is an address of a {@link ConnectionPool} like an origin's, with one connection for
 * each event loop. But it is an optimization, never the only source of a page. So timeouts are
 * short, and after a failure all calls to the peer fail at once for a while.
 *
 * <p>Safe from any thread. Each call belongs to the event loop on which it was started.
 */
public final class PeerPool implements PeerClient, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerPool.class);

    final ConnectionPools connections;
    final PeerOptions options;
    final ChannelFactory<? extends DatagramChannel> sockets;
    final @Nullable PeerTls trust;
    final PeerTracker tracker;

    /**
     * Creates a pool for the event loops of a group, which the caller must close. If the native
     * QUIC library cannot be loaded, every call fails as unreachable.
     *
     * @param sockets creates UDP sockets for these event loops
     * @param clock for the validity of certificates
     */
    public PeerPool(
            EventLoopGroup group,
            ChannelFactory<? extends DatagramChannel> sockets,
            PeerOptions options,
            InstantSource clock) {
        Duration ping = options.silence().dividedBy(2);
        this.connections = new ConnectionPools(group, options.pooling(), ping, Integer.MAX_VALUE);
        this.options = options;
        this.sockets = sockets;
        this.trust = Quic.isAvailable() ? new PeerTls(clock) : null;
        this.tracker = new PeerTracker(options, System::nanoTime);
    }

    @Override
    public OriginCall fetch(
            EventLoop loop,
            PeerAddress peer,
            RequestHead request,
            Object client,
            OriginListener listener) {
        connections.check(loop);
        Check.argument(request.isRead(), "only GET and HEAD can be sent to a peer");
        return new PeerCall(this, loop, peer, request, client, listener).start();
    }

    @Override
    public List<PeerAddress> order(Collection<PeerAddress> peers) {
        return tracker.order(peers);
    }

    @Override
    public boolean isBackingOff(PeerAddress peer) {
        return tracker.leftNanos(peer) > 0;
    }

    @Override
    public void retain(Collection<PeerAddress> members) {
        Set<PeerAddress> kept = Set.copyOf(members);
        tracker.retain(kept);
        connections.close(way -> way instanceof QuicConnector quic && !kept.contains(quic.peer()));
    }

    /**
     * Connects to peers on every event loop, so that the first call need not wait for a handshake.
     * Unreachable peers back off.
     */
    public void connect(Collection<PeerAddress> members) {
        for (PeerAddress member : members) {
            Connector connector = new QuicConnector(this, member);
            connections.onEachLoop(loop -> connect(connections.at(loop, connector), member));
        }
    }

    /**
     * Opens a connection to a peer unless there is one. Returns false if the peer is backing off,
     * or if the event loop has too many connections and none is idle.
     */
    boolean connect(ConnectionPool pool, PeerAddress peer) {
        if (pool.isServed()) {
            return true;
        }
        List<ConnectionPool> all = connections.on(pool.loop);
        int open = all.stream().mapToInt(ConnectionPool::connections).sum();
        if (isBackingOff(peer)
                || (open >= options.maxPeers()
                        && all.stream().noneMatch(ConnectionPool::closeIdle))) {
            return false;
        }
        pool.connect(options.connect().toNanos());
        return true;
    }

    /** Starts the back-off of a peer. */
    void connectFailed(PeerAddress peer, FailedAttempt failure) {
        int failures = tracker.failed(peer);
        if (failures == 1 || failure.kind() == OriginFailure.Kind.UNTRUSTED) {
            LOG.warn("peer {}: {}", peer, failure.detail());
        } else {
            LOG.debug("peer {}: {}, {} times in a row", peer, failure.detail(), failures);
        }
    }

    public PoolCounters counters() {
        return connections.counters;
    }

    /**
     * Closes all idle connections soon. Calls that have a connection are completed; later ones are
     * {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        connections.close();
    }
}
