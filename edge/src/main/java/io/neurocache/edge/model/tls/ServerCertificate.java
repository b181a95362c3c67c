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
 * A private key together with its certificate chain.
 *
 * @param key the private key of the first certificate
 * @param chain the server certificate followed by its issuers. The list must not be empty.
 */
public record ServerCertificate(PrivateKey key, List<X509Certificate> chain) {
    /**
     * The tag that identifies a DNS name in the subject alternative name extension (RFC 5280
     * §4.2.1.6).
     */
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

    /** Returns the host names and wildcards that the certificate is valid for, in lower case. */
    public List<String> hosts() {
        try {
            return alternativeNames(leaf(), Set.of(DNS_NAME));
        } catch (CertificateParsingException _) {
            // Clients cannot parse the names either, so the certificate is not valid for any host.
            return List.of();
        }
    }

    /**
     * Returns a certificate's subject alternative names of the given types, in lower case.
     *
     * @param tags the RFC 5280 type tags to include, such as 2 for DNS names
     * @throws CertificateParsingException if the extension cannot be decoded
     */
    public static List<String> alternativeNames(X509Certificate certificate, Set<?> tags)
            throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> tags.contains(name.getFirst()))
                .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns the fingerprint of the public key, which peers use to identify this node. */
    public KeyFingerprint fingerprint() {
        return KeyFingerprint.of(leaf());
    }

    /** Returns the secret that this node uses to authenticate its requests to peers. */
    public PeerKey peerKey() {
        return PeerKey.of(key);
    }

    /** Describes the certificate without revealing the private key. */
    @Override
    public String toString() {
        return "ServerCertificate[%s, expires %s]"
                .formatted(leaf().getSubjectX500Principal().getName(), expiresAt());
    }
}
