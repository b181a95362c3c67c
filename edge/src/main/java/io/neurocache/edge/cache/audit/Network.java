package io.neurocache.edge.cache.audit;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * An IPv4 address or an IPv6 /48 prefix. Checks count networks instead of visitors, because a
 * client can change its headers and the rest of its IPv6 address at will. Instances are immutable.
 */
public record Network(long prefix, boolean isIpv6) {
    /** Returns the network that contains an address. */
    public static Network of(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet6Address
                ? new Network(bytes.getLong() >>> Short.SIZE, true)
                : new Network(Integer.toUnsignedLong(bytes.getInt()), false);
    }
}
