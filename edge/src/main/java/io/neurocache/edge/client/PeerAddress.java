package io.neurocache.edge.client;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.tls.KeyFingerprint;
import java.util.Set;

/**
 * The address of a peer, with the keys that identify it.
 *
 * <p>Two addresses with different keys are different peers and never share a connection.
 *
 * @param host a name or literal IP address, in lower case; an IPv6 address without brackets
 * @param port the UDP port, 1 to 65535
 * @param accepted the accepted keys; at least one, two while a key is being rotated
 */
public record PeerAddress(String host, int port, Set<KeyFingerprint> accepted) {
    public PeerAddress {
        host = new HostPort(host, port).host();
        Check.argument(port >= 1, "the port of a peer must be at least 1");
        accepted = Set.copyOf(accepted);
        Check.argument(!accepted.isEmpty(), "a peer must have at least one accepted key");
    }

    /** Returns {@code host:port}, an IPv6 address in brackets. */
    public String hostAndPort() {
        return new HostPort(host, port).toString();
    }

    @Override
    public String toString() {
        return hostAndPort();
    }
}
