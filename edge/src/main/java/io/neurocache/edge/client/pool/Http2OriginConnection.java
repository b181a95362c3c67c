package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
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
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.loops.Handlers;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/2 connection to an origin. It handles connection-level frames, flow control and liveness
 * probes, while each request runs on an {@link Http2OriginStream}.
 */
final class Http2OriginConnection extends SharedConnection {

    /**
     * The maximum number of concurrent requests on a connection. The origin may set a lower limit.
     */
    private static final int MAX_REQUESTS = 100;

    /**
     * The initial flow-control window of a stream. It limits how much unread response data the
     * origin may send. The window can grow to {@link #MAX_WINDOW_BYTES}, which is enough for 300
     * Mbit/s at a round-trip time of 100 ms.
     */
    static final int MIN_WINDOW_BYTES = 64 << 10;

    private static final int MAX_WINDOW_BYTES = 4 << 20;

    /**
     * The connection's flow-control window. It is effectively unlimited, so that slow readers
     * cannot stall other streams.
     */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    /**
     * The minimum number of bytes allotted to a stream at a time (one full frame). Netty's default
     * of 1 KiB would produce sixteen times as many frames.
     */
    private static final int CHUNK_BYTES = 16 << 10;

    /**
     * The maximum number of control frames, such as SETTINGS and PING, that an origin may send
     * while no request makes progress.
     */
    private static final int MAX_CONTROL_FRAMES = 1000;

    static final String CLOSED_BY_ORIGIN = "the origin closed the connection";

    /**
     * The number of stream resets after which the connection stops accepting requests. Origins
     * treat a large number of resets as an attack (CVE-2023-44487) and close the connection.
     * Without this limit, a few clients that disconnect could cause other clients' requests to
     * fail.
     */
    private static final int MAX_RESETS = 50;

    private final Channel channel;
    private final Http2FrameCodec codec;
    final boolean tls;
    final Semaphore readAhead;

    private final ChannelHandler received = Handlers.onRead(_ -> received());

    private int maxRequests = MAX_REQUESTS;
    private int controlFrames;

    private boolean isFlushPlanned;

    private boolean isViolated;

    /**
     * Creates a connection and appends its handlers to the channel's pipeline.
     *
     * @param readAhead the shared budget for growing flow-control windows, with one permit per byte
     */
    Http2OriginConnection(
            ConnectionOwner owner,
            ConnectionContext context,
            Channel channel,
            boolean tls,
            Semaphore readAhead) {
        super(owner, context, MAX_RESETS, /* probePeriods= */ 1);
        this.channel = channel;
        this.tls = tls;
        this.readAhead = readAhead;
        var settings =
                new Http2Settings()
                        .pushEnabled(false)
                        .maxHeaderListSize(ResponseCheck.MAX_HEAD_BYTES)
                        .initialWindowSize(MIN_WINDOW_BYTES);
        this.codec = new CodecBuilder().initialSettings(settings).flushPreface(false).build();
        // The codec rejects streams that the origin opens, because push is disabled.
        var multiplexer =
                new Http2MultiplexHandler(
                        Handlers.onInit(pushed -> {
                            var _ = pushed.close();
                        }));
        channel.pipeline().addLast(received, codec, multiplexer, this);
    }

    /** Builds a codec that writes full-sized DATA frames. */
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

    /** Returns whether the connection was closed because the origin violated the protocol. */
    boolean isViolated() {
        return isViolated;
    }

    @Override
    boolean mayOpenStream() {
        return streams.size() < maxRequests
                && (!streams.isEmpty() || TcpState.isEstablished(channel));
    }

    @Override
    SharedStream createStream() {
        return new Http2OriginStream(this);
    }

    Future<Http2StreamChannel> open(Http2OriginStream stream) {
        return new Http2StreamChannelBootstrap(channel)
                // Keep the stream open after a failed write, because closing it would discard the
                // unread part of the response.
                .option(ChannelOption.AUTO_CLOSE, false)
                .handler(stream)
                .open();
    }

    /**
     * Schedules a flush for the end of this event loop iteration, so that the frames of all
     * requests go out in a single write.
     */
    void flushLater() {
        if (!isFlushPlanned) {
            isFlushPlanned = true;
            context.loop().execute(this::flush);
        }
    }

    private void flush() {
        isFlushPlanned = false;
        channel.flush();
    }

    /**
     * Tries to double the flow-control window of a stream whose response is being consumed as fast
     * as it arrives.
     *
     * @return the number of bytes taken from the read-ahead budget, or 0 if the window is unchanged
     */
    int widen(Http2FrameStream stream, int windowBytes) {
        Http2Connection state = codec.connection();
        Http2Stream open = state.stream(stream.id());
        // Windows never shrink, so prevent a few large windows from using up the entire budget.
        int maxBytes = Math.min(MAX_WINDOW_BYTES, readAhead.availablePermits() / 6);
        if (open == null || windowBytes >= maxBytes || !readAhead.tryAcquire(windowBytes)) {
            return 0;
        }
        try {
            state.local().flowController().incrementWindowSize(open, windowBytes);
        } catch (Http2Exception e) {
            throw new IllegalStateException("cannot enlarge the HTTP/2 flow-control window", e);
        }
        return windowBytes;
    }

    /**
     * Sends GOAWAY and closes the channel. The close bypasses the codec, which would wait for the
     * origin to read all pending data and could therefore wait forever.
     */
    @Override
    void shutDown(String reason) {
        var _ = channel.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
        var _ = channel.pipeline().context(received).close();
    }

    @Override
    public void probe() {
        if (count(transfer -> !transfer.head().isGrpc()) == 0) {
            // Do not probe a connection that carries only gRPC calls, because gRPC servers
            // disconnect after three PINGs without data.
            silence.received();
        } else {
            var _ = channel.writeAndFlush(new DefaultHttp2PingFrame(0));
        }
    }

    @Override
    public void giveUp(long silentNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(silentNanos);
        close("the origin sent nothing for " + millis + " ms and did not respond to a PING");
    }

    /** Handles connection-level frames, such as SETTINGS and GOAWAY. */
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
            close(
                    "the origin sent more than "
                            + MAX_CONTROL_FRAMES
                            + " control frames without making progress on any request");
        }
    }

    /**
     * Resets the count of control frames. Called when a response frame has arrived or part of a
     * request body has been written.
     */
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
}
