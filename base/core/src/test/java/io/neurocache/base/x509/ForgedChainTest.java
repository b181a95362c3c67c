package io.neurocache.base.x509;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.neurocache.base.x509.CertificateIssuer.Validity;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

/** The trust managers limit what a peer can do with certificates that it has made up. */
@SuppressWarnings("NullAway") // The JDK accepts a null engine outside a handshake.
class ForgedChainTest {
    private final CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
    private final Validity valid = new Validity(Instant.EPOCH, Instant.now().plusSeconds(3600));
    private final ClusterAuthority cluster = clusterWithFourSecrets();
    private final X509Certificate forged;
    private final X509Certificate[] genuine;
    private final X509Certificate[] padded;

    ForgedChainTest() throws GeneralSecurityException {
        KeyPair keys = issuer.newKeys();
        forged = issuer.authority("x".repeat(2048), issuer.newKeys(), valid);
        genuine = cluster.node(keys.getPublic(), valid).toArray(X509Certificate[]::new);
        padded = new X509Certificate[] {genuine[0], genuine[1], forged};
    }

    @Test
    void aClientCannotPadTheChainOfANode() throws Exception {
        var trust = ClusterTrust.ofRaftPort(cluster.hashes(), InstantSource.system());

        trust.checkClientTrusted(genuine, "EC");
        assertThatThrownBy(() -> trust.checkClientTrusted(padded, "EC"))
                .hasMessageContaining("4 KiB");
    }

    @Test
    void aClientCannotPadTheChainOfAnotherClient() throws Exception {
        var trust = new AuthorityTrust(List.of(genuine[1]));

        trust.checkClientTrusted(genuine, "EC", (SSLEngine) null);
        assertThatThrownBy(() -> trust.checkClientTrusted(padded, "EC", (SSLEngine) null))
                .hasMessageContaining("4 KiB");
    }

    @Test
    void aClientWithAnOversizedIssuerNameIsRejected() throws Exception {
        KeyPair keys = issuer.newKeys();
        var authority = issuer.authority("x".repeat(2048), keys, valid);
        X509Certificate[] chain = {issuer.authority("x".repeat(2048), keys, valid)};
        var trust = new AuthorityTrust(List.of(authority));

        assertThatThrownBy(() -> trust.checkClientTrusted(chain, "EC", (SSLEngine) null))
                .hasMessageContaining("not issued");
    }

    @Test
    void aForgedServerIsRejectedBeforeTheJdkSearchesForAPath() {
        assertThatThrownBy(() -> checkServer(genuine[1], forged, genuine[0]))
                .hasMessage("the certificate was not issued by a trusted certificate authority");
    }

    @Test
    void aServerMaySendUnrelatedCertificates() {
        assertDoesNotThrow(() -> checkServer(genuine[1], genuine[0], forged, genuine[1]));
    }

    @Test
    void aPinnedCertificateNeedsNoIssuer() throws Exception {
        var replaced = cluster.node(issuer.newKeys().getPublic(), valid).getFirst();

        checkServer(genuine[0], genuine[0]);
        assertThatThrownBy(() -> checkServer(genuine[0], replaced))
                .hasMessageContaining("not issued");
    }

    private static void checkServer(X509Certificate trusted, X509Certificate... chain)
            throws Exception {
        new AuthorityTrust(List.of(trusted)).checkServerTrusted(chain, "UNKNOWN", (SSLEngine) null);
    }

    private static ClusterAuthority clusterWithFourSecrets() {
        return new ClusterAuthority(
                Stream.generate(() -> SecureRandom.getSeed(ClusterAuthority.SEED_BYTES))
                        .limit(4)
                        .toList());
    }
}
