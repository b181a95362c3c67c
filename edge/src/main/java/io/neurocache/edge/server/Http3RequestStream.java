package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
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
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AsciiString;
import io.neurocache.base.Budget;
import io.neurocache.edge.model.exchange.MappedCopy;
import io.neurocache.edge.server.limits.InputMeter;
import io.neurocache.edge.server.limits.QuicBuffers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Receives and writes the frames of one HTTP/3 request stream.
 *
 * <p>Whether a request has a body is known only after its head, because the end of the stream is a
 * separate event. The handler is called when the read that delivered the head is complete.
 */
final class Http3RequestStream extends RequestStream {
    /** The size of the hash table that Netty keeps beside the field list. It is not used here. */
    private static final int BUCKETS = 2;

    private final QuicStreamChannel channel;
    private final QuicBuffers buffers;
    private final ReadingTime reading;
    private final Turns turns;

    /** The client whose turn the request takes. */
    private final Object sender;

    private boolean hadEmptyFrame;

    /**
     * That of the write whose last byte gets the FIN. A FIN of its own, as {@code shutdownOutput}
     * sends it, may never arrive: quiche 0.29 drops it when it sends earlier bytes again, and does
     * not repeat it once all bytes are acknowledged.
     */
    private @Nullable ChannelPromise last;

    Http3RequestStream(
            ClientConnection client,
            FrequencyLimit waste,
            QuicStreamChannel channel,
            QuicBuffers buffers,
            ReadingTime reading) {
        super(client, waste);
        this.channel = channel;
        this.buffers = buffers;
        this.reading = reading;
        this.turns = client.server().turns(channel.eventLoop());
        this.sender = Budget.clientOf(client.address().getAddress());
    }

    /**
     * One datagram can complete the requests of all streams, so each waits for a turn of its own.
     */
    @Override
    void handle(StreamExchange started) {
        if (turns.isTurnOf(sender)) {
            super.handle(started);
            return;
        }
        Runnable later =
                () -> {
                    try {
                        if (!started.ended()) {
                            super.handle(started);
                        }
                    } catch (RuntimeException | Error e) {
                        failed(e);
                    }
                };
        turns.await(sender, later);
        var _ = channel.closeFuture().addListener(_ -> turns.cancel(sender, later));
    }

    @Override
    Channel channel() {
        return channel;
    }

    @Override
    boolean isWritable() {
        return channel.isWritable() && buffers.mayWrite(channel);
    }

    @Override
    boolean isClosed() {
        return !channel.parent().isActive();
    }

    @Override
    ChannelFuture head(AsciiString status, AsciiString[] section, boolean end) {
        return write(frame(new DefaultHttp3Headers(false, BUCKETS).status(status), section), end);
    }

    private static Http3HeadersFrame frame(Http3Headers headers, AsciiString[] section) {
        for (int i = 0; i < section.length; i += 2) {
            headers.add(section[i], section[i + 1]);
        }
        return new DefaultHttp3HeadersFrame(headers);
    }

    private ChannelFuture write(Object frame, boolean end) {
        if (!end) {
            return channel.write(frame);
        }
        last = channel.newPromise();
        return channel.write(frame, last).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /**
     * Writes a DATA frame. The buffer is passed as a slice: Netty's codec joins it with the frame
     * header in a FixedCompositeByteBuf, which as of 4.2.18 ignores the reader index of its parts
     * when converted to NIO buffers, as QUIC does.
     */
    @Override
    ChannelFuture data(ByteBuf data, boolean end) {
        return write(new DefaultHttp3DataFrame(data.slice()), end);
    }

    @Override
    ChannelFuture trailers(AsciiString[] section) {
        return write(frame(new DefaultHttp3Headers(false, BUCKETS), section), true);
    }

    @Override
    void readBody(boolean isWanted) {
        if (channel.config().isAutoRead() != isWanted) {
            channel.config().setAutoRead(isWanted);
        }
    }

    @Override
    void reset(End why) {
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
        } else if (last != null) {
            // quiche discards the end of the request, for which Netty would wait.
            last.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    void close() {
        var _ = channel.close();
    }

    /** Starts to serve the channel, which has its codec. */
    void start() {
        opened();
        var raw = new RawBytes();
        channel.pipeline().get(ByteToMessageDecoder.class).setCumulator(raw.meter);
        channel.pipeline().addFirst(raw).addLast(new Frames());
    }

    /** Sees the bytes of the stream as they leave and enter the QUIC library. */
    private final class RawBytes extends ChannelDuplexHandler {
        private final InputMeter meter = new InputMeter();
        private long takenBytes;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            buffers.read(message instanceof ByteBuf bytes ? bytes.readableBytes() : 0);
            ctx.fireChannelRead(message);
            meter.settle();
            share.measured(meter.bytes());
        }

        /** Copies views of the slab, for the same reason as {@link TlsRecords}. */
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            var frame = (ByteBuf) message;
            int bytes = frame.readableBytes();
            boolean isDirect = frame.isDirect();
            ByteBuf direct = isDirect ? frame : ctx.alloc().directBuffer(bytes);
            if (!isDirect && !MappedCopy.move(frame, direct)) {
                TlsRecords.abort(() -> reset(End.ABORTED), promise);
                return;
            }
            ChannelPromise taken = promise.unvoid();
            taken.addListener(_ -> {
                if (taken.isSuccess()) {
                    takenBytes += bytes;
                    buffers.written(bytes);
                    reading.sent(bytes);
                } else if (takenBytes > 0) {
                    buffers.canceled(takenBytes);
                    takenBytes = 0;
                }
            });
            Object out = taken.equals(last) ? new DefaultQuicStreamFrame(direct, true) : direct;
            var _ = ctx.write(out, taken);
        }
    }

    /** Gets the frames from the codec. */
    private final class Frames extends Http3RequestStreamInboundHandler {
        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame frame) {
            headers(frame.headers());
        }

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
            if (!frame.content().isReadable()) {
                countEmptyFrame();
            }
            bodyRead(frame.content());
        }

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3UnknownFrame frame) {
            frame.release();
            countEmptyFrame();
        }

        /** The first one is free: clients end a request with an empty DATA frame, or grease it. */
        private void countEmptyFrame() {
            if (hadEmptyFrame) {
                waste.count();
            }
            hadEmptyFrame = true;
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            headRead(channel.isInputShutdown());
            ctx.fireChannelReadComplete();
        }

        @Override
        protected void channelInputClosed(ChannelHandlerContext ctx) {
            ended();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (channel.isWritable()) {
                writable();
            }
            ctx.fireChannelWritabilityChanged();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (!isInputEnded()) {
                buffers.streamAbandoned();
            }
            cancelled();
            ctx.fireChannelInactive();
        }

        @Override
        protected void handleQuicException(ChannelHandlerContext ctx, QuicException exception) {
            cancelled();
            var _ = ctx.close();
        }

        @Override
        protected void handleHttp3Exception(ChannelHandlerContext ctx, Http3Exception exception) {
            malformed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof QuicException || cause instanceof Http3Exception) {
                super.exceptionCaught(ctx, cause);
            } else if (cause instanceof Http3HeadersValidationException) {
                malformed();
            } else if (cause instanceof IOException) {
                cancelled();
                var _ = ctx.close();
            } else {
                failed(cause);
            }
        }
    }
}
