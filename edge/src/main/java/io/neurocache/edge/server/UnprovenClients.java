package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The QUIC handshakes of one socket that have started without a Retry, so that their address may be
 * forged. Confined to the event loop.
 *
 * <p>There are few slots for them. A handshake that completes frees its slot at once, any other
 * only after a while. So forged packets get little memory and CPU time, and then only Retry
 * packets.
 *
 * <p>Netty replies to the sender of the latest packet. A client could thus start with a forged
 * address, and get the replies at its own. So only the first address may continue a handshake.
 */
final class UnprovenClients extends ChannelInboundHandlerAdapter {
    static final int SLOTS = 32;
    static final long FAILURE_SECONDS = 5;

    /** By the connection ID that the client has chosen. It knows no other one without a reply. */
    private final Map<ByteBuf, InetSocketAddress> addresses = new HashMap<>();

    private @Nullable Handshake admitted;

    /** Returns whether a client may start without a Retry. Its connection must follow at once. */
    boolean admit(ByteBuf id, InetSocketAddress address) {
        if (addresses.size() == SLOTS || addresses.containsKey(id)) {
            return false;
        }
        admitted = new Handshake(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(id)), address);
        return true;
    }

    /** Gives a new connection its slot. Returns false if it has proven its address instead. */
    boolean track(Channel connection) {
        Handshake handshake = admitted;
        admitted = null;
        if (handshake != null) {
            addresses.put(handshake.id, handshake.address);
            connection.pipeline().addLast(handshake);
        }
        return handshake != null;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var datagram = (DatagramPacket) message;
        InetSocketAddress first =
                addresses.isEmpty() ? null : addresses.get(QuicSteering.destinationId(datagram));
        if (first == null || first.equals(datagram.sender())) {
            admitted = null;
            ctx.fireChannelRead(datagram);
        } else {
            datagram.release();
        }
    }

    /** Frees the slot. A connection becomes active when its handshake is complete. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final ByteBuf id;
        private final InetSocketAddress address;
        private boolean isComplete;

        Handshake(ByteBuf id, InetSocketAddress address) {
            this.id = id;
            this.address = address;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            isComplete = true;
            addresses.remove(id);
            ctx.fireChannelActive();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            if (!isComplete) {
                var _ =
                        ctx.executor()
                                .schedule(
                                        () -> addresses.remove(id),
                                        FAILURE_SECONDS,
                                        TimeUnit.SECONDS);
            }
        }
    }
}
