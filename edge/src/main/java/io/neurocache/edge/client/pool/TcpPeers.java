package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.client.transport.SilenceDetector;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerFraming;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages the TCP connections to all peers. They are the same HTTP/1.1 connections that origins
 * use, so each running call has one to itself, and a slow reader delays no other call.
 *
 * <p>A busy HTTP/1.1 connection cannot carry a probe, and TCP's acknowledgments prove nothing,
 * because the kernel also sends them for a frozen process. One {@link SilenceDetector} therefore
 * watches all calls from an event loop to a peer, and its probe is a request on another connection.
 */
final class TcpPeers extends PeerConnections {
    /**
     * A request that a node responds to immediately. Its host cannot belong to a site (RFC 6761).
     */
    private static final RequestHead PROBE =
            new RequestHead("GET", "https", "neurocache.invalid", "/health/live", Fields.EMPTY);

    /** The two ends of a {@link Link}. */
    private record Ends(EventLoop loop, PeerAddress peer) {}

    private final ChannelFactory<? extends Channel> sockets;
    private final PeerTls trust;
    private final Map<Ends, Link> links = new ConcurrentHashMap<>();

    TcpPeers(EventLoopGroup group, PeerSockets sockets, PeerOptions options, InstantSource clock) {
        super(group, sockets.freeTcp(), options);
        this.sockets = sockets.tcp();
        this.trust = new PeerTls(PeerTransport.TCP, clock);
    }

    @Override
    PeerCall newCall(
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        return new Call(link(loop, peer), head, client, listener);
    }

    @Override
    void prepare(EventLoop loop, PeerAddress peer) {
        Link link = link(loop, peer);
        if (tracker.leftNanos(peer) == 0
                && (tracker.isSuspect(peer) || !link.pool(PeerLane.MAIN).hasIdle())) {
            link.probe();
        }
    }

    @Override
    void retain(Set<PeerAddress> members) {
        super.retain(members);
        links.keySet().removeIf(ends -> !members.contains(ends.peer()));
    }

    private Link link(EventLoop loop, PeerAddress peer) {
        return links.computeIfAbsent(new Ends(loop, peer), Link::new);
    }

    /** The calls from one event loop to one peer. A link is also the listener of its probes. */
    private final class Link implements SilenceDetector.Target, OriginListener {
        final EventLoop loop;
        final PeerAddress peer;
        final SilenceDetector silence;
        private final Set<Call> calls = new LinkedHashSet<>();
        private @Nullable Call probe;

        Link(Ends ends) {
            this.loop = ends.loop();
            this.peer = ends.peer();
            this.silence =
                    new SilenceDetector(
                            loop, probeAfter.toNanos(), SilenceDetector.PEER_PERIODS, this);
        }

        ConnectionPool pool(PeerLane lane) {
            return pools.at(loop, new TcpPeerConnector(sockets, trust, tracker, peer, lane));
        }

        /** Returns whether another call might have to wait for a connection. */
        boolean isCrowded() {
            return calls.size() >= options.pooling().maxConnections();
        }

        void add(Call call) {
            if (calls.isEmpty()) {
                silence.start();
            }
            calls.add(call);
        }

        void remove(Call call) {
            calls.remove(call);
            if (calls.isEmpty()) {
                silence.stop();
            }
        }

        @Override
        public void probe() {
            if (probe == null) {
                probe = new Call(this, PROBE, Caller.EDGE, this);
                var _ = probe.start();
            }
        }

        @Override
        public void giveUp(long silentNanos) {
            String reason = silence.describeTimeout();
            tracker.report(peer, FailedAttempt.unconnected(Kind.UNREACHABLE, reason));
            disconnect(peer::equals);
            // Fail the newest calls first, so that queued calls do not take over the freed slots.
            for (Call call : List.copyOf(calls).reversed()) {
                call.interrupt(
                        call.transfer.hasResponse() ? Kind.TRUNCATED : Kind.UNREACHABLE, reason);
            }
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {}

        @Override
        public void data(ByteBuf data) {
            data.release();
        }

        @Override
        public void end(Fields trailers) {
            probe = null;
        }

        /**
         * Treats a rejected probe as a sign of life. A peer that is shutting down or has changed
         * its key still finishes its responses, and if its process had ended, the kernel would have
         * closed their connections. A probe for which this node has no socket is not held against
         * the peer either.
         */
        @Override
        public void failed(OriginFailure failure) {
            probe = null;
            if (failure.kind() != Kind.UNREACHABLE
                    || failure.detail().startsWith(TcpConnector.TLS_ERROR)
                    || failure.detail().equalsIgnoreCase("connection refused")) {
                silence.received();
            }
        }
    }

    /** A call on an HTTP/1.1 connection. */
    private final class Call extends PeerCall {
        private final Link link;
        private boolean waitsForConnection;

        Call(Link link, RequestHead head, Object client, OriginListener listener) {
            super(TcpPeers.this, link.loop, link.peer, head, client, listener);
            this.link = link;
        }

        @Override
        boolean isProbe() {
            return equals(link.probe);
        }

        @Override
        void acquire(boolean fresh) {
            boolean isCrowded = link.isCrowded();
            ConnectionPool pool =
                    link.pool(
                            isProbe() && isCrowded
                                    ? PeerLane.PROBES
                                    : PeerLane.of(transfer.head(), transfer.client(), isCrowded));
            waitsForConnection = fresh || !pool.hasIdle();
            if (!isProbe() && waitsForConnection && tracker.isSuspect(peer)) {
                prepare(loop, peer);
                rejectSuspect();
            } else {
                // A probe is not watched until it has a connection. If no other call is waiting, a
                // peer that is still starting thus gets the whole connect timeout.
                if (!isProbe()) {
                    link.add(this);
                }
                enterUnlessFull(pool, fresh);
            }
        }

        /**
         * Counts a handshake as a sign of life, because a burst of handshakes can delay a probe.
         */
        @Override
        public void onConnected() {
            link.add(this);
            if (waitsForConnection) {
                link.silence.received();
            }
        }

        @Override
        public void onResponse(ResponseHead response, long bodyLength) {
            link.silence.received();
            ResponseHead restored = response.withFields(PeerFraming.restore(response.fields()));
            super.onResponse(
                    restored, ResponseFraming.bodyLength(transfer.head().method(), restored));
        }

        @Override
        public void onData(int bytes) {
            link.silence.received();
            super.onData(bytes);
        }

        @Override
        void finished() {
            super.finished();
            link.remove(this);
        }
    }
}
