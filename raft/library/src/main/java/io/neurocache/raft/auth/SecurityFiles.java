package io.neurocache.raft.auth;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files that contain a port's secret and certificates. They can be read again after a change.
 *
 * @param secret the file with the shared secret, or null
 * @param tls the files with the certificates, or null
 */
public record SecurityFiles(@Nullable Path secret, @Nullable TlsFiles tls) {

    /**
     * Reads all files. Without certificate files, the secret issues those of an operator.
     *
     * @throws IOException if a file cannot be read, or its content is invalid
     */
    public PortSecurity read() throws IOException {
        SharedSecret shared = secret == null ? null : SharedSecret.read(secret);
        if (tls != null) {
            return new PortSecurity(shared, ClusterTls.read(tls));
        }
        return shared == null ? PortSecurity.NONE : PortSecurity.ofOperator(shared);
    }
}
