package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.tls.CertificateSource;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads {@code acme:} in origins.yaml: an e-mail address, or a mapping. */
final class AcmeReader {
    private static final String KEY = "acme";
    private static final List<String> KEYS = List.of("email", "directory", "ca");

    private AcmeReader() {}

    /** Returns null if there is no such key, or an error. */
    static @Nullable Acme read(YamlMapping root, SitesReader sites, List<Listener> listeners) {
        if (!root.has(KEY)) {
            return null;
        }
        int before = root.errors().count();
        String email;
        URI directory = null;
        Path authorities = null;
        YamlMapping mapping = root.isMapping(KEY) ? root.mapping(KEY, KEYS) : null;
        if (mapping != null) {
            mapping.require("email");
            email = mapping.string("email", AcmeReader::email);
            directory = mapping.string("directory", AcmeReader::directory);
            authorities = mapping.string("ca", text -> existing(root.path(text)));
        } else {
            email = root.string(KEY, AcmeReader::email);
        }
        if (listeners.isEmpty()) {
            root.addAtKey(
                    KEY, "acme needs sites with a listener, on which the authority checks them");
        }
        if (email == null || root.errors().count() != before) {
            return null;
        }
        URI chosen = directory == null ? Acme.LETS_ENCRYPT : directory;
        HostMap<CertificateSource.Files> certificates = sites.certificates();
        Set<String> hosts =
                sites.sites().hosts().stream()
                        .filter(host -> certificates.findNamed(host) == null)
                        .filter(host -> Acme.canIssue(chosen, host))
                        .collect(Collectors.toSet());
        List<Listener.Scheme> schemes =
                listeners.stream().map(Listener::scheme).distinct().sorted().toList();
        return new Acme(email, chosen, authorities, hosts, schemes);
    }

    private static String email(String text) {
        if (!text.matches("[!-~&&[^@,?:]]+@[A-Za-z0-9.-]+")) {
            throw new IllegalArgumentException(
                    "must be your e-mail address; with it you accept the authority's terms");
        }
        return text;
    }

    private static URI directory(String text) {
        URI uri = URI.create(text);
        boolean isWeb = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
        if (!isWeb || uri.getHost() == null) {
            throw new IllegalArgumentException("must be the URL of an ACME directory");
        }
        return uri;
    }

    private static Path existing(Path path) {
        if (!Files.isReadable(path)) {
            throw new IllegalArgumentException("no such file, or no permission to read it");
        }
        return path;
    }
}
