package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Site;
import io.neurocache.edge.tls.CertificateSource;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;

/** Reads {@code acme:} in origins.yaml: an e-mail address, or a mapping. */
final class AcmeReader {
    private static final String KEY = "acme";
    private static final List<String> KEYS = List.of("email", "directory", "ca");

    private AcmeReader() {}

    /** Returns null if there is no such key, or an error. */
    static @Nullable Acme read(
            Path file,
            ConfigErrors configErrors,
            YamlMapping root,
            HostMap<Site> sites,
            HostMap<CertificateSource.Files> certificates,
            List<Listener> listeners) {
        Node node = root.node(KEY);
        if (node == null) {
            return null;
        }
        int before = configErrors.count();
        String email;
        URI directory = null;
        Path authorities = null;
        if (node instanceof MappingNode) {
            YamlMapping mapping = YamlMapping.of(file.toString(), configErrors, node, KEY, KEYS);
            if (mapping == null) {
                return null;
            }
            mapping.require("email");
            email = mapping.string("email", AcmeReader::email);
            directory = mapping.string("directory", AcmeReader::directory);
            authorities = mapping.string("ca", text -> existing(file, text));
        } else {
            email = root.string(KEY, AcmeReader::email);
        }
        if (listeners.isEmpty()) {
            root.addAtKey(
                    KEY, "acme needs sites with a listener, on which the authority checks them");
        }
        if (email == null || configErrors.count() != before) {
            return null;
        }
        URI chosen = directory == null ? Acme.LETS_ENCRYPT : directory;
        Set<String> hosts =
                sites.hosts().stream()
                        .filter(host -> certificates.find(host) == null)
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

    private static Path existing(Path file, String text) {
        Path path = OriginsFile.path(file, text);
        if (!Files.isReadable(path)) {
            throw new IllegalArgumentException("no such file, or no permission to read it");
        }
        return path;
    }
}
