package io.neurocache.edge.model.config;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of {@code origin-tls}, with the contents of its files. Connections are shared only
 * among equal settings, so a reload with a new certificate takes effect at once.
 *
 * @param serverName sent and required; empty to follow the {@code Host}
 * @param authorities the only ones to trust; empty for those of the node
 * @param pinned certificates with the only keys to accept, whatever their names and dates; or empty
 * @param key that of the client certificate; null if there is none
 * @param chain the client certificate and its issuers
 */
public record TlsSettings(
        String serverName,
        List<X509Certificate> authorities,
        List<X509Certificate> pinned,
        @Nullable PrivateKey key,
        List<X509Certificate> chain) {
    public static final TlsSettings DEFAULT =
            new TlsSettings("", List.of(), List.of(), null, List.of());

    /** Describes the settings without the key. */
    @Override
    public String toString() {
        return (serverName.isEmpty() ? "the name in Host" : serverName)
                + subjects("ca", authorities)
                + subjects("pin", pinned)
                + subjects("cert", chain);
    }

    private static String subjects(String key, List<X509Certificate> all) {
        return all.isEmpty() ? "" : ", " + key + " " + all.getFirst().getSubjectX500Principal();
    }
}
