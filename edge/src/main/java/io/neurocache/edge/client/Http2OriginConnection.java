package io.neurocache.edge.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionPrefaceAndSettingsFrameWrittenEvent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/2 connection to an origin, which many requests share. Confined to the event loop.
 *
 * <pre>
 *   from      to        cause
 *   OPEN      DRAINING  GOAWAY, a refused stream, many resets, or the pool is closed
 *   OPEN      CLOSED    no request within the idle time
 *   DRAINING  CLOSED    the last request has ended
 *   any       CLOSED    the transport or the protocol failed, or the origin is unresponsive
 * </pre>
 */
final class Http2OriginConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Http2OriginConnection.class);

    /** The maximum number of concurrent requests, if the origin does not allow fewer. */
    private static final int MAX_REQUESTS = 100;

    /**
     * How much an origin may send of a response before it is read, at first and at most. With 4
     * MiB, a response arrives at 300 Mbit/s if the origin is 100 ms away.
     */
    static final int MIN_WINDOW_BYTES = 64 << 10;

    private static final int MAX_WINDOW_BYTES = 4 << 20;

    /** No limit: clients that read slowly must not hold up others. */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    /** Writes whole frames; Netty's default of 1 KiB makes sixteen times as many. */
    private static final int CHUNK_BYTES = 16 << 10;

    /** Frames such as SETTINGS and PING that an origin may send without any for a request. */
    private static final int MAX_CONTROL_FRAMES = 1000;

    private static final String CLOSED_BY_ORIGIN = "the origin closed the connection";

    /**
     * The number of reset requests after which the connection accepts no more. Origins close
     * connections with many of them, as an attack (CVE-2023-44487): a few clients that disconnect
     * could then end the requests of others.
     */
    private static final int MAX_RESETS = 50;

    private final ConnectionPool owner;
    private final Channel channel;
    private final Http2FrameCodec codec;
    private final SilenceTimer silence;
    private final Received received = new Received();
    private final long madeNanos;

    private int requests;
    private int maxRequests = MAX_REQUESTS;
    private int controlFrames;
    private int resets;
    private boolean isReused;
    private boolean isFlushPlanned;
    private boolean awaitsPing;
    private boolean draining;
    private boolean closed;
    private boolean isViolated;
    private String closeReason = CLOSED_BY_ORIGIN;

    private Http2OriginConnection(ConnectionPool owner, Channel channel, Http2FrameCodec codec) {
        this.owner = owner;
        this.channel = channel;
        this.codec = codec;
        this.madeNanos = channel.eventLoop().ticker().nanoTime();
        this.silence = new SilenceTimer(channel.eventLoop(), this::silent);
    }

    /** Adds the handlers of a connection to the end of a pipeline. */
    static Http2OriginConnection addTo(Channel channel, ConnectionPool owner) {
        Http2FrameCodec codec =
                new CodecBuilder()
                        .initialSettings(
                                new Http2Settings()
                                        .pushEnabled(false)
                                        .maxHeaderListSize(owner.limits().maxHeadBytes())
                                        .initialWindowSize(MIN_WINDOW_BYTES))
                        .flushPreface(false)
                        .build();
        Http2OriginConnection connection = new Http2OriginConnection(owner, channel, codec);
        channel.pipeline()
                .addLast(
                        connection.received,
                        codec,
                        new Http2MultiplexHandler(new NoPush()),
                        connection);
        return connection;
    }

    /** Builds a codec that writes whole frames. */
    private static final class CodecBuilder extends Http2FrameCodecBuilder {
        CodecBuilder() {
            DefaultHttp2Connection connection = new DefaultHttp2Connection(false);
            UniformStreamByteDistributor scheduler = new UniformStreamByteDistributor(connection);
            scheduler.minAllocationChunk(CHUNK_BYTES);
            connection
                    .remote()
                    .flowController(new DefaultHttp2RemoteFlowController(connection, scheduler));
            connection(connection);
        }
    }

    ConnectionPool owner() {
        return owner;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    /** Returns whether it has served another request than the current one. */
    boolean isReused() {
        return isReused;
    }

    /** Returns why the connection closed. */
    String closeReason() {
        return closeReason;
    }

    /** Returns whether it closed because the origin violated the protocol. */
    boolean isViolated() {
        return isViolated;
    }

    /** Returns whether it can take another request and is not older than this. */
    boolean hasRoom(long maxAgeNanos) {
        return !draining
                && requests < maxRequests
                && channel.eventLoop().ticker().nanoTime() - madeNanos < maxAgeNanos
                && (requests > 0 || ConnectionPool.isEstablished(channel));
    }

    /** Returns a stream for a call, which begins it. */
    Http2OriginStream newStream(FailoverCall call) {
        requests++;
        if (requests == 1) {
            silence.start(owner.pingNanos());
        }
        return new Http2OriginStream(this, call);
    }

    /** Opens the channel of a stream. */
    void open(Http2OriginStream stream) {
        new Http2StreamChannelBootstrap(channel)
                .handler(stream)
                .open()
                .addListener((Future<Http2StreamChannel> done) -> stream.opened(done));
    }

    /** Flushes the frames of all requests at the end of this event loop iteration, in one write. */
    void flushLater() {
        if (!isFlushPlanned) {
            isFlushPlanned = true;
            loop().execute(this::flush);
        }
    }

    private void flush() {
        isFlushPlanned = false;
        channel.flush();
    }

    /**
     * Doubles the flow-control window of a response that is read as fast as it arrives.
     *
     * @return the bytes that were reserved for it in {@link ConnectionPool#readAhead}; 0 if the
     *     window stays as it is
     */
    int widen(Http2FrameStream stream, int windowBytes) {
        Http2Connection streams = codec.connection();
        Http2Stream open = streams.stream(stream.id());
        if (open == null
                || windowBytes >= MAX_WINDOW_BYTES
                || !owner.readAhead().reserve(windowBytes)) {
            return 0;
        }
        try {
            streams.local().flowController().incrementWindowSize(open, windowBytes);
        } catch (Http2Exception e) {
            throw new IllegalStateException("the window must be valid", e);
        }
        return windowBytes;
    }

    /**
     * Called when a request has ended.
     *
     * @param wasLong whether {@link ConnectionPool#startStream} was called for it
     */
    void ended(boolean wasLong) {
        requests--;
        isReused = true;
        if (requests == 0 && !closed) {
            if (draining) {
                close("it accepts no more requests");
            } else {
                silence.start(owner.keepsConnections() ? owner.usualIdleNanos() : 0);
            }
        }
        owner.requestEnded(wasLong);
    }

    /** Accepts no more requests, and closes when the current ones have ended. */
    void retire() {
        draining = true;
        if (requests == 0) {
            close("it accepts no more requests");
        }
    }

    /**
     * Closes the connection, whose requests fail with this reason. The codec would wait until the
     * origin has read everything, which it may never do.
     */
    private void close(String reason) {
        if (!closed) {
            LOG.debug("closing the connection to {}: {}", owner.address(), reason);
            closed = true;
            draining = true;
            closeReason = reason;
            silence.stop();
            owner.closed(this);
            var _ = channel.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
            var _ = channel.pipeline().context(received).close();
        }
    }

    private void silent(long silentNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(silentNanos);
        if (requests == 0) {
            close("there was no request for " + millis + " ms");
        } else if (awaitsPing) {
            close("the origin sent nothing for " + millis + " ms, not even an answer to PING");
        } else {
            awaitsPing = true;
            var _ = channel.writeAndFlush(new DefaultHttp2PingFrame(0));
        }
    }

    /** Receives the frames that belong to no request. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        controlFrames++;
        if (frame instanceof Http2SettingsFrame settings) {
            Long max = settings.settings().maxConcurrentStreams();
            maxRequests = max == null ? maxRequests : (int) Math.min(max, MAX_REQUESTS);
        } else if (frame instanceof Http2GoAwayFrame) {
            retire();
        }
        ReferenceCountUtil.release(frame);
        if (controlFrames > MAX_CONTROL_FRAMES) {
            close("the origin sent more than " + MAX_CONTROL_FRAMES + " frames for no request");
        }
    }

    /** Called when a request was reset. */
    void wasReset() {
        resets++;
        draining = draining || resets >= MAX_RESETS;
    }

    /** Called when a frame of a response has arrived. */
    void progressed() {
        controlFrames = 0;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Http2ConnectionPrefaceAndSettingsFrameWrittenEvent) {
            var _ = ctx.writeAndFlush(new DefaultHttp2WindowUpdateFrame(CONNECTION_WINDOW_BYTES));
        }
        if (event instanceof SslCloseCompletionEvent) {
            close(CLOSED_BY_ORIGIN);
        }
        ReferenceCountUtil.release(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close(CLOSED_BY_ORIGIN);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        isViolated = Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null;
        String reason = OriginFailure.reason(cause);
        close(isViolated ? "the response is not valid HTTP/2: " + reason : reason);
    }

    /** Notices that bytes arrive, before they are decoded. */
    private final class Received extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            awaitsPing = false;
            silence.progressed();
            ctx.fireChannelRead(message);
        }
    }

    /** Handles streams that the origin opens. The codec rejects them, because push is disabled. */
    private static final class NoPush extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel pushed) {
            var _ = pushed.close();
        }
    }
}
