package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.HostPort;

/**
 * The value of {@code --edge-listen} or {@code --raft-listen}. An address with a host never
 * changes. A port alone, which is also the default, listens on loopback while the node is on its
 * own, and on all addresses once it takes part in a cluster.
 *
 * @param closed the address while the node is on its own
 * @param open the address once it takes part in a cluster
 */
record OwnPort(HostPort closed, HostPort open) {
    static OwnPort of(int port) {
        return new OwnPort(new HostPort("127.0.0.1", port), new HostPort("0.0.0.0", port));
    }

    static OwnPort fixed(HostPort address) {
        return new OwnPort(address, address);
    }

    /** Parses {@code PORT} or {@code HOST:PORT}, or throws {@link IllegalArgumentException}. */
    static OwnPort parse(String text) {
        return text.matches("\\d{1,5}") ? of(Integer.parseInt(text)) : fixed(HostPort.parse(text));
    }
}
