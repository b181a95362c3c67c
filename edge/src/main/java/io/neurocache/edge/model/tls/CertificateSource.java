package io.neurocache.edge.model.tls;

import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.base.x509.InvalidCertificateException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/**
 * The source of a server certificate. Every call to {@code load} returns the current certificate,
 * so calling it again picks up a renewal.
 */
public sealed interface CertificateSource {

    /**
     * Reads or creates the certificate. This method blocks on file I/O.
     *
     * @param authority the certificate authority that signs development certificates
     * @throws InvalidCertificateException if the certificate cannot be used
     * @throws IOException if a file cannot be read or written
     */
    ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException;

    /**
     * A certificate that is issued by the cluster's own certificate authority and stored in the
     * given directory.
     *
     * @param advertisedHosts the host names or IP addresses to include besides this machine's local
     *     names
     */
    record Development(Path directory, List<String> advertisedHosts) implements CertificateSource {
        /** Creates a source of certificates that are valid only for this machine's local names. */
        public Development(Path directory) {
            this(directory, List.of());
        }

        @Override
        public ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException {
            return new DevelopmentCertificates(directory, authority, clock)
                    .ofEdge(advertisedHosts.toArray(String[]::new));
        }
    }

    /** A certificate and key that the operator provides as PEM files. */
    record Files(Path certificate, Path key) implements CertificateSource {
        @Override
        public ServerCertificate load(ClusterAuthority authority, Clock clock) throws IOException {
            return PemFiles.load(certificate, key, clock);
        }
    }
}
