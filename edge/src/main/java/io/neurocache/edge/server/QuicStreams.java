package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;

/** Ends the streams of HTTP/3. */
final class QuicStreams {
    private QuicStreams() {}

    /**
     * Writes the last HTTP/3 frame of a stream, with FIN on its last byte. Takes ownership of it.
     *
     * <p>A FIN of its own, as {@code shutdownOutput} sends it, may never arrive: quiche 0.29 drops
     * it when it sends earlier bytes again, and does not repeat it once all bytes are acknowledged.
     */
    static ChannelFuture writeLast(Channel stream, Object frame) {
        ChannelPromise last = stream.newPromise();
        var fin =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(ChannelHandlerContext ctx, Object out, ChannelPromise done) {
                        var _ =
                                done.equals(last) && out instanceof ByteBuf bytes
                                        ? ctx.write(new DefaultQuicStreamFrame(bytes, true), done)
                                        : ctx.write(out, done);
                    }
                };
        return stream.pipeline().addFirst(fin).writeAndFlush(frame, last);
    }
}
