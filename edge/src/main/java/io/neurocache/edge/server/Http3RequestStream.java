package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3HeadersValidationException;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.http3.Http3UnknownFrame;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.server.codec.FieldSectionEncoder;
import io.neurocache.edge.server.limits.InputMeter;
import io.neurocache.edge.server.limits.QuicBuffers;
import java.io.IOException;

/**
 * Receives and writes the frames of one HTTP/3 request stream.
 *
 * <p>Whether a request has a body is known only after its head, because the end of the stream is a
 * separate event. The handler is called when the read that delivered the head is complete.
 */
final class Http3RequestStream extends Http3RequestStreamInboundHandler implements StreamOutput {
    /** The size of the hash table that Netty keeps beside the field list. It is not used here. */
    private static final int BUCKETS = 2;

    private final QuicStreamChannel channel;
    private final FlushConsolidator flush;
    private final QuicBuffers buffers;
    private final FrequencyLimit waste;
    private final StreamInput input;
    private boolean hadEmptyFrame;

    Http3RequestStream(
            StreamInput.Connection connection, QuicStreamChannel channel, QuicBuffers buffers) {
        this.channel = channel;
        this.buffers = buffers;
        this.flush = new FlushConsolidator(channel, connection.share());
        this.waste = connection.waste();
        this.input = new StreamInput(connection, this);
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable() && buffers.mayWrite(channel);
    }

    @Override
    public boolean isClosed() {
        return !channel.parent().isActive();
    }

    @Override
    public ChannelFuture head(int status, Fields fields, ByteBuf block, boolean end) {
        Http3Headers headers = new DefaultHttp3Headers(false, BUCKETS);
        headers.status(Http2RequestStream.statusText(status));
        add(headers, FieldSectionEncoder.ofThisLoop().section(fields, block));
        return write(new DefaultHttp3HeadersFrame(headers), end);
    }

    private static void add(Http3Headers headers, AsciiString[] section) {
        for (int i = 0; i < section.length; i += 2) {
            headers.add(section[i], section[i + 1]);
        }
    }

    private ChannelFuture write(Object frame, boolean end) {
        return end
                ? QuicStreams.writeLast(channel, frame)
                        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                : channel.write(frame);
    }

    /**
     * Writes a DATA frame. The buffer is passed as a slice: Netty's codec joins it with the frame
     * header in a FixedCompositeByteBuf, which as of 4.2.18 ignores the reader index of its parts
     * when converted to NIO buffers, as QUIC does.
     */
    @Override
    public ChannelFuture data(ByteBuf data, boolean end) {
        return write(new DefaultHttp3DataFrame(data.slice()), end);
    }

    @Override
    public ChannelFuture end(Fields trailers) {
        if (trailers.count() == 0) {
            return data(Unpooled.EMPTY_BUFFER, true);
        }
        Http3Headers headers = new DefaultHttp3Headers(false, BUCKETS);
        add(headers, FieldSectionEncoder.ofThisLoop().section(trailers, Unpooled.EMPTY_BUFFER));
        return write(new DefaultHttp3HeadersFrame(headers), true);
    }

    @Override
    public void flushLater() {
        flush.schedule();
    }

    @Override
    public void readBody(boolean isWanted) {
        if (channel.config().isAutoRead() != isWanted) {
            channel.config().setAutoRead(isWanted);
        }
    }

    /** Does nothing: the QUIC library opens and grows the window as the stream is read. */
    @Override
    public void consumed(int bytes) {}

    @Override
    public void reset(End why) {
        Http3ErrorCode error =
                switch (why) {
                    case UNWANTED -> Http3ErrorCode.H3_NO_ERROR;
                    case MALFORMED -> Http3ErrorCode.H3_MESSAGE_ERROR;
                    case ABORTED -> Http3ErrorCode.H3_INTERNAL_ERROR;
                    case CANCELLED -> Http3ErrorCode.H3_REQUEST_CANCELLED;
                };
        var _ = channel.shutdownInput(error.code());
        if (why != End.UNWANTED) {
            var _ = channel.shutdownOutput(error.code());
            var _ = channel.close();
        }
    }

    @Override
    public void close() {
        var _ = channel.close();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        input.opened();
        var meter = new InputMeter();
        ctx.pipeline().get(ByteToMessageDecoder.class).setCumulator(meter);
        ctx.pipeline().addFirst(new RawBytes(meter), new SafeCopies(() -> reset(End.ABORTED)));
    }

    /** Sees the bytes of the stream as they leave and enter the QUIC library. */
    private final class RawBytes extends ChannelDuplexHandler {
        private final InputMeter meter;
        private long takenBytes;

        RawBytes(InputMeter meter) {
            this.meter = meter;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            buffers.read(bytes(message));
            ctx.fireChannelRead(message);
            meter.settle();
            input.share.measured(meter.bytes());
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            int bytes = bytes(message);
            ChannelPromise taken = promise.unvoid();
            taken.addListener(_ -> {
                if (taken.isSuccess()) {
                    takenBytes += bytes;
                    buffers.written(bytes);
                } else if (takenBytes > 0) {
                    buffers.canceled(takenBytes);
                    takenBytes = 0;
                }
            });
            var _ = ctx.write(message, taken);
        }

        private static int bytes(Object message) {
            return message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        }
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame frame) {
        input.headers(frame.headers());
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
        if (!frame.content().isReadable()) {
            countEmptyFrame();
        }
        input.data(frame.content());
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3UnknownFrame frame) {
        frame.release();
        countEmptyFrame();
    }

    /** The first one is free: clients end a request with an empty DATA frame, or grease it. */
    private void countEmptyFrame() {
        if (hadEmptyFrame) {
            waste.count(System.nanoTime());
        }
        hadEmptyFrame = true;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        input.headRead(channel.isInputShutdown());
        ctx.fireChannelReadComplete();
    }

    @Override
    protected void channelInputClosed(ChannelHandlerContext ctx) {
        input.ended();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            input.writable();
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!input.isInputEnded()) {
            buffers.streamAbandoned();
        }
        input.cancelled();
        ctx.fireChannelInactive();
    }

    @Override
    protected void handleQuicException(ChannelHandlerContext ctx, QuicException exception) {
        input.cancelled();
        var _ = ctx.close();
    }

    @Override
    protected void handleHttp3Exception(ChannelHandlerContext ctx, Http3Exception exception) {
        input.malformed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof QuicException || cause instanceof Http3Exception) {
            super.exceptionCaught(ctx, cause);
        } else if (cause instanceof Http3HeadersValidationException) {
            input.malformed();
        } else if (cause instanceof IOException) {
            input.cancelled();
            var _ = ctx.close();
        } else {
            input.failed(cause);
        }
    }
}
