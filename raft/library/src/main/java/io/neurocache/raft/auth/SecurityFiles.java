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

    /** Returns whether there is no authentication. */
    public boolean isNone() {
        return secret == null && tls == null;
    }

    /**
     * Reads all files.
     *
     * @throws IOException if a file cannot be read, or its content is invalid
     */
    public PortSecurity read() throws IOException {
        return new PortSecurity(
                secret == null ? null : SharedSecret.read(secret),
                tls == null ? null : ClusterTls.read(tls));
    }
}
