package io.neurocache.edge.model.tls;

import io.neurocache.edge.http.address.HostMap;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a TLS listener chooses from, based on the server name (SNI) that a client
 * sends.
 *
 * @param own the node's own certificate, which is the fallback for clients that do not send SNI.
 *     Peers connect without SNI and recognize this certificate by its key.
 * @param sites the certificate for each site host, or null to use {@code own} for every name
 * @param clientAuthorities the CAs that are trusted to sign client certificates for each host. An
 *     empty list means that the host does not require a client certificate.
 */
public record ServerCertificates(
        ServerCertificate own,
        @Nullable HostMap<ServerCertificate> sites,
        HostMap<List<X509Certificate>> clientAuthorities) {

    /**
     * Returns a configuration that uses one certificate for all hosts and does not require client
     * certificates.
     */
    public static ServerCertificates of(ServerCertificate own) {
        return new ServerCertificates(own, null, new HostMap<>(Map.of()));
    }

    /**
     * Returns the certificate for clients that do not send SNI. This is the catch-all site's
     * certificate if there is such a site, and the node's own certificate otherwise.
     */
    public ServerCertificate unnamed() {
        return Objects.requireNonNullElse(sites == null ? null : sites.find(HostMap.ANY), own);
    }

    /** Returns a copy that knows only some of the hosts. */
    public ServerCertificates only(Predicate<String> isKept) {
        return new ServerCertificates(
                own, sites == null ? null : only(sites, isKept), only(clientAuthorities, isKept));
    }

    private static <T> HostMap<T> only(HostMap<T> all, Predicate<String> isKept) {
        Map<String, T> kept = new LinkedHashMap<>(all.byHost());
        kept.keySet().removeIf(isKept.negate());
        return new HostMap<>(kept);
    }

    /** Returns whether clients must present a certificate to connect to the given host. */
    public boolean needsClientCertificate(String host) {
        List<X509Certificate> authorities = clientAuthorities.find(host);
        return authorities != null && !authorities.isEmpty();
    }
}
