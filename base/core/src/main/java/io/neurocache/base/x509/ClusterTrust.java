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
 * Accepts the chains of a {@link ClusterAuthority} that is known by its hash.
 *
 * <p>It checks the role of the other side and no host name: nodes get new addresses, and each can
 * issue itself a certificate for any name. A check costs at most one signature verification.
 */
public final class ClusterTrust implements X509TrustManager {
    /** Why two sides do not trust each other; both report it with the same sentence. */
    public static final String OTHER_AUTHORITY =
            "the two sides have different secrets or certificate authorities";

    /** 128 bits: an attacker has to match a given hash, for which collisions are of no help. */
    private static final int MIN_HASH_CHARS = 32;

    private final List<String> hashes;
    private final String server;
    private final InstantSource clock;

    private ClusterTrust(List<String> hashes, String server, InstantSource clock) {
        Check.argument(
                hashes.stream().allMatch(hash -> hash.length() >= MIN_HASH_CHARS),
                "the hash of an authority must have at least 32 digits");
        this.hashes = List.copyOf(hashes);
        this.server = server;
        this.clock = clock;
    }

    /**
     * Trusts nodes as the servers of a Raft port, and nodes and operators as its clients.
     *
     * @param hashes the {@linkplain ClusterAuthority#hashOf hashes} of the authorities, or at least
     *     their first 32 digits
     */
    public static ClusterTrust ofRaftPort(List<String> hashes, InstantSource clock) {
        return new ClusterTrust(hashes, ClusterAuthority.NODE, clock);
    }

    /** Trusts edge listeners as servers; the hashes are as for {@link #ofRaftPort}. */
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
    }

    private void check(X509Certificate[] chain, List<String> roles) throws CertificateException {
        X509Certificate leaf = signedLeaf(chain);
        String subject = leaf.getSubjectX500Principal().getName();
        if (roles.stream().noneMatch(role -> subject.equals("CN=" + role))) {
            throw new CertificateException(
                    "its certificate is for " + subject + ", not for a " + roles.getFirst());
        }
        Instant now = clock.instant();
        Instant from = leaf.getNotBefore().toInstant();
        Instant to = leaf.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(to)) {
            throw new CertificateException(
                    "its certificate is valid from %s to %s; check the clocks of both hosts"
                            .formatted(from, to));
        }
    }

    /** Returns the certificate that a trusted authority has issued for the other side's key. */
    private X509Certificate signedLeaf(X509Certificate[] chain) throws CertificateException {
        for (int i = 0; i + 1 < chain.length; i += 2) {
            if (hashes.stream().anyMatch(ClusterAuthority.hashOf(chain[i + 1])::startsWith)) {
                // The handshake proves the key of the first certificate, and callers read the usage
                // from that one.
                if (chain[i].getPublicKey().equals(chain[0].getPublicKey())
                        && Objects.equals(
                                chain[i].getExtendedKeyUsage(), chain[0].getExtendedKeyUsage())
                        && Certificates.isSignedBy(chain[i], chain[i + 1])) {
                    return chain[i];
                }
                break;
            }
        }
        throw new CertificateException(OTHER_AUTHORITY);
    }

    /** Returns none, so that a client presents its chain whichever secret comes first in it. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
