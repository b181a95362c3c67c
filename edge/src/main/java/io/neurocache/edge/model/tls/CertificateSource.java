package io.neurocache.edge.model.tls;

import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.base.x509.InvalidCertificateException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

/** Where the server certificate comes from. Each call of {@code load} returns the current one. */
public sealed interface CertificateSource {

    /**
     * Reads or creates the certificate. Blocks on file access.
     *
     * @param authority signs a development certificate
     * @throws InvalidCertificateException when the certificate cannot be used
     * @throws IOException when a file cannot be read or written
     */
    ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException;

    /** Issued by the cluster's authority, in the node's own directory. */
    record Development(Path directory) implements CertificateSource {
        @Override
        public ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException {
            return new DevelopmentCertificates(directory, authority, clock).ofEdge();
        }
    }

    /** PEM files from the operator. */
    record Files(Path certificate, Path key) implements CertificateSource {
        @Override
        public ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException {
            return PemFiles.load(certificate, key, clock);
        }
    }
}
