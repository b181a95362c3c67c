package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.http3.Http3UnknownFrame;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.IOException;

/**
 * Receives the frames of one HTTP/3 request stream.
 *
 * <p>Whether a request has a body is known only after its head, because the end of the stream is a
 * separate event. The handler is called when the read that delivered the head is complete.
 */
final class Http3StreamHandler extends Http3RequestStreamInboundHandler {
    private final StreamInput input;
    private final QuicStreamChannel channel;
    private final FrequencyLimit waste;
    private final QuicBuffers buffers;

    Http3StreamHandler(
            StreamInput.Connection connection, QuicStreamChannel channel, QuicBuffers buffers) {
        this.channel = channel;
        this.waste = connection.waste();
        this.buffers = buffers;
        this.input =
                new StreamInput(connection, new Http3Output(channel, connection.share(), buffers));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        input.opened();
        var meter = new InputMeter();
        ctx.pipeline().get(ByteToMessageDecoder.class).setCumulator(meter);
        ctx.pipeline().addFirst(new RawBytes(meter));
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
            Futures.ignored(ctx.write(message, taken));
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
            waste.count(System.nanoTime());
        }
        input.data(frame.content());
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3UnknownFrame frame) {
        frame.release();
        waste.count(System.nanoTime());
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
        input.writable();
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
        Futures.ignored(ctx.close());
    }

    @Override
    protected void handleHttp3Exception(ChannelHandlerContext ctx, Http3Exception exception) {
        input.malformed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof QuicException || cause instanceof Http3Exception) {
            super.exceptionCaught(ctx, cause);
        } else if (cause instanceof IOException) {
            input.cancelled();
            Futures.ignored(ctx.close());
        } else {
            input.failed(cause);
        }
    }
}
