package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractCoalescingBufferQueue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.neurocache.edge.http.MappedBytes;
import io.neurocache.edge.model.exchange.MappedCopy;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies {@linkplain MappedBytes#hideFromNativeCode views of the slab} on their way to TLS. Netty
 * would do that, but if a page is lost it drops some bytes and sends those that follow, which the
 * client takes for the body.
 *
 * <p>It gathers all writes of a flush into one buffer, from which Netty encrypts whole records
 * without a copy of its own.
 */
final class TlsRecords extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsRecords.class);

    /** A multiple of the largest record. */
    private static final int MAX_BYTES = 128 << 10;

    private final Runnable reset;
    private final Writes writes;
    private boolean hasPromises;
    private boolean isLost;

    /** Creates a handler with an action that lets no further write reach the client. */
    TlsRecords(Channel channel, Runnable reset) {
        this.reset = reset;
        this.writes = new Writes(channel);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        hasPromises |= !promise.isVoid();
        writes.add((ByteBuf) message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        passOn(ctx);
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        passOn(ctx);
        var _ = ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (!writes.isEmpty()) {
            writes.releaseAndFailAll(ctx, new ClosedChannelException());
        }
    }

    private void passOn(ChannelHandlerContext ctx) {
        while (!writes.isEmpty()) {
            ChannelPromise promise = hasPromises ? ctx.newPromise() : ctx.voidPromise();
            ByteBuf records = writes.remove(ctx.alloc(), MAX_BYTES, promise);
            if (!records.isDirect()) {
                records = writes.composeFirst(ctx.alloc(), records, records.readableBytes());
            }
            if (isLost) {
                records.release();
                abort(reset, promise);
                handlerRemoved(ctx);
            } else {
                var _ = ctx.write(records, promise);
            }
        }
        hasPromises = false;
    }

    /** Ends a response with a lost page. The action lets no further write reach the client. */
    static void abort(Runnable reset, ChannelPromise promise) {
        LOG.warn("a response is aborted, because a disk has lost its bytes");
        reset.run();
        var _ = promise.tryFailure(new IOException("a mapped page is lost"));
    }

    /** They count towards the channel's water marks. */
    private final class Writes extends AbstractCoalescingBufferQueue {
        Writes(Channel channel) {
            super(channel, 4);
        }

        @Override
        protected ByteBuf composeFirst(ByteBufAllocator allocator, ByteBuf first, int bytes) {
            return compose(allocator, allocator.directBuffer(bytes), first);
        }

        @Override
        protected ByteBuf compose(ByteBufAllocator allocator, ByteBuf records, ByteBuf next) {
            if (isLost || !next.isReadable()) {
                next.release();
                return records;
            }
            isLost = !MappedCopy.move(next, records);
            return isLost ? Unpooled.EMPTY_BUFFER : records;
        }

        @Override
        protected ByteBuf removeEmptyValue() {
            return Unpooled.EMPTY_BUFFER;
        }
    }
}
