package io.neurocache.neurod.config;

import io.neurocache.base.x509.Certificates;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.config.TlsSettings;
import io.neurocache.edge.tls.PemFiles;
import io.neurocache.edge.tls.ServerCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads {@code origin-tls} and the files that it names. */
final class OriginTlsReader {
    private static final String KEY = "origin-tls";

    private OriginTlsReader() {}

    /** Returns the settings of a rule, or null. If there are errors, they are incomplete. */
    static @Nullable TlsSettings read(YamlMapping rule, List<OriginAddress> origins) {
        YamlMapping tls = rule.mapping(KEY, List.of("server-name", "ca", "pin", "cert", "key"));
        if (tls == null) {
            return null;
        }
        if (!origins.isEmpty() && origins.stream().noneMatch(OriginAddress::tls)) {
            rule.addAtKey(KEY, KEY + " has no effect without an https:// origin");
        }
        if (tls.has("ca") && tls.has("pin")) {
            tls.addAtKey("ca", "ca has no effect beside pin; remove one");
        }
        ServerCertificate client = client(tls);
        return new TlsSettings(
                Objects.requireNonNullElse(tls.string("server-name", OriginsFile::host), ""),
                certificates(tls, "ca"),
                certificates(tls, "pin"),
                client == null ? null : client.key(),
                client == null ? List.of() : client.chain());
    }

    private static List<X509Certificate> certificates(YamlMapping tls, String key) {
        Path file = tls.string(key, tls::path);
        try {
            return file == null ? List.of() : List.copyOf(Certificates.read(file));
        } catch (IOException e) {
            tls.addAtValue(key, String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private static @Nullable ServerCertificate client(YamlMapping tls) {
        Path file = tls.string("cert", tls::path);
        Path key = tls.string("key", tls::path);
        if (tls.has("key") && !tls.has("cert")) {
            tls.addAtKey("key", "key requires cert");
        }
        try {
            return file == null ? null : PemFiles.read(file, key == null ? file : key);
        } catch (IOException e) {
            tls.addAtValue("cert", String.valueOf(e.getMessage()));
            return null;
        }
    }
}
