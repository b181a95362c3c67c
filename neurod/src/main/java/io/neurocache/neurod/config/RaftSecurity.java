package io.neurocache.neurod.config;

import io.neurocache.neurod.config.Arguments.RawValue;
import io.neurocache.raft.auth.SecurityFiles;
import io.neurocache.raft.auth.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the security settings of the Raft port and loads the files, so that errors are reported at
 * startup or by --check-config.
 */
final class RaftSecurity {
    private final Arguments arguments;
    private final ConfigErrors configErrors;

    RaftSecurity(Arguments arguments, ConfigErrors configErrors) {
        this.arguments = arguments;
        this.configErrors = configErrors;
    }

    SecurityFiles read() {
        Path secret = path(Option.RAFT_SECRET_FILE);
        SecurityFiles files = new SecurityFiles(secret, tls());
        try {
            files.read();
        } catch (IOException e) {
            configErrors.add("Raft port security", String.valueOf(e.getMessage()));
        }
        return files;
    }

    /** Returns the TLS files, which must be set all together or not at all. */
    private @Nullable TlsFiles tls() {
        Path certificate = path(Option.RAFT_TLS_CERT);
        Path key = path(Option.RAFT_TLS_KEY);
        Path authority = path(Option.RAFT_TLS_CA);
        if (certificate != null && key != null && authority != null) {
            return new TlsFiles(certificate, key, authority);
        }
        if (certificate != null || key != null || authority != null) {
            configErrors.add(
                    Option.RAFT_TLS_CERT.flag(),
                    "requires --raft-tls-cert, --raft-tls-key and --raft-tls-ca together");
        }
        return null;
    }

    private @Nullable Path path(Option option) {
        RawValue raw = arguments.find(option);
        if (raw == null) {
            return null;
        }
        try {
            return SettingsReader.path(raw.value());
        } catch (IllegalArgumentException e) {
            configErrors.add(
                    raw.source(), ConfigErrors.quoted(raw.value()) + ": " + e.getMessage());
            return null;
        }
    }
}
