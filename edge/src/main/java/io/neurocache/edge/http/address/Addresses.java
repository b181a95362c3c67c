package io.neurocache.edge.http.address;

import java.net.InetAddress;
import java.util.List;

/** An entry of a list of IP addresses, such as {@code allow}. Implementations are immutable. */
public sealed interface Addresses permits AddressRange, AddressFile {
    /** Returns whether the given address is one of these. IPv4 and IPv6 never match each other. */
    boolean contains(InetAddress address);

    /**
     * Returns whether any of the entries contains the address. The loop uses an index to avoid
     * allocating an iterator.
     */
    static boolean anyContains(List<? extends Addresses> entries, InetAddress address) {
        for (int index = 0; index < entries.size(); index++) {
            if (entries.get(index).contains(address)) {
                return true;
            }
        }
        return false;
    }
}
