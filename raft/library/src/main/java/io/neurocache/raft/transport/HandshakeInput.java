package io.neurocache.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;

/**
 * Precedes the TLS handler until the client is authenticated, and stops reading after the bytes of
 * a handshake. That handler would keep all that arrives while its task waits.
 *
 * <p>The connection stays open: in TLS 1.3, a client sends its requests before the server has
 * checked its certificate.
 */
final class HandshakeInput extends ChannelDuplexHandler {
    /** The JDK's limit for one handshake message. */
    static final int MAX_BYTES = 32 << 10;

    private long bytes;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        bytes += ((ByteBuf) message).readableBytes();
        if (bytes > MAX_BYTES) {
            ctx.channel().config().setAutoRead(false);
        }
        ctx.fireChannelRead(message);
    }

    /** The TLS handler asks for more by itself while it has no plaintext. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (bytes <= MAX_BYTES) {
            ctx.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive()) {
            ctx.channel().config().setAutoRead(true);
        }
    }
}
