package io.neurocache.edge.client;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.tls.KeyFingerprint;
import java.util.Set;

/**
 * The address of a peer (another node in the cluster), together with the public keys that identify
 * it.
 *
 * <p>Two addresses with different keys are treated as different peers and never share a connection.
 *
 * @param host a lowercase host name or an IP address. IPv6 addresses are written without brackets.
 * @param port the TCP and UDP port, from 1 to 65535
 * @param accepted the fingerprints of the keys that the peer may present. There is always at least
 *     one, and there are two during key rotation.
 */
public record PeerAddress(String host, int port, Set<KeyFingerprint> accepted) {
    public PeerAddress {
        host = new HostPort(host, port).host();
        Check.argument(port >= 1, "a peer's port must be at least 1");
        accepted = Set.copyOf(accepted);
        Check.argument(!accepted.isEmpty(), "a peer must have at least one accepted key");
    }

    /** Returns the address as {@code host:port}, with brackets around an IPv6 address. */
    public String hostAndPort() {
        return HostPort.format(host, port);
    }

    @Override
    public String toString() {
        return hostAndPort();
    }
}
