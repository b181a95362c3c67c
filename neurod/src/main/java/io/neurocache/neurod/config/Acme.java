package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.config.Listener;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hosts that get their certificates from an authority by the ACME protocol (RFC 8555).
 *
 * @param email the operator's address, who accepts the authority's terms by naming it
 * @param directory the authority's directory
 * @param authorities the PEM file with the authorities that the directory's own certificate is
 *     checked against; null for those of the JDK
 * @param hosts the hosts, in lower case
 * @param schemes the schemes of the public listeners, on which the authority checks the hosts; at
 *     least one
 */
public record Acme(
        String email,
        URI directory,
        @Nullable Path authorities,
        Set<String> hosts,
        List<Listener.Scheme> schemes) {
    static final URI LETS_ENCRYPT = URI.create("https://acme-v02.api.letsencrypt.org/directory");

    /** Names that no public authority issues certificates for (RFC 2606, 6761, 6762, 8375). */
    private static final Set<String> PRIVATE_DOMAINS =
            Set.of("arpa", "example", "home", "internal", "invalid", "lan", "local", "localhost");

    public Acme {
        hosts = Set.copyOf(hosts);
        schemes = List.copyOf(schemes);
    }

    /**
     * Returns the file with a host's certificate and key. It may not exist yet.
     *
     * @param tls the directory of certificates
     */
    public static Path file(Path tls, String host) {
        return tls.resolve("acme").resolve(host + ".pem");
    }

    /**
     * Returns whether an authority may issue a certificate for a host: for a public one, only if it
     * is a public name.
     */
    static boolean canIssue(URI directory, String host) {
        int dot = host.lastIndexOf('.');
        return HostMap.isName(host)
                && !host.startsWith("*")
                && (!directory.equals(LETS_ENCRYPT)
                        || (dot > 0 && !PRIVATE_DOMAINS.contains(host.substring(dot + 1))));
    }
}
