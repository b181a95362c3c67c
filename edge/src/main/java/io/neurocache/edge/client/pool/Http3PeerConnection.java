package io.neurocache.edge.client.pool;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3GoAwayFrame;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.http3.Http3SettingsFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.transport.PeerSocketMonitor;
import io.neurocache.edge.client.transport.SilenceDetector;
import io.neurocache.edge.model.config.Limit;
import java.util.List;
import java.util.Objects;

/**
 * An HTTP/3 connection to a peer (another node in the cluster).
 *
 * <p>A peer that is killed sends no GOAWAY, and a restarted peer silently drops packets for
 * connections that it does not recognize. The {@link SilenceDetector} notices both cases. A live
 * peer acknowledges the probe within about 25 ms, no matter how long its response takes.
 */
final class Http3PeerConnection extends SharedConnection {
    private static final int MAX_FIELD_SECTION_BYTES = 512 << 10;

    /**
     * The number of reset streams after which the connection is replaced. This bounds a leak in
     * Netty 4.2.22, which retains a stream that ended without a FIN until the connection closes.
     * Together with the 100 streams that may still be open, it also stays within the 200
     * cancellations that a peer tolerates before it closes the connection.
     */
    private static final int MAX_BROKEN_STREAMS = 100;

    /**
     * The reserved frame type that is used for probes. A peer ignores frames of this type (RFC 9114
     * §7.2.8), but still acknowledges the packets that carry them.
     */
    private static final long RESERVED_TYPE = 0x1f + 0x21;

    private static final String CLOSED_BY_PEER = "the peer closed the connection";

    private final QuicChannel channel;
    private long maxRequestBytes = Limit.MAX_HEADER.defaultValue();

    /** Creates a connection and adds its handlers to a channel that is about to connect. */
    Http3PeerConnection(ConnectionOwner owner, ConnectionContext context, QuicChannel channel) {
        super(owner, context, MAX_BROKEN_STREAMS, SilenceDetector.PEER_PERIODS);
        this.channel = channel;
        var settings =
                new Http3Settings()
                        .maxFieldSectionSize(MAX_FIELD_SECTION_BYTES)
                        .qpackMaxTableCapacity(0)
                        .qpackBlockedStreams(0);
        var frame = new DefaultHttp3SettingsFrame(settings);
        var codec = new Http3ClientConnectionHandler(new Control(), null, null, frame, true);
        channel.pipeline().addLast(this, codec);
    }

    /** Takes ownership of the UDP socket once the handshake is complete. */
    void opened(Channel socket, PeerSocketMonitor monitor) {
        channel.closeFuture()
                .addListener(_ -> {
                    var _ = socket.close();
                });
        monitor.onReceived(this::received);
        monitor.onRefused(() -> close("connection refused"));
        checkIdle();
    }

    /**
     * Returns the peer's limit on the size of a request's header section. The default limit is
     * assumed until the peer's settings have arrived.
     */
    long maxRequestBytes() {
        return maxRequestBytes;
    }

    @Override
    boolean mayOpenStream() {
        return channel.isActive()
                && streams.size() < context.limits().maxConnections()
                && channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0;
    }

    @Override
    SharedStream createStream() {
        if (streams.isEmpty()) {
            // The peer must acknowledge the request, so no separate probe is needed.
            silence.probed();
        }
        return new Http3PeerStream(this, channel);
    }

    @Override
    public void giveUp(long silentNanos) {
        close(silence.describeTimeout());
    }

    @Override
    public void probe() {
        QuicStreamChannel control = Http3.getLocalControlStream(channel);
        if (control != null) {
            var _ =
                    control.writeAndFlush(
                            new DefaultHttp3UnknownFrame(RESERVED_TYPE, Unpooled.EMPTY_BUFFER));
        }
    }

    @Override
    void shutDown(String reason) {
        var _ = channel.close(true, Http3ErrorCode.H3_NO_ERROR.code(), Unpooled.EMPTY_BUFFER);
        List.copyOf(streams).forEach(stream -> stream.broken(reason));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof QuicStreamLimitChangedEvent) {
            owner.capacityChanged();
        } else if (event instanceof QuicConnectionCloseEvent) {
            // Close explicitly, because QUIC lets a closed connection linger. Use a later task, so
            // that pending data is read first.
            context.loop().execute(() -> close(CLOSED_BY_PEER));
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close(CLOSED_BY_PEER);
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(OriginFailure.reason(cause));
    }

    /** Receives the frames of the peer's control stream. */
    private final class Control extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http3SettingsFrame announced) {
                maxRequestBytes =
                        Objects.requireNonNullElse(
                                announced.settings().maxFieldSectionSize(), maxRequestBytes);
            } else if (frame instanceof Http3GoAwayFrame goAway) {
                retire();
                for (SharedStream stream : List.copyOf(streams)) {
                    if (stream.channel instanceof QuicStreamChannel quic
                            && quic.streamId() >= goAway.id()) {
                        stream.refused("the peer is shutting down");
                    }
                }
            }
        }
    }
}
