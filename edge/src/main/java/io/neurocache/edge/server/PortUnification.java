package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Detects the protocol of a TCP connection from its first bytes: TLS, HTTP/2 with prior knowledge,
 * or HTTP/1.1.
 */
final class PortUnification extends ByteToMessageDecoder {
    private static final int TLS_HANDSHAKE = 0x16;
    private static final byte[] HTTP2_PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);

    private final ServerContext serverContext;
    private final ProtocolPipelines protocolPipelines;
    private final long startNanos = System.nanoTime();
    private final DeadlineCheck deadlineCheck =
            new DeadlineCheck() {
                @Override
                void check(long nowNanos) {
                    checkDeadline(nowNanos);
                }
            };
    private final Channel channel;

    PortUnification(
            ServerContext serverContext, ProtocolPipelines protocolPipelines, Channel channel) {
        this.serverContext = serverContext;
        this.protocolPipelines = protocolPipelines;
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
            if (!protocolPipelines.addTls(pipeline)) {
                serverContext.counters.countRejection(RejectReason.TLS);
                in.skipBytes(in.readableBytes());
                Futures.ignored(ctx.close());
                return;
            }
        } else if (matchesPreface(in)) {
            if (in.readableBytes() < HTTP2_PREFACE.length) {
                return;
            }
            protocolPipelines.addHttp2(pipeline, false);
        } else {
            protocolPipelines.addHttp1(pipeline, false);
        }
        pipeline.remove(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == Drain.EVENT) {
            Futures.ignored(ctx.close());
        }
        super.userEventTriggered(ctx, event);
    }

    /** Closes a connection that fails before its first bytes show a protocol. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Futures.ignored(ctx.close());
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
            Futures.ignored(channel.close());
        }
    }
}
