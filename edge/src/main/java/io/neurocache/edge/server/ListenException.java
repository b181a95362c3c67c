package io.neurocache.edge.server;

import java.io.IOException;
import java.net.InetSocketAddress;

/** Thrown when a port cannot be bound. The cause has the reason. */
public final class ListenException extends IOException {
    private final InetSocketAddress address;

    /** The protocol is TCP or UDP. */
    public ListenException(String protocol, InetSocketAddress address, Throwable cause) {
        super("cannot listen on " + protocol + " " + address, cause);
        this.address = address;
    }

    public InetSocketAddress address() {
        return address;
    }
}
