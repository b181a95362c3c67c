package io.neurocache.edge.server;

import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.testing.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A certificate for localhost, and a TLS context for clients that trusts it. */
public record TestIdentity(ServerCertificate certificate, SSLContext trusting) {
    private static final TestIdentity SHARED = create();

    /** Returns the identity that most tests share. */
    public static TestIdentity shared() {
        return SHARED;
    }

    /** Creates a new identity. */
    public static TestIdentity create() {
        try {
            Path directory = Files.createTempDirectory("neurocache-tls");
            ServerCertificate made = TestCertificates.in(directory).ofEdge();
            SSLContext trusting = trusting(directory.resolve("ca.pem"));
            try (var files = Files.walk(directory)) {
                files.sorted(java.util.Comparator.reverseOrder())
                        .forEach(path -> path.toFile().delete());
            }
            return new TestIdentity(made, trusting);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new AssertionError("the test certificate must be valid", e);
        }
    }

    private static SSLContext trusting(Path authority)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (var input = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(input));
        }
        TrustManagerFactory managers =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }
}
