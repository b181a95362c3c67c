package io.neurocache.raft.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.base.x509.Der;
import io.neurocache.base.x509.Pem;
import io.neurocache.base.x509.SubjectNames;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests in-memory TLS handshakes between the two ends of a Raft connection. */
final class ClusterTlsTest {
    private static final String OLD = "an-old-secret-of-thirty-two-or-more";
    private static final String NEW = "another-secret-of-thirty-two-or-more";
    private static final SharedSecret SECRET = SharedSecret.of(List.of(OLD));

    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    /** One end of a connection, with what it has sent and why it has failed. */
    private static final class Side {
        final SSLEngine engine;
        final ByteBuffer sent = ByteBuffer.allocate(1 << 16);
        String failure = "";

        Side(SSLEngine engine) {
            this.engine = engine;
        }

        void step(Side other) {
            ByteBuffer input = other.sent.flip();
            try {
                engine.unwrap(input, ByteBuffer.allocate(1 << 15));
                for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
                    task.run();
                }
                engine.wrap(ByteBuffer.allocate(0), sent);
            } catch (SSLException e) {
                failure = failure.isEmpty() ? ClusterTls.distrust(e).orElse(e.toString()) : failure;
            }
            input.compact();
        }
    }

    private record Handshake(Side client, Side server) {
        static Handshake of(SSLEngine clientEngine, SSLEngine serverEngine) {
            Side client = new Side(clientEngine);
            Side server = new Side(serverEngine);
            for (int records = 0; records < 30; records++) {
                client.step(server);
                server.step(client);
            }
            return new Handshake(client, server);
        }

        static Handshake of(ClusterTls client, ClusterTls server) {
            return of(client.clientEngine("any.example", 7000), server.serverEngine());
        }

        Handshake assertAuthenticated() {
            assertEquals("", client.failure + server.failure);
            assertTrue(ClusterTls.isAuthenticated(server.engine.getSession()));
            return this;
        }
    }

    private ClusterTls node(String... lines) {
        return ClusterTls.ofNode(SharedSecret.of(List.of(lines)), () -> now);
    }

    @Test
    void aClientCannotChooseAnExpensiveKeyExchange() {
        SSLEngine client = node(OLD).clientEngine("any.example", 7000);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setNamedGroups(new String[] {"secp521r1"});
        client.setSSLParameters(parameters);

        assertFalse(Handshake.of(client, node(OLD).serverEngine()).server.failure.isEmpty());
    }

    @Test
    void aCustomCaLimitsTheSizeOfIssuerNames(@TempDir Path folder) throws Exception {
        ClusterTls normal = withCustomCa("a", folder);
        ClusterTls oversized = withCustomCa("a".repeat(3_000), folder);

        Handshake.of(normal, normal).assertAuthenticated();
        assertEquals(
                ClusterTrust.OTHER_AUTHORITY, Handshake.of(oversized, oversized).client.failure);
    }

    private static ClusterTls withCustomCa(String name, Path folder) throws Exception {
        var issuer = new CertificateIssuer(new SecureRandom());
        var valid = new Validity(Instant.EPOCH, Instant.now().plusSeconds(3600));
        KeyPair caKeys = issuer.newKeys();
        KeyPair keys = issuer.newKeys();
        var ca = issuer.authority(name, caKeys, valid);
        byte[] hosts = CertificateIssuer.alternativeNames(SubjectNames.ofHost("any.example"));
        var leaf =
                issuer.signed(
                        CertificateIssuer.name(name),
                        CertificateIssuer.name("node"),
                        keys.getPublic(),
                        valid,
                        Der.sequence(hosts),
                        caKeys.getPrivate());
        var files =
                new TlsFiles(folder.resolve("cert"), folder.resolve("key"), folder.resolve("ca"));
        Files.writeString(files.certificate(), Pem.encode("CERTIFICATE", leaf.getEncoded()));
        Files.writeString(files.key(), Pem.encode("PRIVATE KEY", keys.getPrivate().getEncoded()));
        Files.writeString(files.authority(), Pem.encode("CERTIFICATE", ca.getEncoded()));
        return ClusterTls.read(files);
    }

    @Test
    void onlyANodeMayActAsAServer() {
        ClusterTls operator = ClusterTls.ofOperator(SECRET, () -> now);
        Handshake ofNode = Handshake.of(node(OLD), node(OLD)).assertAuthenticated();
        Handshake ofOperator = Handshake.of(operator, node(OLD)).assertAuthenticated();

        assertTrue(ClusterTls.isServer(ofNode.server.engine.getSession()));
        assertFalse(ClusterTls.isServer(ofOperator.server.engine.getSession()));
        assertThat(Handshake.of(node(OLD), operator).client.failure)
                .contains("NeuroCache operator");
    }

    @Test
    void bothSidesReportAWrongSecret() {
        Handshake handshake = Handshake.of(node(OLD), node(NEW));

        assertEquals(ClusterTrust.OTHER_AUTHORITY, handshake.client.failure);
        assertEquals(
                ClusterTrust.OTHER_AUTHORITY + ", or a certificate has expired",
                handshake.server.failure);
    }

    @Test
    void oneSecretInCommonIsEnough() {
        ClusterTls before = node(OLD);
        ClusterTls swapped = node(NEW, OLD);
        ClusterTls longest = node("a".repeat(32), "b".repeat(32), NEW, OLD);

        for (ClusterTls other : List.of(node(OLD, NEW), swapped, longest)) {
            Handshake.of(before, other).assertAuthenticated();
            Handshake.of(other, before).assertAuthenticated();
        }
        Handshake.of(swapped, node(NEW)).assertAuthenticated();
    }

    @Test
    @Tag("long")
    void aNodeRenewsItsCertificate() throws SSLException {
        ClusterTls server = node(OLD);
        Object first = certificateOf(server);
        now = now.plus(ClusterTls.RENEWAL_PERIOD);
        assertEquals(first, certificateOf(server));

        for (Duration step :
                List.of(Duration.ofSeconds(1), Duration.ofDays(400), Duration.ofDays(-800))) {
            now = now.plus(step);
            assertNotEquals(first, certificateOf(server), step::toString);
        }
    }

    private Object certificateOf(ClusterTls server) throws SSLException {
        Handshake handshake = Handshake.of(node(OLD), server).assertAuthenticated();
        return handshake.client.engine.getSession().getPeerCertificates()[0];
    }

    @Test
    void anExpiredCertificateIsRejected() {
        SSLEngine stale = node(OLD).clientEngine("any.example", 7000);
        now = now.plus(Duration.ofDays(2));

        assertThat(Handshake.of(stale, node(OLD).serverEngine()).server.failure).contains("clocks");
    }

    @Test
    @Tag("long")
    void clocksMayDifferByADay() {
        ClusterTls slow = node(OLD);
        now = now.plus(ClusterTls.RENEWAL_PERIOD);
        Instant ahead = now.plus(ClusterTls.MAX_CLOCK_SKEW);

        Handshake.of(slow, ClusterTls.ofNode(SECRET, () -> ahead)).assertAuthenticated();
        ClusterTls tooFast = ClusterTls.ofNode(SECRET, () -> ahead.plusSeconds(1));
        assertThat(Handshake.of(slow, tooFast).client.failure).contains("check the clocks");
    }
}
