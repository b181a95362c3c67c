package io.neurocache.edge.model.config;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostPort;
import java.util.Collection;
import java.util.List;

/**
 * The settings for a port that serves HTTP. This is either the node's own port or a public port
 * from origins.yaml. A public port serves only the configured sites and does not expose the node's
 * endpoints.
 *
 * @param address the address to listen on, where port 0 selects a free port
 * @param publicPort the port that clients connect to if a proxy or NAT remaps it, or 0 if it is not
 *     remapped
 * @param proxies up to {@link #MAX_PROXIES} address ranges of TCP proxies that use the PROXY
 *     protocol. If the list is not empty, every connection must come from one of these proxies.
 * @param http3 whether to serve HTTP/3 as well. HTTP/3 cannot be combined with the PROXY protocol.
 */
public record Listener(
        HostPort address,
        Scheme scheme,
        int publicPort,
        List<AddressRange> proxies,
        boolean http3) {
    public static final int MAX_PROXIES = 64;

    /** The listeners that are used if the configuration defines sites but no listeners. */
    public static final List<Listener> DEFAULTS =
            List.of(
                    new Listener(new HostPort("0.0.0.0", 80), Scheme.HTTP, 0, List.of(), false),
                    new Listener(new HostPort("0.0.0.0", 443), Scheme.HTTPS, 0, List.of(), true));

    /** The protocol that a listener serves. */
    public enum Scheme {
        /** Plain HTTP. Requests on such a listener are normally redirected to HTTPS. */
        HTTP,
        /** HTTP over TLS, optionally including HTTP/3. */
        HTTPS
    }

    public Listener {
        proxies = List.copyOf(proxies);
        http3 = http3 && scheme == Scheme.HTTPS && proxies.isEmpty();
    }

    /** Returns the listeners of all the given sites, each only once. */
    public static List<Listener> ofAll(Collection<Site> sites) {
        return sites.stream().flatMap(site -> site.listeners().stream()).distinct().toList();
    }

    /** Returns whether there are listeners, and only this machine can reach them. */
    public static boolean areLocal(List<Listener> listeners) {
        return !listeners.isEmpty()
                && listeners.stream().allMatch(each -> each.address.isLoopback());
    }

    /** Returns the scheme and the address, as in {@code https://0.0.0.0:443}. */
    public String url() {
        return Units.label(scheme) + "://" + address;
    }

    public boolean isHttps() {
        return scheme == Scheme.HTTPS;
    }

    /**
     * Returns whether every connection to the other listener is also meant for this one. A wildcard
     * address covers all addresses on its port. Port 0 stands for a port of the listener's own.
     */
    public boolean covers(Listener other) {
        if (address.port() != other.address.port() || scheme != other.scheme) {
            return false;
        }
        return address.port() == 0
                ? equals(other)
                : address.equals(other.address) || address.isWildcard();
    }

    /** Returns whether two listeners need the same port on at least one address. */
    public boolean overlaps(Listener other) {
        return address.port() != 0
                && address.port() == other.address.port()
                && (address.equals(other.address)
                        || address.isWildcard()
                        || other.address.isWildcard());
    }

    /** Returns whether two listeners differ in nothing but their addresses. */
    public boolean hasSettingsOf(Listener other) {
        return other.equals(new Listener(other.address, scheme, publicPort, proxies, http3));
    }
}
