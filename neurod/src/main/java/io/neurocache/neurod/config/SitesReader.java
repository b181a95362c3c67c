package io.neurocache.neurod.config;

import static java.util.stream.Collectors.toMap;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Flaw;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.CertificateSource;
import io.neurocache.edge.model.tls.PemFiles;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.neurod.config.NamedFile.Purpose;
import io.neurocache.neurod.presets.Preset;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code sites} key of origins.yaml, which is either a list of sites or a mapping from
 * hosts to their origins or settings.
 */
final class SitesReader {
    private static final String WILDCARD = "*.";

    /// `hosts` is a site's host name, or a list of names. The wildcard in `"*.example.com"` matches
    /// one DNS label, and exact names take precedence.
    ///
    /// The *default site*, named `"*"`, serves every other host on its listeners, and caches each
    /// host separately. Its origin must not trust the `Host` header, and it never obtains
    /// certificates through ACME. Clients that ask for an unknown name or none get its `cert`. The
    /// site treats an HTTP/1.0 request without a host as one for `localhost`. If it has an origin
    /// and no `client-ca`, its rules also apply under `/cache/`, where a client without a token can
    /// read only uploads.
    private static final String HOSTS = "hosts";

    /// `preset` selects [ready-made rules](presets.md) for an application. By default, it is
    /// `auto`, so the node recognizes the application if it can. It never chooses `generic` by
    /// itself.
    private static final String PRESET = "preset";

    /// `http` decides what a site does with plain HTTP requests. By default, it redirects them to
    /// HTTPS, even if the node has no HTTPS listener.
    private static final String HTTP = "http";

    /// `cert` is a [PEM file](access.md#certificate-files) with a site's certificate chain. Without
    /// it or `acme`, the site gets a [development certificate](access.md#development-certificates),
    /// which browsers do not trust.
    private static final String CERT = "cert";

    /// `key` is a PEM file with the private key, if that is not in the `cert` file.
    private static final String KEY = "key";

    /// `client-ca` is a PEM file with the CAs from which all of a site's clients must [present a
    /// certificate](access.md#client-certificates).
    private static final String CLIENT_CA = "client-ca";

    static final List<String> SITE_KEYS =
            RuleReader.keys(
                    HOSTS,
                    "share-hosts",
                    PRESET,
                    "listen",
                    HTTP,
                    CERT,
                    KEY,
                    CLIENT_CA,
                    "observe",
                    "routes");

    /**
     * The keys that a site accepts in the mapping form, where its single host is already given as
     * the entry's key.
     */
    private static final List<String> HOST_KEYS = SITE_KEYS.subList(2, SITE_KEYS.size());

    /** Whether a site redirects plain HTTP requests to HTTPS or serves them. */
    private enum Http {
        REDIRECT,
        SERVE
    }

    final RuleReader reader = new RuleReader();
    final Map<String, Site> sites = new LinkedHashMap<>();
    final Map<String, CertificateSource.Files> certificates = new LinkedHashMap<>();
    final Map<String, Path> clientAuthorities = new LinkedHashMap<>();
    final Set<String> recognizable = new HashSet<>();
    private final Map<String, Integer> firstLines = new HashMap<>();

    /** The certificates that have been checked. Many sites may share one. */
    private final Map<CertificateSource.Files, ServerCertificate> checked = new HashMap<>();

    final SiteDefaults defaults;
    private final List<Listener> defaultListeners;

    SitesReader(YamlMapping file, List<Listener> defaultListeners) {
        this.defaultListeners = defaultListeners;
        defaults = new SiteDefaults(file, reader);
    }

    void read(YamlMapping file) {
        YamlMapping byHost = file.isMapping("sites") ? file.mapping("sites", List.of()) : null;
        if (byHost != null) {
            byHost.names().forEach(key -> readEntry(byHost, key));
            return;
        }
        file.forEach(
                "sites",
                "a list of sites, or hosts with their origins",
                "a site",
                SITE_KEYS,
                site -> {
                    site.require(HOSTS);
                    // A site cannot refuse the requests for an unknown host, and a wildcard might
                    // serve them without its rules. A host's error therefore affects the whole
                    // file.
                    List<String> hosts = site.strings(HOSTS, SitesReader::host);
                    site.errors.startSite();
                    add(site, HOSTS, readSite(site, hosts, site.line(HOSTS)));
                });
    }

    private void readEntry(YamlMapping byHost, String key) {
        List<String> hosts;
        try {
            hosts = List.of(host(key));
        } catch (IllegalArgumentException e) {
            List<String> several = ListForm.items(key, SitesReader::host, Flaw.Finder.NONE);
            String reason =
                    several.isEmpty()
                            ? e.getMessage()
                            : "this is read as one host; make \"sites\" a list, and under a site's"
                                    + " \"hosts\", "
                                    + ListForm.advice(several);
            byHost.addAtKey(key, "host " + ConfigErrors.quoted(key) + ": " + reason);
            return;
        }
        byHost.errors.startSite();
        YamlMapping settings = byHost.isMapping(key) ? byHost.mapping(key, HOST_KEYS) : null;
        if (settings != null) {
            add(byHost, key, readSite(settings, hosts, byHost.line(key)));
            return;
        }
        byHost.errors.files.startSite(describe(hosts));
        YamlMapping none = byHost.emptyAt(key);
        List<OriginAddress> origins = byHost.origins(key);
        Rule rule = defaults.base(byHost.line(key));
        if (!origins.isEmpty()) {
            rule = Buckets.OF_PROCESS.withAccess(rule.with(RouteKey.ORIGIN, origins), byHost, key);
        }
        add(byHost, key, site(none, hosts, rule));
    }

    private static String describe(List<String> hosts) {
        return hosts.isEmpty() || hosts.getFirst().equals(HostMap.ANY)
                ? "the default site"
                : "the site " + hosts.getFirst();
    }

    /** Reads a site, or returns null if it is invalid. */
    private @Nullable Site readSite(YamlMapping mapping, List<String> hosts, int line) {
        if (!mapping.has("redirect") && !mapping.has("respond")) {
            mapping.require("origin");
        }
        mapping.errors.files.startSite(describe(hosts));
        Rule own = reader.read(mapping, defaults.base(line));
        return site(mapping, hosts, sharingHosts(mapping, hosts, own));
    }

    /** Completes a site whose own rule has been read, or returns null if it is invalid. */
    private @Nullable Site site(YamlMapping mapping, List<String> hosts, Rule own) {
        boolean servesHttp =
                defaults.sourceOf(HTTP, mapping).string(HTTP, Values.oneOf(Http.class))
                        == Http.SERVE;
        List<Listener> listeners = ListenersReader.ofSite(mapping, defaultListeners);
        CertificateSource.Files files = certificate(mapping, hosts);
        YamlMapping ofPreset = defaults.sourceOf(PRESET, mapping);
        Preset preset =
                ofPreset.string(PRESET, Preset::parse, Optional.<Preset>empty()).orElse(null);
        boolean needsClientCertificate = readClientAuthority(mapping, hosts, servesHttp);
        List<Rule> routes =
                reader.routes(mapping, route -> new Rule.Source(route.line(), "", false));
        if (files != null) {
            hosts.forEach(host -> certificates.put(host, files));
        }
        if (mapping.errors.finishSite()) {
            List<Rule> refusal = List.of(SiteFiles.REFUSAL, defaults.base(own.source().line()));
            return hosts.isEmpty() ? null : new Site(hosts, servesHttp, false, refusal, listeners);
        }
        if (!mapping.isValid()) {
            return null;
        }
        checkHosts(mapping, hosts, routes);
        int ownRoutes = routes.size();
        Rule rule = defaults.inherited(own);
        routes.addAll(
                preset == null
                        ? List.of(rule)
                        : PresetRules.around(preset, rule, ofPreset.line(PRESET)));
        defaults.complete(routes, ownRoutes, mapping);

        if (ofPreset.string(PRESET, Preset.AUTO::equalsIgnoreCase, true)) {
            recognizable.addAll(hosts);
        }
        return new Site(hosts, servesHttp, needsClientCertificate, routes, listeners);
    }

    /** Returns whether a site has a {@code client-ca} with which it can verify its clients. */
    private boolean readClientAuthority(YamlMapping site, List<String> hosts, boolean servesHttp) {
        YamlMapping source = defaults.sourceOf(CLIENT_CA, site);
        if (servesHttp && source.has(CLIENT_CA)) {
            site.addAtKey(
                    CLIENT_CA,
                    "client-ca requires HTTPS for client certificates; remove \"http: serve\"");
        }
        Path file = source.string(CLIENT_CA, source::path);
        if (file == null) {
            return false;
        }
        hosts.forEach(host -> clientAuthorities.put(host, file));
        return source.file(CLIENT_CA, Purpose.CLIENT_AUTHORITIES, PemFiles::readAuthorities)
                != null;
    }

    /** Finds the routes that require a host whose requests never reach their site. */
    private static void checkHosts(YamlMapping site, List<String> hosts, List<Rule> routes) {
        var served =
                new HostMap<>(hosts.stream().distinct().collect(toMap(host -> host, host -> host)));
        for (Rule route : routes) {
            String host = route.conditions().host();
            if (!host.isEmpty() && served.find(host) == null) {
                String rule = "host " + ConfigErrors.quoted(host);
                site.errors.add(
                        new RuleFlaw(
                                site.file + ":" + route.source().line(),
                                rule + ": the route's site does not serve this host",
                                rule,
                                Flaw.Type.IMPOSSIBLE));
            }
        }
    }

    /**
     * Applies the {@code share-hosts} setting to a site's rule. If the setting is on, all hosts
     * share the cached responses of the first host.
     */
    private static Rule sharingHosts(YamlMapping site, List<String> hosts, Rule rule) {
        if (!site.string("share-hosts", Units::parseOnOrOff, false) || hosts.isEmpty()) {
            return rule;
        }
        String host = hosts.getFirst();
        if (host.startsWith(HostMap.ANY)) {
            site.addAtValue(
                    "share-hosts",
                    "with share-hosts, the first host must not be a wildcard, because it is used in"
                            + " requests to the origin");
        }
        return rule.with(RouteKey.SHARE_HOSTS, host);
    }

    /**
     * Returns a site's certificate and key files, which may be the same file, or null if they are
     * not configured. When certificates are being validated, this method also checks that the
     * certificate covers all of the site's hosts.
     */
    private CertificateSource.@Nullable Files certificate(YamlMapping site, List<String> hosts) {
        YamlMapping source = site.has(KEY) ? site : defaults.sourceOf(CERT, site);
        List<Path> pair = source.certificateFiles();
        if (pair.isEmpty()) {
            return null;
        }
        var files = new CertificateSource.Files(pair.getFirst(), pair.getLast());
        SiteFiles named = site.errors.files;
        String position = source.position(CERT);
        boolean isPermitted = true;
        for (String host : hosts) {
            var file = new NamedFile(Purpose.CERTIFICATE, pair, host);
            named.name(file, position);
            try {
                source.checkLinks(file);
                String fault = site.errors.isForUse() ? "" : fault(files, host);
                if (!fault.isEmpty()) {
                    named.failToLoad(file, position, fault);
                }
            } catch (IOException e) {
                named.fail(file, CERT, position, StartException.reason(e));
                isPermitted = false;
            }
        }
        return isPermitted ? files : null;
    }

    /** Returns why a host cannot use a certificate, or an empty string if it can. */
    private String fault(CertificateSource.Files files, String host) {
        try {
            ServerCertificate certificate = checked.get(files);
            if (certificate == null) {
                certificate = PemFiles.read(files.certificate(), files.key());
                checked.put(files, certificate);
            }
            return CertificateLoader.mismatch(files, certificate, host);
        } catch (IOException e) {
            return StartException.reason(e);
        }
    }

    private void add(YamlMapping mapping, String key, @Nullable Site site) {
        if (site == null) {
            return;
        }
        for (String host : site.hosts()) {
            if (mapping.requireUnique(key, "host " + host, firstLines)) {
                sites.put(host, site);
            }
        }
    }

    static String host(String text) {
        Check.argument(!text.contains("/"), "must be a host name without a scheme or path");
        if (text.equals(HostMap.ANY)) {
            return text;
        }
        boolean isWildcard = text.startsWith(WILDCARD);
        String bare = OriginsFile.host(isWildcard ? text.substring(WILDCARD.length()) : text);
        return isWildcard ? WILDCARD + bare : bare;
    }
}
