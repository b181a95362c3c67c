package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Ties each QUIC connection to the IP address that opened it, by dropping the connection's
 * datagrams if they come from any other address. This handler precedes the QUIC codec and is
 * confined to the socket's event loop.
 *
 * <p>Netty 4.2.18 sends a connection's packets to the sender of the latest datagram, even if that
 * datagram is a duplicate or cannot be decrypted. An attacker could therefore request a large
 * response and direct it at a victim by forging the victim's address (RFC 9000 §9.3.1). Path
 * validation offers no protection, because its challenges can be redirected in the same way.
 *
 * <p>The client's port may change, so that a connection survives when a NAT assigns a new port. A
 * client whose IP address changes has to reconnect.
 */
final class QuicAddressGuard extends ChannelInboundHandlerAdapter {
    private final ChannelHandler codec;

    /** The codec's non-public method that finds a connection by any of its IDs. */
    private final Method getChannel;

    /**
     * Creates a guard for the connections of a QUIC server codec.
     *
     * @throws LinkageError if this version of Netty is missing the method that finds a connection
     */
    QuicAddressGuard(ChannelHandler codec) {
        this.codec = codec;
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
            ctx.fireChannelRead(datagram);
        } else {
            datagram.release();
        }
    }

    private @Nullable QuicChannel connectionOf(ByteBuffer id) {
        try {
            return (QuicChannel) getChannel.invoke(codec, id);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("incompatible Netty version: cannot call getChannel", e);
        }
    }
}
