package io.neurocache.edge.model.config;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostPort;
import java.util.List;

/**
 * A port that serves HTTP: the node's own, or a public one of origins.yaml, all of whose paths
 * belong to the sites.
 *
 * @param address the address to listen on; port 0 picks a free port
 * @param publicPort the port that visitors use, if a proxy or NAT maps it; 0 if it is the same
 * @param proxies TCP proxies that pass on the client's address with the PROXY protocol. If there
 *     are any, each connection must come from one of them; at most {@link #MAX_PROXIES}
 * @param http3 whether to serve HTTP/3, too. Not possible behind the PROXY protocol
 */
public record Listener(
        HostPort address,
        Scheme scheme,
        int publicPort,
        List<AddressRange> proxies,
        boolean http3) {
    public static final int MAX_PROXIES = 64;

    /** The listeners of a node with sites that configures none. */
    public static final List<Listener> DEFAULTS =
            List.of(
                    new Listener(new HostPort("0.0.0.0", 80), Scheme.HTTP, 0, List.of(), false),
                    new Listener(new HostPort("0.0.0.0", 443), Scheme.HTTPS, 0, List.of(), true));

    public enum Scheme {
        /** Plain HTTP, which redirects to https. */
        HTTP,
        /** TLS and HTTP/3. */
        HTTPS
    }

    public Listener {
        proxies = List.copyOf(proxies);
        http3 = http3 && scheme == Scheme.HTTPS && proxies.isEmpty();
    }
}
