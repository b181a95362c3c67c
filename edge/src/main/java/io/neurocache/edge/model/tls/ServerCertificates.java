package io.neurocache.edge.model.tls;

import io.neurocache.edge.http.address.HostMap;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a listener chooses from.
 *
 * @param own the node's own, for clients that send no server name. The other edges are such clients
 *     and know this one by its key
 * @param sites the certificates of the sites by host; null if every name gets {@code own}
 * @param clientAuthorities for each of these hosts, the authorities that sign the certificates of
 *     its clients; an empty list if clients need none
 */
public record ServerCertificates(
        ServerCertificate own,
        @Nullable HostMap<ServerCertificate> sites,
        HostMap<List<X509Certificate>> clientAuthorities) {

    public static ServerCertificates of(ServerCertificate own) {
        return new ServerCertificates(own, null, new HostMap<>(Map.of()));
    }

    /** Returns the one for clients that send no server name: that of the default site, if any. */
    public ServerCertificate unnamed() {
        return Objects.requireNonNullElse(sites == null ? null : sites.find(HostMap.ANY), own);
    }

    public boolean needsClientCertificate(String host) {
        List<X509Certificate> authorities = clientAuthorities.find(host);
        return authorities != null && !authorities.isEmpty();
    }
}
