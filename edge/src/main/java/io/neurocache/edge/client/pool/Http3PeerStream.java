package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInitializer;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.RequestSection;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;

/**
 * Sends one request, which cannot have a body, and receives its response on a stream of an {@link
 * Http3PeerConnection}.
 */
final class Http3PeerStream extends SharedStream {
    /** Sizes the stream's reads, starting with enough room for a small response. */
    private static final RecvByteBufAllocator READ_SIZES =
            new AdaptiveRecvByteBufAllocator(2 << 10, 8 << 10, 64 << 10);

    private final Http3PeerConnection connection;
    private final QuicChannel quic;
    private final BatchedReads reads;

    Http3PeerStream(Http3PeerConnection connection, QuicChannel quic) {
        super(connection, HttpVersion.HTTP_3);
        this.connection = connection;
        this.quic = quic;
        this.reads = quic.parent().pipeline().get(BatchedReads.class);
    }

    @Override
    Future<? extends Channel> open() {
        return Http3.newRequestStream(
                quic,
                new Http3RequestStreamInitializer() {
                    @Override
                    protected void initRequestStream(QuicStreamChannel stream) {
                        stream.config().setRecvByteBufAllocator(READ_SIZES);
                        stream.pipeline().addFirst(new RawBytes()).addLast(Http3PeerStream.this);
                    }
                });
    }

    @Override
    ChannelFuture writeHead(Channel stream, Transfer next) {
        RequestHead head = next.owner().addressedHead();
        Http3Headers section = RequestSection.add(new DefaultHttp3Headers(false), head, true, 0);
        return stream.writeAndFlush(new DefaultHttp3HeadersFrame(section));
    }

    @Override
    boolean isWritable() {
        return false;
    }

    @Override
    void sendBody(ByteBuf data) {
        data.release();
    }

    @Override
    void endBody(Fields trailers) {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        responseStarted = true;
        switch (frame) {
            case Http3HeadersFrame headers -> onHeaders(headers.headers(), false);
            case Http3DataFrame data -> onData(data.content());
            default -> ReferenceCountUtil.release(frame);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            onEnd();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        broken("the stream was closed");
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof QuicStreamResetException reset) {
            broken("the peer reset the stream with error code " + reset.applicationProtocolCode());
        } else if (cause instanceof Http3Exception) {
            fail(
                    Kind.MALFORMED,
                    "the response is not valid HTTP/3: " + OriginFailure.reason(cause));
        } else {
            broken(OriginFailure.reason(cause));
        }
    }

    @Override
    void release(Channel stream, boolean reset) {
        if (reset && stream instanceof QuicStreamChannel open) {
            int code = Http3ErrorCode.H3_REQUEST_CANCELLED.code();
            connection.wasReset();
            var _ = open.shutdownInput(code);
            if (!open.isOutputShutdown()) {
                var _ = open.shutdownOutput(code);
            }
            var _ = open.close();
        }
    }

    /** Postpones the HTTP/3 codec's reads to the end of a batch, and sets FIN on the request. */
    private final class RawBytes extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext ctx) {
            reads.read(ctx);
        }

        /**
         * Sets FIN on the stream's first frame, which contains the entire request. This saves a
         * packet, and lets a server that waits for the end of the request respond sooner.
         */
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            var _ =
                    message instanceof ByteBuf bytes
                            ? ctx.write(new DefaultQuicStreamFrame(bytes, true), promise)
                            : ctx.write(message, promise);
        }
    }
}
