package io.neurocache.neurod;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.SocketChannel;

/**
 * Keeps other users from listening on {@code ::1} at the port of an edge on {@code 127.0.0.1}.
 * Browsers and curl try {@code ::1} first for {@code localhost} and the names below it, and would
 * hand tokens and sign-in codes to any program that listens there.
 */
final class LocalhostReservation {
    private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");

    private LocalhostReservation() {}

    /**
     * Returns whether requests for {@code localhost} reach an edge at this address, given its
     * reservation. For an edge at any other address, they would reach whoever listens there.
     */
    static boolean coversLocalhost(InetSocketAddress edge) {
        InetAddress address = edge.getAddress();
        return address.equals(IPV4) || address.equals(IPV6) || address.isAnyLocalAddress();
    }

    /**
     * Binds a socket that never listens, so that clients are refused and try the edge's address.
     *
     * @return the reservation, which the caller closes. It holds nothing if the edge has another
     *     address, or if the host has no IPv6
     * @throws IOException if another program has the port
     */
    static Closeable open(InetSocketAddress edge) throws IOException {
        if (!edge.getAddress().equals(IPV4) || NetworkInterface.getByInetAddress(IPV6) == null) {
            return () -> {};
        }
        SocketChannel socket = SocketChannel.open();
        try {
            return socket.bind(new InetSocketAddress(IPV6, edge.getPort()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
