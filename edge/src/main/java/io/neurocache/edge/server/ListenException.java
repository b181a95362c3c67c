package io.neurocache.edge.server;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Thrown when the server cannot bind a port. The exception's cause describes the underlying error.
 */
public final class ListenException extends IOException {
    private final String protocol;
    private final InetSocketAddress address;

    /**
     * Creates an exception for an address that could not be bound.
     *
     * @param protocol either {@code "TCP"} or {@code "UDP"}
     */
    public ListenException(String protocol, InetSocketAddress address, Throwable cause) {
        super("cannot listen on " + protocol + " " + address, cause);
        this.protocol = protocol;
        this.address = address;
    }

    public boolean isUdp() {
        return protocol.equals("UDP");
    }

    public InetSocketAddress address() {
        return address;
    }
}
