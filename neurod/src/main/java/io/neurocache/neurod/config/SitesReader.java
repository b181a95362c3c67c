package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.config.Conditions;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Rule;
import io.neurocache.edge.config.Site;
import io.neurocache.edge.config.Units;
import io.neurocache.edge.tls.CertificateSource;
import io.neurocache.edge.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Reads {@code sites:} in origins.yaml: a list of sites, or in the short form a mapping of hosts to
 * origins.
 */
final class SitesReader {
    private static final String WILDCARD = "*.";

    private static final List<String> SITE_KEYS =
            RuleReader.keys(
                    "hosts", "share-hosts", "preset", "http", "cert", "key", "client-ca", "routes");

    private final Path file;
    private final String name;
    private final ConfigErrors configErrors;
    private final RuleReader reader;
    private final Map<String, Site> sites = new LinkedHashMap<>();
    private final Map<String, CertificateSource.Files> certificates = new LinkedHashMap<>();
    private final Map<String, Path> clientAuthorities = new LinkedHashMap<>();
    private final Map<String, Integer> lineOfHost = new HashMap<>();

    SitesReader(Path file, ConfigErrors configErrors, RuleReader reader) {
        this.file = file;
        this.name = file.toString();
        this.configErrors = configErrors;
        this.reader = reader;
    }

    /** Returns the valid sites by host. */
    HostMap<Site> sites() {
        return new HostMap<>(sites);
    }

    /** Returns the certificate files by host. */
    HostMap<CertificateSource.Files> certificates() {
        return new HostMap<>(certificates);
    }

    /** Returns the files with the authorities of clients, for hosts whose clients need one. */
    HostMap<Path> clientAuthorities() {
        return new HostMap<>(clientAuthorities);
    }

    void read(YamlMapping file) {
        Node node = file.node("sites");
        if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(this::readSite);
        } else if (node instanceof MappingNode) {
            readShortForm(node);
        } else if (node != null) {
            file.addAtValue(
                    "sites", "sites must be a list of sites, not " + YamlMapping.describe(node));
        }
    }

    private void readShortForm(Node node) {
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "sites", List.of());
        if (mapping == null) {
            return;
        }
        for (String key : mapping.names()) {
            List<OriginAddress> origins =
                    mapping.atMost(
                            key, RouteKey.MAX_ORIGINS, mapping.strings(key, OriginAddress::parse));
            try {
                String host = host(key);
                if (!origins.isEmpty()) {
                    Rule rule =
                            defaults(mapping.line(key)).with(RouteKey.ORIGIN, List.copyOf(origins));
                    add(mapping, key, new Site(List.of(host), false, List.of(rule)));
                }
            } catch (IllegalArgumentException e) {
                mapping.addAtKey(key, "host " + ConfigErrors.quoted(key) + ": " + e.getMessage());
            }
        }
    }

    private void readSite(Node node) {
        int before = configErrors.count();
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "a site", SITE_KEYS);
        if (mapping == null) {
            return;
        }
        mapping.require("hosts");
        if (!mapping.has("redirect")) {
            mapping.require("origin");
        }
        List<String> hosts = mapping.strings("hosts", SitesReader::host);
        Boolean servesHttp = mapping.string("http", SitesReader::servesHttp);
        CertificateSource.Files files = certificate(mapping, hosts);
        Preset preset = mapping.string("preset", Preset::parse);
        Path clientAuthority = clientAuthority(mapping, servesHttp != null && servesHttp);
        Rule own =
                sharingHosts(mapping, hosts, reader.read(mapping, defaults(mapping.line("hosts"))));
        List<Rule> routes =
                reader.routes(mapping, route -> new Rule.Source(route.line(), "", false));
        if (configErrors.count() == before) {
            routes.addAll(
                    preset == null
                            ? List.of(own)
                            : preset.around(own, mapping.line("preset"), configErrors));
            reader.checkEffects(routes);
            add(
                    mapping,
                    "hosts",
                    new Site(
                            hosts,
                            servesHttp != null && servesHttp,
                            clientAuthority != null,
                            routes));
            if (clientAuthority != null) {
                hosts.forEach(host -> clientAuthorities.put(host, clientAuthority));
            }
            if (files != null) {
                hosts.forEach(host -> certificates.put(host, files));
            }
        }
    }

    /** Returns the rule of a site that sets no keys. */
    private static Rule defaults(int line) {
        return new Rule(RuleReader.EVERYTHING, Conditions.NONE, new Rule.Source(line, "", true))
                .with(RouteKey.COMPRESS, true);
    }

    /** Returns the rule of a site, with the host whose pages all hosts share if it says so. */
    private static Rule sharingHosts(YamlMapping site, List<String> hosts, Rule rule) {
        Boolean areShared = site.scalar("share-hosts", Units::parseOnOrOff);
        if (areShared == null || !areShared || hosts.isEmpty()) {
            return rule;
        }
        String host = hosts.getFirst();
        if (host.startsWith(WILDCARD)) {
            site.addAtValue(
                    "share-hosts",
                    "share-hosts requests pages from the origin with the first host, which must"
                            + " not be a wildcard");
        }
        return rule.with(RouteKey.SHARE_HOSTS, host);
    }

    /**
     * Reads the certificate of a site and checks that it is for all of its hosts. Paths are
     * relative to this file. The key may be in the same file as the certificate.
     */
    private CertificateSource.@Nullable Files certificate(YamlMapping site, List<String> hosts) {
        Path certificateFile = site.string("cert", this::path);
        Path keyFile = site.string("key", this::path);
        if (certificateFile == null) {
            if (keyFile != null) {
                site.addAtKey("key", "key requires cert");
            }
            return null;
        }
        if (site.has("key") && keyFile == null) {
            return null;
        }
        CertificateSource.Files files =
                new CertificateSource.Files(
                        certificateFile, keyFile == null ? certificateFile : keyFile);
        try {
            List<String> names = PemFiles.read(files.certificate(), files.key()).hosts();
            for (String host : hosts) {
                if (HostMap.isName(host) && !HostMap.covers(names, host)) {
                    site.addAtValue(
                            "cert",
                            certificateFile
                                    + " is for "
                                    + String.join(", ", names)
                                    + ", not for "
                                    + host);
                }
            }
        } catch (IOException e) {
            site.addAtValue("cert", String.valueOf(e.getMessage()));
        }
        return files;
    }

    /** Reads the file with the authorities that sign the certificates of a site's clients. */
    private @Nullable Path clientAuthority(YamlMapping site, boolean servesHttp) {
        Path file = site.string("client-ca", this::path);
        if (file == null) {
            return null;
        }
        if (servesHttp) {
            site.addAtKey(
                    "client-ca",
                    "client-ca needs https, where clients have certificates; remove http");
        }
        try {
            PemFiles.readAuthorities(file);
        } catch (IOException e) {
            site.addAtValue("client-ca", String.valueOf(e.getMessage()));
        }
        return file;
    }

    private Path path(String text) {
        return OriginsFile.path(file, text);
    }

    private void add(YamlMapping mapping, String key, Site site) {
        for (String host : site.hosts()) {
            Integer first = lineOfHost.putIfAbsent(host, mapping.line(key));
            if (first == null) {
                sites.put(host, site);
            } else {
                mapping.addAtValue(key, "duplicate host " + host + ", first used in line " + first);
            }
        }
    }

    private static String host(String text) {
        if (text.contains("://") || text.contains("/")) {
            throw new IllegalArgumentException("must be a host name without scheme and path");
        }
        boolean isWildcard = text.startsWith(WILDCARD);
        String bare = OriginsFile.host(isWildcard ? text.substring(WILDCARD.length()) : text);
        return isWildcard ? WILDCARD + bare : bare;
    }

    private static boolean servesHttp(String text) {
        return switch (text) {
            case "redirect" -> false;
            case "serve" -> true;
            default -> throw new IllegalArgumentException("must be redirect or serve");
        };
    }
}
