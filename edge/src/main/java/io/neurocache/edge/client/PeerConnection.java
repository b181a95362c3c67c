package io.neurocache.edge.client;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3GoAwayFrame;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open HTTP/3 connection to a peer, with its calls. Confined to the event loop.
 *
 * <pre>
 *   from      to        cause
 *   OPEN      DRAINING  GOAWAY, too many aborted streams, or the pool is closed
 *   OPEN      CLOSED    idle timeout
 *   DRAINING  CLOSED    the last call has ended
 *   any       CLOSED    the transport failed, or the peer is unresponsive
 * </pre>
 *
 * <p>A killed peer sends no GOAWAY, and a restarted one silently drops packets of connections that
 * it does not know. So while a call waits on a silent connection, a frame is sent that the peer
 * must acknowledge. If nothing arrives, the connection is closed. QUIC acknowledges within about 25
 * ms, however long the response takes.
 */
final class PeerConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    /** Their windows are half of that of the connection. */
    private static final int MAX_PAUSED_STREAMS = 16;

    private static final int MAX_FIELD_SECTION_BYTES = 512 << 10;

    /**
     * Netty 4.2.18 keeps the entry of a stream that ended without FIN until the connection closes,
     * so a connection is replaced after this many of them.
     */
    private static final int MAX_BROKEN_STREAMS = 256;

    private static final long RESERVED_TYPE = 0x1f + 0x21;

    private final PeerLink link;
    private final PeerSocketMonitor datagrams;
    private final Set<PeerStream> streams = new LinkedHashSet<>();

    private @Nullable QuicChannel channel;
    private boolean draining;
    private boolean closed;
    private int brokenStreams;
    private long idleSinceNanos = System.nanoTime();
    private @Nullable Future<?> idleTimer;
    private @Nullable Future<?> silenceTimer;

    PeerConnection(PeerLink link, PeerSocketMonitor datagrams) {
        this.link = link;
        this.datagrams = datagrams;
    }

    /** Adds the handlers to a channel that is about to connect. */
    void addTo(QuicChannel connecting) {
        connecting
                .pipeline()
                .addLast(
                        this,
                        new Http3ClientConnectionHandler(
                                new Control(),
                                null,
                                null,
                                new DefaultHttp3SettingsFrame(
                                        new Http3Settings()
                                                .maxFieldSectionSize(MAX_FIELD_SECTION_BYTES)
                                                .qpackMaxTableCapacity(0)
                                                .qpackBlockedStreams(0)),
                                true));
    }

    /** Called when the handshake is complete. */
    void opened(QuicChannel connected, Channel on) {
        channel = connected;
        connected
                .closeFuture()
                .addListener(_ -> {
                    var _ = on.close();
                });
        datagrams.onRefused(() -> lost("connection refused"));
        if (!closed) {
            armIdle(link.pool().options().times().idle().toNanos());
        }
    }

    PeerLink link() {
        return link;
    }

    boolean isIdle() {
        return streams.isEmpty();
    }

    /** Returns how long the connection has been idle. */
    long idleNanos() {
        return System.nanoTime() - idleSinceNanos;
    }

    /** Returns whether another call can start now. */
    boolean hasCapacity() {
        QuicChannel open = channel;
        return !draining
                && !closed
                && open != null
                && open.isActive()
                && streams.size() < link.pool().options().limits().maxStreams()
                && open.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0;
    }

    /**
     * Returns whether so many responses wait for slow clients that others might get no stream or no
     * flow-control window.
     */
    boolean isClogged() {
        return streams.size() >= MAX_PAUSED_STREAMS
                && streams.stream().filter(PeerStream::isPaused).count() >= MAX_PAUSED_STREAMS;
    }

    /** Sends the request of a call on a new stream. */
    void begin(PeerCall call) {
        QuicChannel open = channel;
        if (open == null) {
            throw new IllegalStateException("the connection is not open");
        }
        PeerStream stream = new PeerStream(this, call);
        streams.add(stream);
        call.began(stream);
        stream.open(open);
        if (silenceTimer == null && !closed) {
            watch();
        }
    }

    /** Called when a stream has ended, normally or aborted by either side. */
    void ended(PeerStream stream, boolean broken) {
        streams.remove(stream);
        idleSinceNanos = System.nanoTime();
        if (broken) {
            brokenStreams++;
        }
        if (closed) {
            return;
        }
        if (brokenStreams >= MAX_BROKEN_STREAMS || draining) {
            retire();
        } else {
            link.capacityChanged();
        }
    }

    /** Accepts no more calls, and closes when the current ones have ended. */
    void retire() {
        draining = true;
        if (closed) {
            return;
        }
        if (streams.isEmpty()) {
            close();
        } else {
            link.retired(this);
        }
    }

    /** Closes an idle connection properly. */
    void close() {
        end(null);
    }

    /** Closes the connection and fails its calls. */
    private void lost(String reason) {
        LOG.debug("closing the connection to peer {}: {}", link.peer(), reason);
        end(reason);
    }

    private void end(@Nullable String reason) {
        if (closed) {
            return;
        }
        closed = true;
        stop(idleTimer);
        stop(silenceTimer);
        QuicChannel open = channel;
        if (open != null) {
            var _ = open.close(true, Http3ErrorCode.H3_NO_ERROR.code(), Unpooled.EMPTY_BUFFER);
            link.closed(this);
        }
        for (PeerStream each : List.copyOf(streams)) {
            each.connectionLost(reason == null ? "the connection was closed" : reason);
        }
    }

    private static void stop(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void armIdle(long nanos) {
        idleTimer = link.pool().loop().schedule(this::checkIdle, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkIdle() {
        if (closed) {
            return;
        }
        long allowedNanos = link.pool().options().times().idle().toNanos();
        long leftNanos = streams.isEmpty() ? allowedNanos - idleNanos() : allowedNanos;
        if (leftNanos <= 0) {
            close();
        } else {
            armIdle(leftNanos);
        }
    }

    /** Sends a frame that must be acknowledged, if nothing was received for a while. */
    void probe() {
        QuicChannel open = channel;
        long halfNanos = link.pool().options().times().silence().toNanos() / 2;
        boolean silent = System.nanoTime() - datagrams.lastReceivedNanos() >= halfNanos;
        if (closed || silenceTimer != null || !silent || open == null) {
            return;
        }
        QuicStreamChannel control = Http3.getLocalControlStream(open);
        if (control != null) {
            // The peer ignores a frame of a reserved type (RFC 9114 §7.2.8) but acknowledges its
            // packet.
            var _ =
                    control.writeAndFlush(
                            new DefaultHttp3UnknownFrame(RESERVED_TYPE, Unpooled.EMPTY_BUFFER));
            watch();
        }
    }

    /** Closes the connection if nothing is received from now on. */
    private void watch() {
        long silenceNanos = link.pool().options().times().silence().toNanos();
        long probedNanos = System.nanoTime();
        silenceTimer =
                link.pool()
                        .loop()
                        .schedule(
                                () -> checkSilence(probedNanos, silenceNanos),
                                silenceNanos,
                                TimeUnit.NANOSECONDS);
    }

    private void checkSilence(long probedNanos, long silenceNanos) {
        silenceTimer = null;
        if (datagrams.lastReceivedNanos() - probedNanos < 0) {
            lost("no packet received within " + silenceNanos / 1_000_000 + " ms");
        }
    }

    /**
     * Handles GOAWAY: the peer accepts no new requests and does not process those from this stream
     * on.
     */
    private void onGoAway(long firstUnprocessed) {
        draining = true;
        link.retired(this);
        for (PeerStream each : List.copyOf(streams)) {
            each.onGoAway(firstUnprocessed);
        }
        if (streams.isEmpty()) {
            close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof QuicStreamLimitChangedEvent && !closed && channel != null) {
            link.capacityChanged();
        } else if (event instanceof QuicConnectionCloseEvent) {
            // QUIC keeps a closed connection for a while. Pending data is read in this iteration.
            link.pool().loop().execute(() -> lostByPeer());
        }
        ctx.fireUserEventTriggered(event);
    }

    private void lostByPeer() {
        if (channel != null) {
            lost("the peer closed the connection");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        lostByPeer();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (channel == null) {
            // The connect attempt handles it.
            var _ = ctx.close();
        } else {
            lost(OriginFailure.reason(cause));
        }
    }

    /** Receives the frames of the peer's control stream. */
    private final class Control extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http3GoAwayFrame goAway) {
                onGoAway(goAway.id());
            }
        }
    }
}
