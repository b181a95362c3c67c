package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Listener;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hosts that get their certificates from an authority by the ACME protocol (RFC 8555).
 *
 * @param email the operator's address, who accepts the authority's terms by naming it
 * @param authorities the PEM file with the authorities that the directory's own certificate is
 *     checked against; null for those of the JDK
 * @param hosts the hosts, in lower case
 * @param schemes the schemes of the public listeners, on which the authority checks the hosts; at
 *     least one
 * @param dns how to set the records for DNS-01; null if the authority only checks the listeners
 * @param dnsDelay how long a record takes to reach all servers of its zone
 * @param binding the operator's account at the authority; null if it needs none
 */
public record Acme(
        String email,
        URI directory,
        @Nullable Path authorities,
        Set<String> hosts,
        List<Listener.Scheme> schemes,
        @Nullable Dns dns,
        Duration dnsDelay,
        @Nullable Binding binding) {
    static final URI LETS_ENCRYPT = URI.create("https://acme-v02.api.letsencrypt.org/directory");

    /** Names that no public authority issues certificates for (RFC 2606, 6761, 6762, 8375). */
    private static final Set<String> PRIVATE_DOMAINS =
            Set.of("arpa", "example", "home", "internal", "invalid", "lan", "local", "localhost");

    public sealed interface Dns {}

    /** A program that gets {@code present} or {@code cleanup}, a name and a value. */
    public record Hook(Path command) implements Dns {}

    /**
     * A server that accepts updates (RFC 2136) with a signature (RFC 8945).
     *
     * @param secret in Base64
     * @param alias the name to which the records of all hosts are delegated; may be empty
     */
    public record Rfc2136(
            HostPort address, String keyName, String algorithm, String secret, String alias)
            implements Dns {
        @Override
        public String toString() {
            return "the DNS server " + address;
        }
    }

    /**
     * An external account binding (RFC 8555 §7.3.4).
     *
     * @param hmac in Base64 for URLs
     */
    public record Binding(String keyId, String hmac) {
        @Override
        public String toString() {
            return keyId;
        }
    }

    public Acme {
        hosts = Set.copyOf(hosts);
        schemes = List.copyOf(schemes);
    }

    /** Returns the file for a host's certificate and key, which may not exist yet. */
    public static Path file(Path tls, String host) {
        return tls.resolve("acme").resolve(host.replace('*', '_') + ".pem");
    }

    /**
     * Returns whether an authority may issue a certificate for a host: for a public one, only if it
     * is a public name.
     */
    static boolean canIssue(URI directory, String host) {
        int dot = host.lastIndexOf('.');
        return HostMap.isName(host)
                && (!directory.equals(LETS_ENCRYPT)
                        || (dot > 0 && !PRIVATE_DOMAINS.contains(host.substring(dot + 1))));
    }
}
