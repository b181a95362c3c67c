package io.neurocache.edge.tls;

import io.neurocache.base.x509.InvalidCertificateException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;

/**
 * Where the server certificate comes from. Each call of {@code load} returns the current one.
 *
 * <p>Immutable.
 */
public sealed interface CertificateSource {

    /**
     * Reads or creates the certificate. Blocks on file access.
     *
     * @throws InvalidCertificateException when the certificate cannot be used
     * @throws IOException when a file cannot be read or written
     */
    ServerCertificate load(Clock clock, SecureRandom random) throws IOException;

    /** Created by a development authority in the node's own directory. */
    record Development(Path directory) implements CertificateSource {
        @Override
        public ServerCertificate load(Clock clock, SecureRandom random) throws IOException {
            return DevelopmentAuthority.ensure(directory, clock, random);
        }
    }

    /** PEM files from the operator. */
    record Files(Path certificate, Path key) implements CertificateSource {
        @Override
        public ServerCertificate load(Clock clock, SecureRandom random) throws IOException {
            return PemFiles.load(certificate, key, clock);
        }
    }
}
