package io.neurocache.raft.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.WireException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the TLS handler. It hides the connection from later handlers until the TLS handshake has
 * succeeded, and hides TLS errors.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(TlsGate.class);

    private static final ErrorReply TLS_REQUIRED =
            new ErrorReply(
                    ErrorCode.UNAUTHORIZED,
                    "this port requires TLS with a certificate signed by the cluster's authority");

    private final Consumer<String> onFailure;
    private final Runnable onOpen;
    private boolean isOpen;

    /**
     * Creates a closed gate.
     *
     * @param onFailure gets the reason if the handshake fails
     * @param onOpen runs when the handshake has succeeded
     */
    TlsGate(Consumer<String> onFailure, Runnable onOpen) {
        this.onFailure = onFailure;
        this.onOpen = onOpen;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // Forwarded after the handshake.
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
            Throwable cause = handshake.cause();
            log.debug(
                    "{} TLS handshake failed: {}",
                    ctx.channel().remoteAddress(),
                    cause.getMessage());
            onFailure.accept(String.valueOf(cause.getMessage()));
            if (cause instanceof NotSslRecordException) {
                replyInPlaintext(ctx);
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (isOpen) {
            ctx.fireChannelWritabilityChanged();
        }
    }

    /** Replies to a client that does not use TLS, bypassing the TLS handler. */
    private static void replyInPlaintext(ChannelHandlerContext ctx) {
        ChannelHandlerContext tls = ctx.pipeline().context(SslHandler.class);
        if (tls != null) {
            ByteSink sink = new ByteSink();
            int start = sink.beginFrame();
            TLS_REQUIRED.write(WireException.NO_ID, sink);
            sink.endFrame(start);
            var _ = tls.writeAndFlush(Unpooled.copiedBuffer(sink.array(), 0, sink.length()));
        }
    }

    /** Closes the connection after a TLS error, which is not an internal error of this server. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof SSLException
                || (cause instanceof DecoderException
                        && cause.getCause() instanceof SSLException)) {
            log.debug("{} TLS error: {}", ctx.channel().remoteAddress(), cause.getMessage());
            var _ = ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }
}
