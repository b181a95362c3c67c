package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Inspects the first bytes of a TCP connection to detect whether it uses TLS, HTTP/2 with prior
 * knowledge, or HTTP/1.1. This allows one port to serve all three. The handler then replaces itself
 * with the handlers for the detected protocol.
 */
final class PortUnification extends ByteToMessageDecoder {

    /** The estimated memory that the TLS library uses for each connection. */
    private static final int TLS_BYTES = 16 << 10;

    /**
     * The estimated additional memory for messages and buffers while a TLS handshake is in
     * progress.
     */
    private static final int HANDSHAKE_BYTES = 64 << 10;

    private static final int TLS_HANDSHAKE = 0x16;
    private static final ByteBuf HTTP2_PREFACE = Http2CodecUtil.connectionPrefaceBuf();

    private final ServerContext serverContext;

    private final long startNanos = System.nanoTime();
    private final Channel channel;

    PortUnification(ServerContext serverContext, Channel channel) {
        this.serverContext = serverContext;

        this.channel = channel;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        TcpGuard.of(ctx.pipeline()).enter(() -> 0, this::checkDeadline);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        ChannelPipeline pipeline = ctx.pipeline();
        if (in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE) {
            if (!addTls(pipeline)) {
                serverContext.counters.rejected.count(RejectReason.TLS);
                in.skipBytes(in.readableBytes());
                var _ = ctx.close();
                return;
            }
        } else if (matchesPreface(in)) {
            if (in.readableBytes() < HTTP2_PREFACE.readableBytes()) {
                return;
            }
            Http2Connection.addTo(client(false));
        } else {
            Http1Connection.addTo(client(false));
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

    /** Closes a connection that fails before its protocol has been detected. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }

    private static boolean matchesPreface(ByteBuf in) {
        int length = Math.min(in.readableBytes(), HTTP2_PREFACE.readableBytes());
        return ByteBufUtil.equals(in, in.readerIndex(), HTTP2_PREFACE, 0, length);
    }

    private void checkDeadline(long nowNanos) {
        if (nowNanos - startNanos > serverContext.timeouts.header().toNanos()) {
            serverContext.counters.rejected.count(RejectReason.TOO_SLOW);
            var _ = channel.close();
        }
    }

    ClientConnection client(boolean isSecure) {
        Share share = TcpGuard.of(channel.pipeline()).share;
        InetSocketAddress address = ProxyProtocol.clientAddress(channel);
        return new ClientConnection(serverContext, channel, address, isSecure, share);
    }

    /** Adds the TLS handlers to the pipeline, or returns false if the server has no certificate. */
    private boolean addTls(ChannelPipeline pipeline) {
        TlsContexts contexts = serverContext.tls;
        if (contexts == null) {
            return false;
        }
        TcpGuard guard = TcpGuard.of(pipeline);
        guard.share.charge(TLS_BYTES);
        // No deadline check is needed here, because the TLS handlers enforce their own timeouts.
        guard.enter(() -> HANDSHAKE_BYTES, _ -> {});
        ChannelHandler tls =
                contexts.sites() == null
                        ? guard.newTls(contexts.own())
                        : new ServerNameHandler(serverContext, contexts, guard);

        pipeline.addLast(
                tls,
                new TlsRecords(pipeline.channel(), () -> guard.reset(Exchange.UNREADABLE)),
                new Negotiated());
        return true;
    }

    /**
     * Installs the handlers for the protocol that was negotiated through ALPN. The default is
     * HTTP/1.1.
     */
    private final class Negotiated extends ApplicationProtocolNegotiationHandler {
        Negotiated() {
            super(ApplicationProtocolNames.HTTP_1_1);
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
                Http2Connection.addTo(client(true));
            } else if (protocol.equals(ServerNameHandler.ACME_TLS)) {
                // Presenting the certificate has already completed the ACME challenge (RFC 8737
                // §3).
                var _ = ctx.close();
            } else {
                Http1Connection.addTo(client(true));
            }
        }

        @Override
        protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
            serverContext.counters.rejected.count(RejectReason.TLS);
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
            serverContext.counters.rejected.count(RejectReason.TLS);
            var _ = ctx.close();
        }
    }
}
