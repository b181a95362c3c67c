package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Delays the requests of an HTTP/3 connection until it is the client's {@linkplain Turns turn}.
 * Delaying datagrams is not enough, because a single datagram can deliver the last bytes of a
 * request on every stream. This class is confined to the connection's event loop.
 *
 * <p>Netty combines a connection's writes only while it is reading that connection's datagrams. At
 * any other time, each frame costs a packet and a system call. Each turn therefore begins by
 * passing Netty an empty packet, which the QUIC library discards, and ends by completing that read.
 */
final class Http3Turns implements Runnable {
    private static final AttributeKey<byte[]> CONNECTION_ID =
            AttributeKey.valueOf(Http3Turns.class, "connectionId");

    private final Turns turns;
    private final Object client;
    private final QuicChannel connection;

    /** The waiting requests. The queue is bounded by the concurrent stream limit. */
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    Http3Turns(Turns turns, Object client, QuicChannel connection) {
        this.turns = turns;
        this.client = client;
        this.connection = connection;
    }

    /** Records the ID that a client currently uses for its connection. */
    static void recordId(QuicChannel connection, ByteBuf id) {
        connection.attr(CONNECTION_ID).set(ByteBufUtil.getBytes(id));
    }

    /** Returns whether a new request may be handled now. If not, pass it to {@link #await}. */
    boolean mayHandle() {
        return waiting.isEmpty() && turns.isTurnOf(client);
    }

    void await(Runnable request) {
        waiting.add(request);
        turns.await(client, this);
    }

    void cancel(Runnable request) {
        if (waiting.remove(request) && waiting.isEmpty()) {
            turns.cancel(client, this);
        }
    }

    /** Handles at least one waiting request, and continues until the client's turn is over. */
    @Override
    public void run() {
        ChannelHandlerContext socket =
                connection.parent().pipeline().context(QuicAddressGuard.class);
        byte[] id = connection.attr(CONNECTION_ID).get();
        if (socket == null || id == null || !connection.isActive()) {
            handleWaiting();
            return;
        }
        socket.fireChannelRead(
                new DatagramPacket(
                        QuicAddressGuard.emptyPacket(socket, id),
                        (InetSocketAddress) connection.localSocketAddress(),
                        (InetSocketAddress) connection.remoteSocketAddress()));
        try {
            handleWaiting();
        } finally {
            socket.fireChannelReadComplete();
        }
    }

    private void handleWaiting() {
        boolean hasTimeLeft = true;
        while (hasTimeLeft && !waiting.isEmpty()) {
            waiting.removeFirst().run();
            hasTimeLeft = turns.isTurnOf(client);
        }
        if (!waiting.isEmpty()) {
            turns.await(client, this);
        }
    }
}
