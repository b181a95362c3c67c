package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerTimeouts;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Detects the protocol of a TCP connection from its first bytes: TLS, HTTP/2 with prior knowledge,
 * or HTTP/1.1. Replaces itself by the handlers of that protocol.
 */
final class PortUnification extends ByteToMessageDecoder {

    /** The state of the TLS library for a connection. */
    private static final int TLS_BYTES = 16 << 10;

    /** The messages of an incomplete handshake, and the buffers that they arrive in. */
    private static final int HANDSHAKE_BYTES = 64 << 10;

    private static final int TLS_HANDSHAKE = 0x16;
    private static final byte[] HTTP2_PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);

    private final ServerContext serverContext;

    private final long startNanos = System.nanoTime();
    private final DeadlineCheck deadlineCheck = DeadlineCheck.of(this::checkDeadline);
    private final Channel channel;

    PortUnification(ServerContext serverContext, Channel channel) {
        this.serverContext = serverContext;

        this.channel = channel;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        serverContext.sweeper(channel.eventLoop()).add(deadlineCheck);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        serverContext.sweeper(channel.eventLoop()).remove(deadlineCheck);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        ChannelPipeline pipeline = ctx.pipeline();
        if (in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE) {
            if (!addTls(pipeline)) {
                serverContext.counters.countRejection(RejectReason.TLS);
                in.skipBytes(in.readableBytes());
                var _ = ctx.close();
                return;
            }
        } else if (matchesPreface(in)) {
            if (in.readableBytes() < HTTP2_PREFACE.length) {
                return;
            }
            Http2Connection.addTo(pipeline, serverContext, false);
        } else {
            addHttp1(pipeline, false);
        }
        pipeline.remove(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == ServerContext.Drain.EVENT) {
            var _ = ctx.close();
        }
        super.userEventTriggered(ctx, event);
    }

    /** Closes a connection that fails before its first bytes show a protocol. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }

    private static boolean matchesPreface(ByteBuf in) {
        int length = Math.min(in.readableBytes(), HTTP2_PREFACE.length);
        for (int i = 0; i < length; i++) {
            if (in.getByte(in.readerIndex() + i) != HTTP2_PREFACE[i]) {
                return false;
            }
        }
        return true;
    }

    private void checkDeadline(long nowNanos) {
        if (nowNanos - startNanos > serverContext.timeouts.header().toNanos()) {
            serverContext.counters.countRejection(RejectReason.TOO_SLOW);
            var _ = channel.close();
        }
    }

    void addHttp1(ChannelPipeline pipeline, boolean secure) {
        Http1Connection connection = new Http1Connection(serverContext, pipeline.channel(), secure);
        TcpGuard.of(pipeline).measureProtocol(connection.decoder()::heldBytes);
        pipeline.addLast(connection.decoder(), connection);
    }

    /** Adds TLS. Returns false if the server has no certificate. */
    private boolean addTls(ChannelPipeline pipeline) {
        TlsContexts contexts = serverContext.tls();
        if (contexts == null) {
            return false;
        }
        TcpGuard guard = TcpGuard.of(pipeline);
        guard.share.charge(TLS_BYTES);
        guard.measureProtocol(() -> HANDSHAKE_BYTES);
        ChannelHandler tls =
                contexts.sites() == null
                        ? newTls(
                                contexts.own(),
                                pipeline.channel().alloc(),
                                serverContext.timeouts,
                                guard)
                        : new ServerNameHandler(serverContext, contexts, guard);

        pipeline.addLast(tls, new TlsRecords(pipeline.channel(), guard::reset), new Negotiated());
        return true;
    }

    static SslHandler newTls(
            SslContext context,
            ByteBufAllocator allocator,
            ServerTimeouts timeouts,
            TcpGuard guard) {
        SslHandler tls = context.newHandler(allocator);
        tls.setHandshakeTimeoutMillis(timeouts.header().toMillis());
        tls.setCumulator(guard.tlsInput);
        return tls;
    }

    /** Continues with the protocol that ALPN selected, by default HTTP/1.1. */
    private final class Negotiated extends ApplicationProtocolNegotiationHandler {
        Negotiated() {
            super(ApplicationProtocolNames.HTTP_1_1);
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
                Http2Connection.addTo(ctx.pipeline(), serverContext, true);
            } else if (protocol.equals(ServerNameHandler.ACME_TLS)) {
                // The certificate was the response to the challenge (RFC 8737 §3).
                var _ = ctx.close();
            } else {
                addHttp1(ctx.pipeline(), true);
            }
        }

        @Override
        protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
            serverContext.counters.countRejection(RejectReason.TLS);
            var _ = ctx.close();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (event == ServerContext.Drain.EVENT) {
                var _ = ctx.close();
            }
            super.userEventTriggered(ctx, event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            serverContext.counters.countRejection(RejectReason.TLS);
            var _ = ctx.close();
        }
    }
}
