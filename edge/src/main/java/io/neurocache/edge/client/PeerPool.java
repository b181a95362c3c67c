package io.neurocache.edge.client;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.base.Check;
import io.neurocache.edge.http.RequestHead;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Fetches objects from peers over pooled HTTP/3 connections.
 *
 * <p>Safe from any thread. Each call belongs to the event loop on which it was started. Each event
 * loop has one connection per peer, on its own UDP socket, so calls never wait for another loop and
 * data never changes threads. The sockets are connected, so that an ICMP "port unreachable" is
 * noticed at once. Only DNS results, latencies, back-off and counters are shared.
 *
 * <p>A peer is an optimization, never the only source of an object. So timeouts are short, and
 * after a failure all calls to the peer fail at once for a while. A request is retried once on a
 * new connection if the first one closed before any byte of the response. This is safe because only
 * GET and HEAD are sent (RFC 9110 §9.2.2).
 */
public final class PeerPool implements PeerClient, AutoCloseable {
    /** The parts that all event loops share. */
    record Shared(
            PeerOptions options,
            ChannelFactory<? extends DatagramChannel> sockets,
            @Nullable PeerTls trust,
            HostResolver names,
            PeerTracker tracker,
            PoolCounters counters) {}

    private final Shared shared;

    /** Filled in the constructor and never changed. */
    private final Map<EventLoop, PeerLoop> loops = new HashMap<>();

    /**
     * Creates a pool for the event loops of a group, which the caller must close. If the native
     * QUIC library cannot be loaded, every call fails as unreachable.
     *
     * @param sockets creates UDP sockets for these event loops
     */
    public PeerPool(
            EventLoopGroup group,
            ChannelFactory<? extends DatagramChannel> sockets,
            PeerOptions options) {
        this(group, sockets, options, InstantSource.system());
    }

    /** Creates a pool with another clock for certificate validity. */
    PeerPool(
            EventLoopGroup group,
            ChannelFactory<? extends DatagramChannel> sockets,
            PeerOptions options,
            InstantSource clock) {
        shared =
                new Shared(
                        options,
                        sockets,
                        Quic.isAvailable() ? new PeerTls(clock) : null,
                        new HostResolver(),
                        new PeerTracker(options.backOff(), System::nanoTime),
                        new PoolCounters());
        for (EventExecutor each : group) {
            if (each instanceof EventLoop loop) {
                loops.put(loop, new PeerLoop(loop, shared));
            }
        }
        Check.argument(!loops.isEmpty(), "the event loop group is empty");
    }

    @Override
    public OriginCall fetch(
            EventLoop loop, PeerAddress peer, RequestHead request, OriginListener listener) {
        PeerLoop pool = loops.get(loop);
        if (pool == null) {
            throw new IllegalArgumentException("the event loop does not belong to this pool");
        }
        Check.argument(loop.inEventLoop(), "a call must be started on its event loop");
        Check.argument(request.isRead(), "only GET and HEAD can be sent to a peer");
        RequestWriter.check(request, 0);
        PeerCall call = new PeerCall(pool, peer, request, listener);
        loop.execute(call::start);
        return call;
    }

    @Override
    public List<PeerAddress> order(Collection<PeerAddress> peers) {
        return shared.tracker.order(peers);
    }

    @Override
    public boolean isBackingOff(PeerAddress peer) {
        return shared.tracker.leftNanos(peer) > 0;
    }

    @Override
    public void retain(Collection<PeerAddress> members) {
        Set<PeerAddress> kept = Set.copyOf(members);
        shared.tracker.retain(kept);
        loops.forEach((loop, pool) -> loop.execute(() -> pool.retain(kept)));
    }

    /**
     * Connects to peers on every event loop, so that the first call need not wait for a handshake.
     * Unreachable peers back off.
     */
    public void connect(Collection<PeerAddress> members) {
        for (PeerAddress member : members) {
            loops.forEach((loop, pool) -> loop.execute(() -> pool.connect(member)));
        }
    }

    /** Returns the counters of this pool. */
    public PoolCounters counters() {
        return shared.counters;
    }

    /**
     * Closes all idle connections soon. Calls that have a connection are completed; later ones are
     * {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        shared.names.close();
        loops.forEach((loop, pool) -> loop.execute(pool::close));
    }
}
