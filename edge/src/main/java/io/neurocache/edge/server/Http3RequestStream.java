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
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.http3.Http3UnknownFrame;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.util.AsciiString;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.MappedCopy;
import io.neurocache.edge.server.codec.FieldSectionEncoder.Head;
import io.neurocache.edge.server.codec.Http3FrameBoundaries;
import io.neurocache.edge.server.limits.InputMeter;
import io.neurocache.edge.server.limits.QuicBuffers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one HTTP/3 request stream. It receives the request's frames and writes the
 * response's frames.
 *
 * <p>In HTTP/3, the end of the stream is a separate event, so the HEADERS frame does not reveal
 * whether a body follows. The request is therefore not passed to the handler until the read that
 * delivered its headers has completed.
 */
final class Http3RequestStream extends RequestStream {
    private static final Logger LOG = LoggerFactory.getLogger(Http3RequestStream.class);

    /**
     * The size of the hash table in Netty's header collections. It is kept minimal because response
     * headers are never looked up by name.
     */
    private static final int BUCKETS = 2;

    private final QuicStreamChannel channel;
    private final QuicBuffers buffers;
    private final ReadingTime reading;
    private final Http3Turns turns;
    private final Http3FrameBoundaries boundaries = new Http3FrameBoundaries();
    private final InputMeter meter = new InputMeter();

    private boolean hadEmptyFrame;

    /** The response headers that the codec is currently encoding, or null. */
    private @Nullable Head headInCodec;

    /**
     * The promise of the final write, which also carries the stream's FIN, or null before that
     * write. The FIN is attached to data because {@code shutdownOutput} would send it in a packet
     * of its own.
     */
    private @Nullable ChannelPromise last;

    Http3RequestStream(
            ClientConnection client,
            FrequencyLimit floodLimit,
            ResponseOrder order,
            QuicStreamChannel channel,
            QuicBuffers buffers,
            ReadingTime reading,
            Http3Turns turns) {
        super(client, floodLimit, order);
        this.channel = channel;
        this.buffers = buffers;
        this.reading = reading;
        this.turns = turns;
    }

    /** Passes the request to the handler during the client's turn. */
    @Override
    void handle(StreamExchange started) {
        if (turns.mayHandle()) {
            super.handle(started);
            return;
        }
        Runnable later =
                () -> {
                    if (!started.ended()) {
                        contain(() -> super.handle(started));
                    }
                };
        turns.await(later);
        var _ = channel.closeFuture().addListener(_ -> turns.cancel(later));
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
    void prioritize(StreamPriority priority) {
        var _ =
                channel.updatePriority(
                        new QuicStreamPriority(priority.urgency(), priority.isIncremental()));
    }

    @Override
    boolean isClosed() {
        return !channel.parent().isActive();
    }

    /**
     * Writes a HEADERS frame. If the same headers have been encoded before, this method passes only
     * the status to the codec, which needs it to track the stream's state. {@link RawBytes} then
     * replaces the codec's output with the previously encoded frame.
     */
    @Override
    ChannelFuture head(Head head, boolean end) {
        Http3Headers status = new DefaultHttp3Headers(false, BUCKETS).status(head.status());
        Http3HeadersFrame frame =
                head.http3Frame() == null
                        ? frame(status, head.section())
                        : new DefaultHttp3HeadersFrame(status);
        headInCodec = head;
        try {
            return write(frame, end);
        } finally {
            headInCodec = null;
        }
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
     * Writes a DATA frame. The buffer is sliced to work around a bug in Netty 4.2.22. The codec
     * combines the buffer with the frame header in a {@code FixedCompositeByteBuf}, which ignores
     * the reader indexes of its components when QUIC converts it to NIO buffers.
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
        QuicCork.remove(channel);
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
            // Close the channel after the final write. Netty would otherwise wait for the end of
            // the request, which never arrives because quiche discards it.
            last.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    void close() {
        var _ = channel.close();
    }

    /** Starts serving the stream. The channel's pipeline must already contain the HTTP/3 codec. */
    void start() {
        opened();
        channel.pipeline().get(ByteToMessageDecoder.class).setCumulator(meter);
        channel.pipeline().addFirst(new RawBytes()).addLast(new Frames());
    }

    /**
     * Sits between the QUIC library and the HTTP/3 codec, and accounts for the raw bytes that pass
     * in each direction.
     */
    private final class RawBytes extends ChannelDuplexHandler {
        private long takenBytes;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof ByteBuf bytes) {
                buffers.read(bytes.readableBytes());
                boundaries.advance(bytes);
            }
            ctx.fireChannelRead(message);
            meter.settle();
            share.measured(meter.bytes());
        }

        /**
         * Passes a frame to the QUIC library. Data from the memory-mapped cache file is copied
         * first, for the reason described in {@link TlsRecords}.
         */
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            var frame = (ByteBuf) message;
            recordOrReplaceHead(frame);
            int bytes = frame.readableBytes();
            boolean isDirect = frame.isDirect();
            ByteBuf direct = isDirect ? frame : ctx.alloc().directBuffer(bytes);
            if (!isDirect && !MappedCopy.move(frame, direct)) {
                TlsRecords.abort(() -> abort(Exchange.UNREADABLE), promise);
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

        private void recordOrReplaceHead(ByteBuf frame) {
            Head head = headInCodec;
            if (head == null) {
                return;
            }
            headInCodec = null;
            byte[] earlier = head.http3Frame();
            if (earlier == null) {
                head.recordHttp3Frame(frame);
            } else {
                frame.clear().writeBytes(earlier);
            }
        }
    }

    /**
     * Handles the frames that the HTTP/3 codec has decoded. Calls that can reach the request
     * handler go through {@link #contain}, so that its exceptions are not mistaken for the codec's.
     */
    private final class Frames extends Http3RequestStreamInboundHandler {
        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame frame) {
            contain(() -> headers(frame.headers()));
        }

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
            if (!frame.content().isReadable()) {
                countEmptyFrame();
            }
            contain(() -> bodyRead(frame.content()));
        }

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3UnknownFrame frame) {
            frame.release();
            countEmptyFrame();
        }

        /**
         * Counts an empty or unknown frame toward the flood limit. The first such frame is exempt,
         * because legitimate clients may end a request with an empty DATA frame or send a GREASE
         * frame.
         */
        private void countEmptyFrame() {
            if (hadEmptyFrame) {
                floodLimit.count();
            }
            hadEmptyFrame = true;
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            contain(() -> headRead(channel.isInputShutdown() && !boundaries.isInsideFrame()));
            ctx.fireChannelReadComplete();
        }

        @Override
        protected void channelInputClosed(ChannelHandlerContext ctx) {
            if (boundaries.isInsideFrame()) {
                contain(Http3RequestStream.this::truncated);
            } else {
                contain(Http3RequestStream.this::ended);
            }
        }

        /**
         * Resumes the response unless {@link QuicBuffers} has paused the connection. Any
         * acknowledgment can make the channel writable, however much output is still unsent, and a
         * relayed response would add another chunk each time.
         */
        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (isWritable()) {
                contain(Http3RequestStream.this::writable);
            }
            ctx.fireChannelWritabilityChanged();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (!isInputEnded()) {
                buffers.streamAbandoned();
            }
            contain(Http3RequestStream.this::cancelled);
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof QuicException || cause instanceof IOException) {
                cancelled();
                var _ = ctx.close();
            } else if (cause instanceof Exception) {
                // The codec reports some invalid input with arbitrary runtime exceptions. It also
                // keeps decoding after an error, and would report another one for every frame.
                LOG.debug("cannot decode an HTTP/3 request", cause);
                meter.discard();
                malformed();
            } else {
                failed(cause);
            }
        }
    }
}
