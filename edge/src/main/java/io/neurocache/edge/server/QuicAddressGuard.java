package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.util.AttributeKey;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ties each QUIC connection to the IP address that opened it, by dropping the connection's
 * datagrams if they come from any other address. This handler precedes the QUIC codec and is
 * confined to the socket's event loop.
 *
 * <p>Netty 4.2.22 sends a connection's packets to the sender of the latest datagram, even if that
 * datagram is a duplicate or cannot be decrypted. An attacker could therefore request a large
 * response and direct it at a victim by forging the victim's address (RFC 9000 §9.3.1). Path
 * validation offers no protection, because its challenges can be redirected in the same way.
 *
 * <p>A client whose IP address changes has to reconnect, but a connection survives when a NAT
 * assigns a new port. This handler hides the new port from quiche, the native QUIC library, which
 * would treat it as a new network path and fail to retransmit the data lost on the old one.
 */
final class QuicAddressGuard extends ChannelDuplexHandler {
    private static final AttributeKey<Addresses> ADDRESSES =
            AttributeKey.valueOf(QuicAddressGuard.class, "addresses");

    /**
     * How long after a port change datagrams from the previous port count as late arrivals, which
     * do not change the port back. They are common, because the kernel may assign the two ports to
     * different sockets.
     */
    private static final long REORDERING_NANOS = 1_000_000_000;

    /** The first byte of a packet with a short header (RFC 9000 §17.3). */
    private static final int SHORT_HEADER = 0x40;

    private final ChannelHandler codec;
    private final LongSupplier clock;

    /** The codec's non-public method that finds a connection by any of its IDs. */
    private final Method getChannel;

    /** The redirection that applies while the codec is reading a datagram, or null. */
    private @Nullable Redirection redirection;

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
        } else if (connection.remoteSocketAddress() instanceof InetSocketAddress client
                && client.getAddress().equals(datagram.sender().getAddress())) {
            Http3Turns.recordId(connection, id);
            Addresses addresses = connection.attr(ADDRESSES).get();
            if (addresses == null) {
                addresses = new Addresses(client);
                connection.attr(ADDRESSES).set(addresses);
            }
            // An empty packet needs a full-length ID. Shorter IDs are chosen by the client for the
            // start of the handshake, when the port must not change.
            if (addresses.isUnchanged(datagram.sender())
                    || id.readableBytes() != Quic.MAX_CONN_ID_LEN) {
                ctx.fireChannelRead(datagram);
            } else {
                readAfterPortChange(ctx, datagram, connection, addresses);
            }
        } else {
            datagram.release();
        }
    }

    /**
     * Passes a datagram to the codec as if it came from the client's original port. An empty packet
     * from the client's current port follows, so that Netty sends its replies there. A new port
     * becomes the current one only if quiche accepts the datagram, which rules out duplicates and
     * datagrams that cannot be decrypted.
     */
    private void readAfterPortChange(
            ChannelHandlerContext ctx,
            DatagramPacket datagram,
            QuicChannel connection,
            Addresses addresses) {
        // Copy the ID first, because the codec releases the datagram that contains it.
        byte[] id = ByteBufUtil.getBytes(QuicSteering.destinationId(datagram));
        InetSocketAddress sender = datagram.sender();
        InetSocketAddress local = datagram.recipient();
        boolean isNew = addresses.isNew(sender, clock.getAsLong());
        long acceptedBefore = isNew ? acceptedPackets(connection) : 0;
        redirection = new Redirection(addresses.original, isNew ? sender : addresses.current);
        try {
            ctx.fireChannelRead(new DatagramPacket(datagram.content(), local, addresses.original));
        } finally {
            redirection = null;
        }
        if (isNew && acceptedPackets(connection) > acceptedBefore) {
            addresses.changeTo(sender, clock.getAsLong());
        }
        ctx.fireChannelRead(new DatagramPacket(emptyPacket(ctx, id), local, addresses.current));
    }

    private static long acceptedPackets(QuicChannel connection) {
        QuicConnectionStats stats = connection.isOpen() ? connection.collectStats().getNow() : null;
        return stats == null ? 0 : stats.recv();
    }

    /**
     * Redirects packets to the client's new port if Netty sends them while it is still reading a
     * datagram, as it does when a stream is reset or the connection is closed.
     */
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        Object outgoing = message;
        if (redirection != null
                && message instanceof DatagramPacket packet
                && redirection.from.equals(packet.recipient())) {
            outgoing =
                    packet instanceof SegmentedDatagramPacket segmented
                            ? new SegmentedDatagramPacket(
                                    packet.content(), segmented.segmentSize(), redirection.to)
                            : new DatagramPacket(packet.content(), redirection.to);
        }
        var _ = ctx.write(outgoing, promise);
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

    /**
     * A rule that sends outgoing packets to a client's new port instead of its original one.
     *
     * @param from the client's original address, to which the codec addresses the packets
     * @param to the address to which the packets are sent instead
     */
    private record Redirection(InetSocketAddress from, InetSocketAddress to) {}

    /** The addresses that a connection's client has used. They differ only in their ports. */
    private static final class Addresses {
        private final InetSocketAddress original;
        private InetSocketAddress current;
        private @Nullable InetSocketAddress previous;
        private long changedNanos;

        Addresses(InetSocketAddress original) {
            this.original = original;
            this.current = original;
        }

        boolean isUnchanged(InetSocketAddress sender) {
            return previous == null && sender.equals(original);
        }

        boolean isNew(InetSocketAddress sender, long nowNanos) {
            boolean isLate = sender.equals(previous) && nowNanos - changedNanos < REORDERING_NANOS;
            return !isLate && !sender.equals(current);
        }

        void changeTo(InetSocketAddress sender, long nowNanos) {
            previous = current;
            current = sender;
            changedNanos = nowNanos;
        }
    }
}
