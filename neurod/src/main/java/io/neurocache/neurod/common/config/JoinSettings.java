package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a node without nodes.yaml finds its cluster, and how the cluster finds it.
 *
 * @param name a DNS name with the addresses of all nodes, and their Raft port; null if none is set
 * @param expect how many empty nodes may found a cluster; 0 if this node never does
 * @param advertise the host at which other nodes reach this one; empty for the default
 * @param identity the identity in the data directory when the settings were read
 * @param closedPorts the addresses on loopback that {@code invite} and {@code join} replace with
 *     all addresses of the host; empty if there are none, or none are left
 */
public record JoinSettings(
        @Nullable HostPort name,
        int expect,
        String advertise,
        Identity identity,
        List<HostPort> closedPorts) {
    /** Parses the host of a node, or throws {@link IllegalArgumentException}. */
    public static String parseHost(String text) {
        HostPort address = new HostPort(text, 0);
        Check.argument(!address.isWildcard(), "other nodes cannot connect to a wildcard address");
        return address.host();
    }
}
