package io.neurocache.edge.model.tls;

import io.neurocache.base.Check;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A private key with its certificate chain.
 *
 * @param key the private key of the first certificate
 * @param chain the server certificate, followed by its issuers; at least one
 */
public record ServerCertificate(PrivateKey key, List<X509Certificate> chain) {
    /** The tag of a host name among the alternative names (RFC 5280 §4.2.1.6). */
    private static final Integer DNS_NAME = 2;

    public ServerCertificate {
        chain = List.copyOf(chain);
        Check.argument(!chain.isEmpty(), "the chain must contain the server certificate");
    }

    public X509Certificate leaf() {
        return chain.getFirst();
    }

    /** Returns the last second in which the server certificate is valid. */
    public Instant expiresAt() {
        return leaf().getNotAfter().toInstant();
    }

    /** Returns the host names and wildcards that the certificate is for, in lower case. */
    public List<String> hosts() {
        try {
            return alternativeNames(leaf(), Set.of(DNS_NAME));
        } catch (CertificateParsingException _) {
            // Clients cannot read the names either, so the certificate is for none.
            return List.of();
        }
    }

    /** Returns the alternative names that have one of some tags (RFC 5280), in lower case. */
    public static List<String> alternativeNames(X509Certificate certificate, Set<?> tags)
            throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> tags.contains(name.getFirst()))
                .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns the fingerprint of the key, by which peers identify this edge. */
    public KeyFingerprint fingerprint() {
        return KeyFingerprint.of(leaf());
    }

    /** Returns the secret by which this edge identifies itself in requests to its peers. */
    public PeerKey peerKey() {
        return PeerKey.of(key);
    }

    /** Hides the key. */
    @Override
    public String toString() {
        return "ServerCertificate[%s, expires %s]"
                .formatted(leaf().getSubjectX500Principal().getName(), expiresAt());
    }
}
