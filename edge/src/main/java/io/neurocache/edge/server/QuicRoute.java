package io.neurocache.edge.server;

import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the packets of one QUIC connection go when its client's address changes. {@link
 * QuicAddressGuard} applies these decisions. This class is confined to the connection's event loop.
 *
 * <p>Only a packet that quiche, the native QUIC library, accepts can change the route, which rules
 * out duplicates and packets that cannot be decrypted.
 *
 * <ul>
 *   <li>If the packet comes from another port, as after a NAT has rebound, the route follows it.
 *   <li>If it comes from another IP address, the client has <em>moved</em>, and the connection's
 *       pipeline gets a {@link Moved} event. Nothing proves that the client is really there, so
 *       packets still go to the old address. The new one gets copies within a small allowance,
 *       which is enough to tell the client to reconnect. A client can move only once.
 * </ul>
 */
final class QuicRoute {
    /**
     * How many bytes an unproven address may be sent for each byte that came from it (RFC 9000 §8).
     */
    static final int MAX_AMPLIFICATION = 3;

    /**
     * The initial allowance of a new address, which lets the start of a pending response reach it.
     * The first datagram of a handshake, which is cheaper to forge, can draw just as much.
     */
    static final int INITIAL_ALLOWANCE_BYTES = MAX_AMPLIFICATION * QuicSteering.MIN_INITIAL_BYTES;

    /** The extra allowance for the packet that closes the connection. */
    static final int CLOSE_BYTES = 256;

    /**
     * How long a datagram from a client's previous address can count as a late arrival. Those from
     * a previous port are common, because the kernel may assign two ports to different sockets.
     */
    static final long REORDERING_NANOS = 1_000_000_000;

    private static final AttributeKey<QuicRoute> ROUTE =
            AttributeKey.valueOf(QuicRoute.class, "route");

    /** The event that a connection gets when its client has moved. */
    enum Moved {
        EVENT
    }

    private final QuicChannel connection;
    private final Alias original;
    private InetSocketAddress current;
    private @Nullable InetSocketAddress previous;
    private long changedNanos;

    /** The sender of the datagram that is being read, if it has another IP address. */
    private @Nullable InetSocketAddress candidate;

    private long acceptedBefore;
    private @Nullable InetSocketAddress movedTo;
    private long allowanceBytes = INITIAL_ALLOWANCE_BYTES;
    private boolean hasExceededAllowance;

    /** Whether only the new IP address has sent datagrams since {@link #leftNanos}. */
    private boolean hasLeft;

    private long leftNanos;

    private QuicRoute(QuicChannel connection) {
        var address = (InetSocketAddress) Objects.requireNonNull(connection.remoteSocketAddress());
        this.connection = connection;
        this.original = new Alias(address, this);
        this.current = address;
    }

    /** Returns a connection's route, which starts at the address that opened the connection. */
    static QuicRoute of(QuicChannel connection) {
        QuicRoute route = connection.attr(ROUTE).get();
        if (route == null) {
            route = new QuicRoute(connection);
            connection.attr(ROUTE).set(route);
        }
        return route;
    }

    boolean hasOriginalIp(InetSocketAddress sender) {
        return original.getAddress().equals(sender.getAddress());
    }

    /** Returns whether the client has only ever used its original address, and still does. */
    boolean isDirect(InetSocketAddress sender) {
        return previous == null && movedTo == null && sender.equals(original);
    }

    /**
     * Passes a datagram to the codec as if it came from the client's original address, or releases
     * it. The quiche library would treat any other address as a new network path, and fail to
     * retransmit the data that was lost on the old one.
     */
    void read(DatagramPacket datagram, Consumer<DatagramPacket> codec, long nowNanos) {
        InetSocketAddress sender = datagram.sender();
        var disguised = new DatagramPacket(datagram.content(), datagram.recipient(), original);
        if (hasOriginalIp(sender)) {
            hasLeft = false;
            readFromOriginalIp(sender, () -> codec.accept(disguised), nowNanos);
        } else if (connection.isActive() && (movedTo == null || movedTo.equals(sender))) {
            int bytes = datagram.content().readableBytes();
            if (readFromOtherIp(sender, () -> codec.accept(disguised))) {
                allowanceBytes += (long) MAX_AMPLIFICATION * bytes;
                leftNanos = hasLeft ? leftNanos : nowNanos;
                hasLeft = true;
            }
        } else {
            datagram.release();
        }
    }

    private void readFromOriginalIp(InetSocketAddress sender, Runnable read, long nowNanos) {
        boolean isLate = sender.equals(previous) && nowNanos - changedNanos < REORDERING_NANOS;
        if (isLate || sender.equals(current)) {
            read.run();
            return;
        }
        // Netty sends some packets during the read, such as a reset, and they need the new port.
        InetSocketAddress before = current;
        acceptedBefore = acceptedPackets();
        current = sender;
        try {
            read.run();
        } finally {
            current = before;
        }
        if (acceptedPackets() > acceptedBefore) {
            previous = before;
            current = sender;
            changedNanos = nowNanos;
        }
    }

    /** Returns whether quiche has accepted the datagram. */
    private boolean readFromOtherIp(InetSocketAddress sender, Runnable read) {
        acceptedBefore = acceptedPackets();
        candidate = sender;
        try {
            read.run();
            detectMove();
        } finally {
            candidate = null;
        }
        return acceptedPackets() > acceptedBefore;
    }

    /**
     * Fires the {@link Moved} event now if the datagram that is being read shows that the client
     * has moved. A connection must call this before it accepts a request from that datagram.
     */
    void detectMove() {
        if (candidate != null && movedTo == null && acceptedPackets() > acceptedBefore) {
            movedTo = candidate;
            connection.pipeline().fireUserEventTriggered(Moved.EVENT);
        }
    }

    private long acceptedPackets() {
        QuicConnectionStats stats = connection.isOpen() ? connection.collectStats().getNow() : null;
        return stats == null ? 0 : stats.recv();
    }

    /** Returns the address that gets all of the connection's packets. */
    InetSocketAddress recipient() {
        return current;
    }

    /**
     * Returns the address that gets a copy of a packet, and charges its allowance. Returns null if
     * the client has not moved or the allowance is too small.
     */
    @Nullable InetSocketAddress recipientOfCopy(int packetBytes) {
        if (movedTo == null) {
            return null;
        }
        if (packetBytes > allowanceBytes) {
            hasExceededAllowance = true;
            return null;
        }
        allowanceBytes -= packetBytes;
        return movedTo;
    }

    /** Returns whether the new address has missed a packet because its allowance was too small. */
    boolean hasExceededAllowance() {
        return hasExceededAllowance;
    }

    /** Makes sure that the new address gets the packet that the caller is about to close with. */
    void allowClose() {
        allowanceBytes += CLOSE_BYTES;
    }

    /**
     * Returns whether the client has moved and its old address has fallen silent. If an observer
     * has only raced a copy of a packet to the server, the original follows from the old address.
     */
    boolean isAbandoned(long nowNanos) {
        return hasLeft && nowNanos - leftNanos >= REORDERING_NANOS;
    }

    /**
     * An address that equals a client's original one, and that also identifies its connection.
     * Netty addresses a connection's packets to the very object that it was last given as a sender.
     */
    @SuppressWarnings("serial") // Instances never leave the socket's pipeline.
    static final class Alias extends InetSocketAddress {
        final QuicRoute route;

        private Alias(InetSocketAddress address, QuicRoute route) {
            super(address.getAddress(), address.getPort());
            this.route = route;
        }
    }
}
