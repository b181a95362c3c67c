package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractCoalescingBufferQueue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.neurocache.edge.exchange.MappedCopy;
import java.nio.channels.ClosedChannelException;

/**
 * Does for TLS over TCP what {@link SafeCopies} does for QUIC. It gathers all writes of a flush
 * into one buffer, from which Netty encrypts whole records without a copy of its own.
 */
final class TlsRecords extends ChannelOutboundHandlerAdapter {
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
                SafeCopies.abort(reset, promise);
                handlerRemoved(ctx);
            } else {
                var _ = ctx.write(records, promise);
            }
        }
        hasPromises = false;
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
