package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Netty from learning that the address of a QUIC client has changed, and sends the
 * connection's packets where its {@link QuicRoute} says. This handler precedes the QUIC codec and
 * is confined to the socket's event loop.
 *
 * <p>Netty 4.2.22 sends a connection's packets to the sender of the latest datagram, even if that
 * datagram is a duplicate or cannot be decrypted. An attacker could therefore request a large
 * response and direct it at a victim by forging the victim's address (RFC 9000 §9.3.1). Path
 * validation offers no protection, because its challenges can be redirected in the same way.
 */
final class QuicAddressGuard extends ChannelDuplexHandler {
    /** The first byte of a packet with a short header (RFC 9000 §17.3). */
    private static final int SHORT_HEADER = 0x40;

    private final ChannelHandler codec;
    private final LongSupplier clock;

    /** The codec's non-public method that finds a connection by any of its IDs. */
    private final Method getChannel;

    /**
     * Creates a guard for the connections of a QUIC server codec.
     *
     * @param clock a monotonic clock, in nanoseconds
     * @throws LinkageError if this version of Netty is missing the method that finds a connection
     */
    QuicAddressGuard(ChannelHandler codec, LongSupplier clock) {
        this.codec = codec;
        this.clock = clock;
        try {
            getChannel =
                    Class.forName("io.netty.handler.codec.quic.QuicheQuicCodec")
                            .getDeclaredMethod("getChannel", ByteBuffer.class);
            getChannel.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "incompatible Netty version: cannot find the method getChannel", e);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var datagram = (DatagramPacket) message;
        ByteBuf id = QuicSteering.destinationId(datagram);
        QuicChannel connection = connectionOf(id.nioBuffer());
        if (connection == null) {
            ctx.fireChannelRead(datagram);
            return;
        }
        QuicRoute route = QuicRoute.of(connection);
        // Long headers belong to the handshake, during which the IP address must not change.
        boolean isHandshake = QuicSteering.hasLongHeader(datagram.content());
        if (route.hasOriginalIp(datagram.sender())) {
            Http3Turns.recordId(connection, id);
        } else if (isHandshake) {
            datagram.release();
            return;
        }
        // Shorter IDs are chosen by the client for its first packets, which UnprovenClients checks.
        if (route.isDirect(datagram.sender()) || id.readableBytes() != Quic.MAX_CONN_ID_LEN) {
            ctx.fireChannelRead(datagram);
        } else {
            route.read(datagram, ctx::fireChannelRead, clock.getAsLong());
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof DatagramPacket packet
                && packet.recipient() instanceof QuicRoute.Alias alias)) {
            var _ = ctx.write(message, promise);
            return;
        }
        ByteBuf bytes = packet.content();
        InetSocketAddress recipient = alias.route.recipient();
        if (packet instanceof SegmentedDatagramPacket segmented) {
            int size = segmented.segmentSize();
            writeCopies(ctx, alias.route, bytes, size);
            var _ = ctx.write(new SegmentedDatagramPacket(bytes, size, recipient), promise);
        } else {
            writeCopies(ctx, alias.route, bytes, bytes.readableBytes());
            var _ = ctx.write(new DatagramPacket(bytes, recipient), promise);
        }
    }

    /** Writes the first packets of a batch to the address that a client has moved to, if any. */
    private static void writeCopies(
            ChannelHandlerContext ctx, QuicRoute route, ByteBuf batch, int packetBytes) {
        for (int start = batch.readerIndex(); start < batch.writerIndex(); start += packetBytes) {
            int length = Math.min(packetBytes, batch.writerIndex() - start);
            InetSocketAddress recipient = route.recipientOfCopy(length);
            if (recipient == null) {
                return;
            }
            var _ = ctx.write(new DatagramPacket(batch.retainedSlice(start, length), recipient));
        }
    }

    /**
     * Returns a packet that Netty routes to the connection with this ID and that quiche discards.
     */
    static ByteBuf emptyPacket(ChannelHandlerContext ctx, byte[] id) {
        return ctx.alloc().directBuffer().writeByte(SHORT_HEADER).writeBytes(id);
    }

    private @Nullable QuicChannel connectionOf(ByteBuffer id) {
        try {
            return (QuicChannel) getChannel.invoke(codec, id);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("incompatible Netty version: cannot call getChannel", e);
        }
    }
}
