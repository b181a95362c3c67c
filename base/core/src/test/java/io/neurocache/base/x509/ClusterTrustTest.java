package io.neurocache.base.x509;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.base.x509.CertificateIssuer.Validity;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests certificate chains that an attacker could assemble from certificates that a cluster has
 * issued.
 */
final class ClusterTrustTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Validity VALID = new Validity(NOW, NOW.plusSeconds(60));
    private static final SubjectNames NAMES = SubjectNames.ofHost("a.example");
    private static final ClusterAuthority OWN = authority(1);
    private static final ClusterAuthority OTHER = authority(2);
    private static final ClusterTrust RAFT = ClusterTrust.ofRaftPort(OWN.hashes(), () -> NOW);
    private static final ClusterTrust EDGE = ClusterTrust.ofEdge(OWN.hashes(), () -> NOW);

    private final PublicKey key = newKey();

    ClusterTrustTest() throws GeneralSecurityException {}

    private static PublicKey newKey() throws GeneralSecurityException {
        return new CertificateIssuer(new SecureRandom()).newKeys().getPublic();
    }

    private static ClusterAuthority authority(int fill) {
        byte[] seed = new byte[ClusterAuthority.SEED_BYTES];
        Arrays.fill(seed, (byte) fill);
        return new ClusterAuthority(List.of(seed));
    }

    private static X509Certificate[] array(List<X509Certificate> chain) {
        return chain.toArray(X509Certificate[]::new);
    }

    private static String rejection(Executable check) {
        return String.valueOf(assertThrows(CertificateException.class, check).getMessage());
    }

    @Test
    void eachCertificateIsAcceptedOnlyInItsRole() throws Exception {
        X509Certificate[] node = array(OWN.node(key, VALID));
        X509Certificate[] operator = array(OWN.operator(key, VALID));
        X509Certificate[] edge = array(OWN.edge(key, NAMES, VALID));
        X509Certificate[] site = {OWN.site(key, NAMES, VALID), node[1]};

        RAFT.checkServerTrusted(node, "EC");
        RAFT.checkClientTrusted(node, "EC");
        RAFT.checkClientTrusted(operator, "EC");
        EDGE.checkServerTrusted(edge, "EC");
        assertEquals(
                "the peer's certificate is for CN=NeuroCache operator, not for a NeuroCache node",
                rejection(() -> RAFT.checkServerTrusted(operator, "EC")));
        for (X509Certificate[] chain : List.of(edge, site)) {
            rejection(() -> RAFT.checkServerTrusted(chain, "EC"));
            rejection(() -> RAFT.checkClientTrusted(chain, "EC"));
        }
        for (X509Certificate[] chain : List.of(node, operator, site)) {
            rejection(() -> EDGE.checkServerTrusted(chain, "EC"));
        }
    }

    @Test
    void rejectsAChainNotSignedByItsCa() throws Exception {
        X509Certificate[] other = array(OTHER.node(key, VALID));
        X509Certificate own = OWN.certificates().getFirst();
        var issuer = new CertificateIssuer(new SecureRandom());
        var impostor = new CertificateIssuer.Authority(own, issuer.newKeys().getPrivate());
        X509Certificate forged = issuer.leaf(key, ClusterAuthority.NODE, VALID, impostor);

        for (List<X509Certificate> chain :
                List.of(
                        List.of(other),
                        List.of(other[0]),
                        List.of(other[0], own),
                        List.of(forged, own))) {
            assertEquals(
                    ClusterTrust.OTHER_AUTHORITY,
                    rejection(() -> RAFT.checkServerTrusted(array(chain), "EC")));
        }
    }

    /** The peer can put any name in the CA's certificate, including one that is slow to compare. */
    @Test
    void ignoresTheNameInTheCaCertificate() throws Exception {
        X509Certificate[] chain = array(OWN.node(key, VALID));
        var issuer = new CertificateIssuer(new SecureRandom());
        var keys = new KeyPair(chain[1].getPublicKey(), issuer.newKeys().getPrivate());
        chain[1] = issuer.authority("another name", keys, VALID);

        assertDoesNotThrow(() -> RAFT.checkClientTrusted(chain, "EC"));
    }

    @Test
    void alternateChainRequiresTheSameKeyAndUsage() throws Exception {
        List<X509Certificate> first = OTHER.node(key, VALID);

        assertDoesNotThrow(() -> checkClient(first, OWN.node(key, VALID)));
        rejection(() -> checkClient(first, OWN.node(newKey(), VALID)));
        rejection(() -> checkClient(first, OWN.operator(key, VALID)));
    }

    private static void checkClient(List<X509Certificate> first, List<X509Certificate> second)
            throws CertificateException {
        X509Certificate[] chain = {first.get(0), first.get(1), second.get(0), second.get(1)};
        RAFT.checkClientTrusted(chain, "EC");
    }

    @Test
    void aCertificateIsRejectedOutsideOfItsValidity() throws Exception {
        X509Certificate[] node = array(OWN.node(key, VALID));
        for (Instant now : List.of(VALID.from().minusSeconds(1), VALID.to().plusSeconds(1))) {
            ClusterTrust trust = ClusterTrust.ofRaftPort(OWN.hashes(), () -> now);
            assertThat(rejection(() -> trust.checkServerTrusted(node, "EC"))).contains("clocks");
        }
    }

    @Test
    void rejectsAShortHashAsAPin() {
        List<String> hashes = List.of(OWN.hash().substring(0, 31));
        assertThrows(IllegalArgumentException.class, () -> ClusterTrust.ofEdge(hashes, () -> NOW));
    }
}
