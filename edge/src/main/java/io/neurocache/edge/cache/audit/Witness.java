package io.neurocache.edge.cache.audit;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.Fields;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Set;

/**
 * Identifies the visitor whose request was checked, using only hashes.
 *
 * @param network a hash of the IPv4 address or the IPv6 /48 prefix. Unlike headers, a client cannot
 *     vary it at will.
 * @param id a hash of the address and of the headers that tell visitors apart
 * @param names a hash of the names of the cookies and other credentials
 * @param isMember whether the request has credentials other than harmless cookies
 */
public record Witness(long network, long id, long names, boolean isMember) {
    private static final int NETWORK_BYTES = 6;

    /** Identifies the sender of a request, given the headers as the client sent them. */
    public static Witness of(InetAddress address, Fields sent) {
        // Analytics cookies change with every page view, so they cannot identify a visitor.
        Fields request = Credentials.withoutHarmlessCookies(sent);
        long network = 0;
        for (byte each : Arrays.copyOf(address.getAddress(), NETWORK_BYTES)) {
            network = Hashes.mix(network + each);
        }
        long id = address.hashCode();
        for (int i = 0; i < request.count(); i++) {
            Field line = request.line(i);
            if (Credentials.isCredential(line, Credentials.Scope.POSSIBLE)
                    || line.isNamed("User-Agent")
                    || line.isNamed("Accept-Language")) {
                id += Hashes.mix(line.value().hashCode());
            }
        }
        long names = Set.copyOf(Credentials.names(sent, Credentials.Scope.POSSIBLE)).hashCode();
        return new Witness(network, id, names, Credentials.find(request) != null);
    }
}
