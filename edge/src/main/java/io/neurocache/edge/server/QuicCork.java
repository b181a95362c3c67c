package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.PromiseNotifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the start of a response on a QUIC stream, much like {@code TCP_CORK}, so that a small
 * response is sent in one write. Netty would send its headers, body and trailers separately, and
 * each of them would wake the receiver and cause an acknowledgment.
 *
 * <p>The handler removes itself when the response ends, exceeds {@link #MAX_BYTES}, or has waited
 * for {@link #MAX_DELAY_MILLIS}. Removing it for any reason sends the bytes that it holds. It must
 * be the first handler of the stream, and is confined to the stream's event loop.
 */
final class QuicCork extends ChannelOutboundHandlerAdapter {
    static final int MAX_BYTES = 16 << 10;
    static final long MAX_DELAY_MILLIS = 10;

    private final List<ByteBuf> frames = new ArrayList<>();
    private final List<ChannelPromise> promises = new ArrayList<>();
    private int heldBytes;
    private boolean hasFin;
    private @Nullable Future<?> timer;

    /** Sends the bytes that are being held for a stream, if there are any. */
    static void remove(Channel stream) {
        QuicCork cork = stream.pipeline().get(QuicCork.class);
        if (cork != null) {
            stream.pipeline().remove(cork);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timer =
                ctx.executor()
                        .schedule(
                                () -> remove(ctx.channel()),
                                MAX_DELAY_MILLIS,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes =
                message instanceof QuicStreamFrame frame ? frame.content() : (ByteBuf) message;
        hasFin = message instanceof QuicStreamFrame frame && frame.hasFin();
        frames.add(bytes);
        promises.add(promise);
        heldBytes += bytes.readableBytes();
        if (hasFin || heldBytes > MAX_BYTES) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        Objects.requireNonNull(timer).cancel(false);
        ByteBuf joined = ctx.alloc().directBuffer(heldBytes);
        for (ByteBuf frame : frames) {
            joined.writeBytes(frame);
            frame.release();
        }
        var _ =
                ctx.writeAndFlush(new DefaultQuicStreamFrame(joined, hasFin))
                        .addListener(
                                new PromiseNotifier<>(promises.toArray(ChannelPromise[]::new)));
    }
}
