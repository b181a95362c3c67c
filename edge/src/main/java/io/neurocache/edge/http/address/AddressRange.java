package io.neurocache.edge.http.address;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import java.net.InetAddress;

/**
 * An IP address range such as {@code 10.0.0.0/8}, or a single address.
 *
 * @param first any address within the range
 * @param bits the prefix length, from 0 to 32 for IPv4 or from 0 to 128 for IPv6
 */
public record AddressRange(InetAddress first, int bits) implements Addresses {
    public AddressRange {
        int length = first.getAddress().length * Byte.SIZE;
        Check.argument(
                bits >= 0 && bits <= length, "the prefix length must be between 0 and " + length);
    }

    /**
     * Parses a single IP address, or a range in CIDR notation.
     *
     * @throws IllegalArgumentException if the address or the prefix length is invalid
     */
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        Check.argument(
                HostPort.isLiteralAddress(address),
                "must be an IP address or a CIDR range, such as 127.0.0.1 or 10.0.0.0/8");
        InetAddress first = InetAddress.ofLiteral(address);
        if (slash < 0) {
            return new AddressRange(first, first.getAddress().length * Byte.SIZE);
        }
        String bits = text.substring(slash + 1);
        if (bits.length() > 3 || Tokens.length(bits) < 0) {
            throw new IllegalArgumentException("\"" + bits + "\" is not a valid prefix length");
        }
        return new AddressRange(first, Integer.parseInt(bits));
    }

    @Override
    public boolean contains(InetAddress address) {
        byte[] mine = first.getAddress();
        byte[] other = address.getAddress();
        if (mine.length != other.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit += Byte.SIZE) {
            int shared = Math.min(bits - bit, Byte.SIZE);
            int difference = (mine[bit / Byte.SIZE] ^ other[bit / Byte.SIZE]) & 0xff;
            if (difference >>> (Byte.SIZE - shared) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return first.getHostAddress() + "/" + bits;
    }
}
