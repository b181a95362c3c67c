package io.neurocache.edge.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Exception.HeaderListSizeException;
import io.netty.handler.codec.http2.Http2Exception.StreamException;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelOption;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.ReferenceCountUtil;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages an HTTP/2 connection: settings, flow-control windows, limits on frames that cost the
 * server more than the client, idle timeout and GOAWAY.
 */
final class Http2Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Http2Connection.class);

    /** The window of a new stream. It grows with an upload. */
    static final int STREAM_WINDOW_BYTES = 256 << 10;

    /** Windows take no memory: what arrives and has to wait is charged. */
    private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    /** The codec and its two HPACK tables. */
    private static final int CODEC_BYTES = 16 << 10;

    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int MAX_EMPTY_DATA_FRAMES = 10;
    private static final int MAX_QUEUED_CONTROL_FRAMES = 1_000;
    private static final int MAX_SMALL_CONTINUATIONS = 16;

    /** Disables Netty's timeout: the default of 0 would close open streams right after GOAWAY. */
    private static final int NO_SHUTDOWN_TIMEOUT = -1;

    final FlushConsolidator flush;
    final StreamInput.Connection streams;
    private final ServerContext serverContext;

    private final Http2FrameCodec codec;
    private final Channel channel;
    private final DeadlineCheck deadlineCheck = DeadlineCheck.of(this::checkIdle);

    private boolean hasSentData;
    private long lastBusyNanos = System.nanoTime();

    private Http2Connection(
            ServerContext serverContext, Http2FrameCodec codec, Channel channel, boolean secure) {
        Share share = TcpGuard.of(channel.pipeline()).share;
        this.serverContext = serverContext;
        this.codec = codec;
        this.channel = channel;
        this.flush = new FlushConsolidator(channel, share);
        this.streams =
                new StreamInput.Connection(
                        serverContext,
                        HttpVersion.HTTP_2,
                        ProxyProtocol.clientAddress(channel),
                        secure,
                        share,
                        new FrequencyLimit(System.nanoTime(), this::endExcess));
    }

    static void addTo(ChannelPipeline pipeline, ServerContext serverContext, boolean secure) {
        CodecBuilder builder =
                new CodecBuilder(error ->
                        countRejection(
                                serverContext,
                                pipeline.channel(),
                                error instanceof HeaderListSizeException ? 431 : 400));
        Http2FrameCodec codec =
                builder.initialSettings(
                                new Http2Settings()
                                        .maxConcurrentStreams(serverContext.limits.streams())
                                        .maxHeaderListSize(serverContext.limits.headerBytes())
                                        .initialWindowSize(STREAM_WINDOW_BYTES))
                        .gracefulShutdownTimeoutMillis(NO_SHUTDOWN_TIMEOUT)
                        .encoderEnforceMaxQueuedControlFrames(MAX_QUEUED_CONTROL_FRAMES)
                        .build();
        Http2StreamOrder frames = Objects.requireNonNull(builder.frames);
        TcpGuard guard = TcpGuard.of(pipeline);
        codec.setCumulator(guard.frameInput);
        guard.measureProtocol(() -> CODEC_BYTES + frames.heldBytes());
        var connection = new Http2Connection(serverContext, codec, pipeline.channel(), secure);
        Http2MultiplexHandler multiplexer =
                new Http2MultiplexHandler(
                        new ChannelInitializer<Http2StreamChannel>() {
                            @Override
                            protected void initChannel(Http2StreamChannel stream) {
                                connection.opened(stream);
                            }
                        });
        pipeline.addLast(codec, multiplexer, connection);
    }

    private void opened(Http2StreamChannel stream) {
        stream.config().setOption(Http2StreamChannelOption.AUTO_STREAM_FLOW_CONTROL, false);
        stream.pipeline().addLast(new Http2RequestStream(stream, this));
        if (serverContext.drainAnnounced()) {
            announceDrain();
        }
    }

    /**
     * Sends a GOAWAY that rejects no stream (RFC 9113 §6.8). It waits for the first request:
     * otherwise a client that can reach only this server could never send one.
     */
    private void announceDrain() {
        if (codec.connection().remote().lastStreamCreated() > 0
                && !codec.connection().goAwaySent()) {
            var goAway = new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR);
            var _ = channel.writeAndFlush(goAway.setExtraStreamIds(Integer.MAX_VALUE));
        }
    }

    /** Called for each DATA frame of a response. */
    void sentData() {
        hasSentData = true;
    }

    /** Enlarges the window of a stream if memory is plentiful. Returns whether it did. */
    boolean growWindow(Http2StreamChannel stream, int bytes) {
        Http2Stream state = codec.connection().stream(stream.stream().id());
        if (state == null || !streams.share().isPlentiful()) {
            return false;
        }
        try {
            codec.connection().local().flowController().incrementWindowSize(state, bytes);
            return true;
        } catch (Http2Exception e) {
            throw new IllegalStateException("a window is far below the maximum", e);
        }
    }

    /** Drops the frames of a reset stream. Netty keeps them until RST_STREAM has been sent. */
    void dropFrames(Http2StreamChannel stream) {
        Http2Stream state = codec.connection().stream(stream.stream().id());
        if (state != null) {
            state.close();
        }
    }

    /** Counts and records a request that the codec rejects before a handler learns of it. */
    private static void countRejection(ServerContext serverContext, Channel channel, int status) {
        serverContext.counters.countRejection(RejectReason.of(status));
        serverContext.recordRejection(
                ServerContext.UNKNOWN_REQUEST,
                HttpVersion.HTTP_2,
                ProxyProtocol.clientAddress(channel),
                status,
                0);
    }

    /**
     * Builds a codec that schedules streams by whole frames. Netty's default follows the priorities
     * of RFC 7540, which RFC 9113 §5.3 deprecates, and writes 1 KiB at a time. That makes sixteen
     * times as many frames for large bodies and takes most of the CPU time.
     */
    private static final class CodecBuilder extends Http2FrameCodecBuilder {
        private static final int CHUNK_BYTES = 16 << 10;

        private final Consumer<StreamException> rejections;
        private @Nullable Http2StreamOrder frames;

        CodecBuilder(Consumer<StreamException> rejections) {
            this.rejections = rejections;
            DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
            UniformStreamByteDistributor scheduler = new UniformStreamByteDistributor(connection);
            scheduler.minAllocationChunk(CHUNK_BYTES);
            connection
                    .remote()
                    .flowController(new DefaultHttp2RemoteFlowController(connection, scheduler));
            connection(connection);
        }

        /** Inserts {@link Http2StreamOrder} between the frame reader and the decoder. */
        @Override
        protected Http2FrameCodec build(
                Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder,
                Http2Settings settings) {
            Http2FrameReader reader =
                    new DefaultHttp2FrameReader(
                            new DefaultHttp2HeadersDecoder(
                                    true, Objects.requireNonNull(settings.maxHeaderListSize())),
                            MAX_SMALL_CONTINUATIONS);
            frames = new Http2StreamOrder(reader, encoder.connection(), rejections);
            return new OrderedBuilder(
                            new DefaultHttp2ConnectionDecoder(
                                    encoder.connection(),
                                    encoder,
                                    frames,
                                    promisedRequestVerifier(),
                                    true,
                                    true,
                                    true,
                                    true),
                            encoder)
                    .initialSettings(settings)
                    .gracefulShutdownTimeoutMillis(gracefulShutdownTimeoutMillis())
                    .build();
        }
    }

    /**
     * Builds a codec around our own decoder. The encoder comes from {@link CodecBuilder}, which has
     * already applied the limits on output. The limits on input are added around the decoder here.
     */
    private static final class OrderedBuilder extends Http2FrameCodecBuilder {
        OrderedBuilder(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder) {
            // Netty would count every RST_STREAM; see StreamInput.cancelled.
            decoderEnforceMaxRstFramesPerWindow(0, 0);
            decoderEnforceMaxConsecutiveEmptyDataFrames(MAX_EMPTY_DATA_FRAMES);
            codec(decoder, encoder);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        serverContext.sweeper(channel.eventLoop()).add(deadlineCheck);
        var _ =
                ctx.write(
                        new DefaultHttp2WindowUpdateFrame(
                                CONNECTION_WINDOW_BYTES - DEFAULT_WINDOW_BYTES));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        serverContext.sweeper(channel.eventLoop()).remove(deadlineCheck);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (msg instanceof Http2PingFrame && hasSentData) {
            // gRPC clients respond to data with a ping, to measure the bandwidth.
            hasSentData = false;
        } else if (msg instanceof Http2PingFrame || msg instanceof Http2SettingsFrame) {
            streams.waste().count(System.nanoTime());
        }
        ReferenceCountUtil.release(msg);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ServerContext.Drain.ANNOUNCED) {
            announceDrain();
        } else if (event == ServerContext.Drain.EVENT) {
            // This GOAWAY names the last stream. The codec waits for open streams to finish.
            var _ = ctx.write(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
            var _ = ctx.close();
        }
        ctx.fireUserEventTriggered(event);
    }

    /** The codec itself sends GOAWAY after a protocol error, once the exception has passed here. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
            countRejection(serverContext, channel, 400);
        } else {
            LOG.debug("closed an HTTP/2 connection after an error", cause);
            var _ = ctx.close();
        }
    }

    /** Ends the connection without waiting for a client that may not be reading. */
    private void endExcess() {
        serverContext.counters.countRejection(RejectReason.MALFORMED);
        var _ =
                channel.writeAndFlush(
                        new DefaultHttp2GoAwayFrame(
                                Http2Error.ENHANCE_YOUR_CALM, Unpooled.EMPTY_BUFFER));
        var _ = channel.pipeline().context(codec).close();
    }

    private void checkIdle(long nowNanos) {
        if (codec.connection().numActiveStreams() > 0) {
            lastBusyNanos = nowNanos;
        } else if (nowNanos - lastBusyNanos > serverContext.timeouts.idle().toNanos()) {
            var _ = channel.close();
        }
    }
}
