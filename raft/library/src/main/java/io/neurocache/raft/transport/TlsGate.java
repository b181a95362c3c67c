package io.neurocache.raft.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.WireException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sits behind the TLS handler and hides the connection from later handlers until the handshake has
 * succeeded. It also handles TLS errors, so that later handlers never see them.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(TlsGate.class);

    static final ErrorReply CERTIFICATE_REQUIRED =
            new ErrorReply(
                    ErrorCode.UNAUTHORIZED,
                    "this port requires TLS with the cluster's secret or a certificate issued by"
                            + " the cluster's CA");

    private final Consumer<String> onFailure;
    private final Runnable onOpen;
    private boolean isOpen;

    /**
     * Creates a gate that is initially closed.
     *
     * @param onFailure receives the reason if the two sides have incompatible TLS settings or
     *     certificates. It is not called if the connection is simply lost.
     * @param onOpen runs when the handshake has succeeded
     */
    TlsGate(Consumer<String> onFailure, Runnable onOpen) {
        this.onFailure = onFailure;
        this.onOpen = onOpen;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // Suppress this event for now. It is fired once the handshake has succeeded.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            if (isOpen) {
                ctx.fireUserEventTriggered(event);
            } else if (event instanceof ChannelInputShutdownEvent) {
                // The peer closed its output during the handshake, so it expects no reply.
                var _ = ctx.close();
            }
        } else if (handshake.isSuccess()) {
            isOpen = true;
            onOpen.run();
            ctx.fireChannelActive();
        } else {
            failed(ctx, handshake.cause());
        }
    }

    private void failed(ChannelHandlerContext ctx, Throwable cause) {
        log.debug("{} TLS handshake failed: {}", ctx.channel().remoteAddress(), cause.toString());
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        if (!(cause instanceof NotSslRecordException)) {
            ClusterTls.distrust(cause).ifPresent(onFailure);
        } else if (tls != null && tls.engine().getUseClientMode()) {
            onFailure.accept(
                    "the peer does not use TLS; all nodes need the same secret or certificate"
                            + " authority");
        } else {
            replyInPlaintext(ctx);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (isOpen) {
            ctx.fireChannelWritabilityChanged();
        }
    }

    /** Sends a plaintext error to a client that does not use TLS, bypassing the TLS handler. */
    private static void replyInPlaintext(ChannelHandlerContext ctx) {
        ChannelHandlerContext tls = ctx.pipeline().context(SslHandler.class);
        if (tls != null) {
            ByteSink sink =
                    new ByteSink()
                            .frame(out -> CERTIFICATE_REQUIRED.write(WireException.NO_ID, out));
            var _ = tls.writeAndFlush(Unpooled.copiedBuffer(sink.array(), 0, sink.length()));
        }
    }

    /**
     * Closes the connection after a TLS error without reporting it as an internal error. Any
     * failure to decode the handshake counts as a TLS error, because deeply nested input makes the
     * JDK throw {@link StackOverflowError}. Other exceptions are passed on.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof SSLException
                || (cause instanceof DecoderException
                        && (!isOpen || cause.getCause() instanceof SSLException))) {
            log.debug("{} TLS error: {}", ctx.channel().remoteAddress(), cause.getMessage());
            if (isOpen) {
                // Check for a certificate error here too, because in TLS 1.3 the server's rejection
                // arrives after the client has finished its handshake.
                ClusterTls.distrust(cause).ifPresent(onFailure);
            }
            var _ = ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }
}
