package io.neurocache.edge.cache.audit;

import io.neurocache.edge.model.exchange.Visitor;
import java.net.Inet6Address;

/**
 * An IPv4 address or an IPv6 /48 prefix. Checks count networks instead of visitors, because a
 * client can change its headers and the rest of its IPv6 address at will. Instances are immutable.
 */
public record Network(long prefix, boolean isIpv6) {
    /** Returns the network that a visitor is in. */
    public static Network of(Visitor visitor) {
        return new Network(visitor.network(), visitor.address() instanceof Inet6Address);
    }
}
