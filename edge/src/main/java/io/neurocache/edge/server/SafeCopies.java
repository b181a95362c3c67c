package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.neurocache.edge.exchange.MappedCopy;
import io.neurocache.edge.http.MappedBytes;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies {@linkplain MappedBytes#hideFromNativeCode views of the slab} on their way to QUIC. Netty
 * would do that, but if a page is lost it drops some bytes and sends those that follow, which the
 * client takes for the body.
 */
final class SafeCopies extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(SafeCopies.class);

    private final Runnable reset;

    /** Creates a handler with an action that lets no further write reach the client. */
    SafeCopies(Runnable reset) {
        this.reset = reset;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.isDirect()) {
            var _ = ctx.write(message, promise);
            return;
        }
        ByteBuf copy = ctx.alloc().directBuffer(bytes.readableBytes());
        if (MappedCopy.move(bytes, copy)) {
            var _ = ctx.write(copy, promise);
        } else {
            abort(reset, promise);
        }
    }

    static void abort(Runnable reset, ChannelPromise promise) {
        LOG.warn("a response is aborted, because a disk has lost its bytes");
        reset.run();
        var _ = promise.tryFailure(new IOException("a mapped page is lost"));
    }
}
