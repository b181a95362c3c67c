package io.neurocache.edge.client.pool;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.quic.Quic;
import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginCall;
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

/**
 * Fetches objects from peers (the other nodes in the cluster) over pooled HTTP/3 connections.
 *
 * <p>Peers use the same {@link ConnectionPool} as origins, but with a single connection per event
 * loop and {@link PeerLane}. Fetching a cached response from a peer is only an optimization,
 * because the origin can also provide the response. Timeouts are therefore short, and after a
 * connection failure, all calls to the peer fail immediately for a backoff period.
 *
 * <p>This class is thread-safe. Each call is confined to the event loop that started it.
 */
public final class PeerPool implements PeerClient, AutoCloseable {

    private final ConnectionPools pools;
    private final PeerConnections connections;
    private final PeerOptions options;
    private final PeerTracker tracker;

    /**
     * Creates a pool that serves all event loops in a group. The caller remains responsible for
     * shutting down the group. If the native QUIC library cannot be loaded, every call fails as
     * {@code UNREACHABLE}.
     *
     * @param sockets creates UDP sockets for these event loops
     * @param clock the clock used to check the validity period of certificates
     */
    public PeerPool(
            EventLoopGroup group,
            ChannelFactory<? extends DatagramChannel> sockets,
            PeerOptions options,
            InstantSource clock) {
        Duration ping = options.silence().dividedBy(2);
        this.pools = new ConnectionPools(group, options.pooling(), ping, Integer.MAX_VALUE);
        this.options = options;
        this.tracker = new PeerTracker(options, System::nanoTime);
        PeerTls trust = Quic.isAvailable() ? new PeerTls(clock) : null;
        var quic = new QuicConnector.Resources(sockets, trust, options, tracker);
        this.connections = new PeerConnections(pools, quic, options, tracker);
    }

    @Override
    public OriginCall fetch(
            EventLoop loop,
            PeerAddress peer,
            RequestHead request,
            Object client,
            OriginListener listener) {
        pools.check(loop);
        Check.argument(request.isRead(), "only GET and HEAD can be sent to a peer");
        return new PeerCall(connections, tracker, options, loop, peer, request, client, listener)
                .start();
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
        pools.close(connector ->
                connector instanceof QuicConnector quic && !kept.contains(quic.peer()));
    }

    /**
     * Connects every event loop to the given peers in advance, so that the first call does not have
     * to wait for a handshake. Peers that cannot be reached enter backoff.
     */
    public void connect(Collection<PeerAddress> members) {
        for (PeerAddress member : members) {
            pools.onEachLoop(loop -> connections.connect(loop, member, PeerLane.MAIN));
        }
    }

    public PoolCounters counters() {
        return pools.counters();
    }

    /**
     * Closes all idle connections asynchronously. Calls that already have a connection are allowed
     * to finish, and subsequent calls fail as {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        pools.close();
    }
}
