package io.neurocache.base.x509;

import io.neurocache.base.Check;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager that accepts certificate chains issued by a {@link ClusterAuthority}. Each
 * trusted CA is identified by the hash of its public key.
 *
 * <p>This class verifies the peer's role (node, operator or HTTPS listener) rather than the host
 * name, because node addresses change and every node can issue itself a certificate for any name.
 * Checking a chain requires at most one signature verification. The CA's name is ignored, because
 * the peer can forge it, and comparing forged names can take seconds.
 */
public final class ClusterTrust implements X509TrustManager {
    /**
     * The error message for a chain that was not issued by a trusted CA. Both ends of the
     * connection report this same message.
     */
    public static final String OTHER_AUTHORITY =
            "the two sides have different secrets or certificate authorities";

    /**
     * The minimum length of a CA hash in hexadecimal digits. 128 bits are enough because an
     * attacker would have to match a specific hash, not merely find a collision.
     */
    private static final int MIN_HASH_CHARS = 32;

    private final List<String> hashes;
    private final String server;
    private final InstantSource clock;

    private ClusterTrust(List<String> hashes, String server, InstantSource clock) {
        Check.argument(
                hashes.stream().allMatch(hash -> hash.length() >= MIN_HASH_CHARS),
                "a CA hash must have at least 32 hexadecimal digits");
        this.hashes = List.copyOf(hashes);
        this.server = server;
        this.clock = clock;
    }

    /**
     * Returns a trust manager for Raft connections. The server must be a node, while the client may
     * be either a node or an operator.
     *
     * @param hashes the {@linkplain ClusterAuthority#hashOf hashes} of the trusted CAs, each of
     *     which may be shortened to a prefix of at least 32 digits
     */
    public static ClusterTrust ofRaftPort(List<String> hashes, InstantSource clock) {
        return new ClusterTrust(hashes, ClusterAuthority.NODE, clock);
    }

    /**
     * Returns a trust manager for connections to a node's HTTPS listener. See {@link #ofRaftPort}
     * for the format of {@code hashes}.
     */
    public static ClusterTrust ofEdge(List<String> hashes, InstantSource clock) {
        return new ClusterTrust(hashes, ClusterAuthority.EDGE, clock);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, List.of(server));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain, List.of(ClusterAuthority.NODE, ClusterAuthority.OPERATOR));
        Certificates.checkUnverifiedSize(List.of(chain));
    }

    private void check(X509Certificate[] chain, List<String> roles) throws CertificateException {
        X509Certificate leaf = signedLeaf(chain);
        String subject = leaf.getSubjectX500Principal().getName();
        if (roles.stream().noneMatch(role -> subject.equals("CN=" + role))) {
            throw new CertificateException(
                    "the peer's certificate is for " + subject + ", not for a " + roles.getFirst());
        }
        Instant now = clock.instant();
        Instant from = leaf.getNotBefore().toInstant();
        Instant to = leaf.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(to)) {
            throw new CertificateException(
                    "the peer's certificate is only valid from %s to %s; check the clocks of both hosts"
                            .formatted(from, to));
        }
    }

    /** Finds the certificate in the chain that a trusted CA issued for the peer's key. */
    private X509Certificate signedLeaf(X509Certificate[] chain) throws CertificateException {
        for (int i = 0; i + 1 < chain.length; i += 2) {
            if (hashes.stream().anyMatch(ClusterAuthority.hashOf(chain[i + 1])::startsWith)) {
                // The trusted leaf must have the same key and key usage as the first certificate.
                // The handshake proves possession only of the first certificate's key, and callers
                // read the key usage from that certificate.
                if (chain[i].getPublicKey().equals(chain[0].getPublicKey())
                        && Objects.equals(
                                chain[i].getExtendedKeyUsage(), chain[0].getExtendedKeyUsage())
                        && Certificates.hasValidSignature(chain[i], chain[i + 1].getPublicKey())) {
                    return chain[i];
                }
                break;
            }
        }
        throw new CertificateException(OTHER_AUTHORITY);
    }

    /**
     * Returns an empty array so that a client always presents its chain, regardless of which CA
     * comes first in that chain.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
