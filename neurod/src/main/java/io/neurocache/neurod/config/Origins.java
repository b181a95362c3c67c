package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.CertificateSource;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.neurod.presets.Preset;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of origins.yaml: the sites, the listeners that serve them, and the origin servers
 * behind them.
 *
 * @param listeners the listeners of all sites
 * @param defaultListeners the listeners that a site gets if it has none of its own
 * @param certificates the certificate files, for the hosts that specify them
 * @param clientAuthorities the CA files for verifying clients, for the hosts that require client
 *     certificates
 * @param acme the ACME settings for hosts without certificate files, or null if those hosts use
 *     development certificates
 * @param webhook the URL to which incidents are posted, or null if notifications are off
 * @param recognizable the hosts of the sites that leave the choice of a preset to the node
 * @param flaws the rules that cannot match, or that probably match something other than intended
 * @param files the files and folders that the sites name
 * @param file the path of origins.yaml, or an empty string if no file is used
 * @param text the YAML from which this configuration was parsed. It may contain secrets.
 */
public record Origins(
        Routes routes,
        List<Listener> listeners,
        List<Listener> defaultListeners,
        HostMap<CertificateSource.Files> certificates,
        HostMap<Path> clientAuthorities,
        @Nullable Acme acme,
        @Nullable URI webhook,
        Set<String> recognizable,
        List<RuleFlaw> flaws,
        SiteFiles files,
        String file,
        String text) {
    /** A configuration without routes, in which the node serves only objects uploaded with PUT. */
    public static final Origins NONE =
            new Origins(
                    Routes.NONE,
                    List.of(),
                    Listener.DEFAULTS,
                    new HostMap<>(Map.of()),
                    new HostMap<>(Map.of()),
                    null,
                    null,
                    Set.of(),
                    List.of(),
                    SiteFiles.NONE,
                    "",
                    "");

    /** The value of {@link #file} if the sites were given as command-line arguments. */
    public static final String COMMAND_LINE = "command line";

    public Origins {
        listeners = List.copyOf(listeners);
        defaultListeners = List.copyOf(defaultListeners);
        recognizable = Set.copyOf(recognizable);
        flaws = List.copyOf(flaws);
    }

    /** Returns the sites whose application the node should try to recognize. */
    public List<Site> recognizableSites() {
        return routes.sites().values().stream().filter(this::isRecognizable).toList();
    }

    /**
     * Returns whether the node should try to recognize a site's application. Sites with a wildcard
     * such as *.example.com are excluded, because each host may run a different application. So are
     * buckets and directories, which run none.
     */
    private boolean isRecognizable(Site site) {
        return recognizable.containsAll(site.hosts())
                && !site.origins().isEmpty()
                && site.rules().stream()
                        .noneMatch(rule -> rule.source().isSite() && rule.hasFileOrigin())
                && site.hosts().stream().noneMatch(host -> host.startsWith("*."));
    }

    /**
     * Returns this configuration with the rules for the given applications, which replace any rules
     * from earlier recognitions.
     */
    public Origins with(Recognitions known) {
        if (recognizableSites().stream()
                .allMatch(site -> known.find(site).equals(Preset.of(site.rules())))) {
            return this;
        }
        return withRoutes(
                routes.withSites(site -> isRecognizable(site) ? known.applyTo(site) : site));
    }

    Origins withRoutes(Routes changed) {
        return new Origins(
                changed,
                listeners,
                defaultListeners,
                certificates,
                clientAuthorities,
                acme,
                webhook,
                recognizable,
                flaws,
                files,
                file,
                text);
    }

    /**
     * Returns a phrase for operators that says where a host's certificate came from, or that the
     * host is still waiting for its ACME certificate.
     *
     * @param used the certificate that the host currently uses
     */
    public String describeCertificate(String host, ServerCertificate used) {
        boolean isOwn = isOwn(used);
        String source = certificate(host);
        boolean isRenewed = acme != null && acme.hosts().contains(host);
        if (acme != null && isRenewed && isOwn) {
            return "waiting for a certificate "
                    + source
                    + (acme.dns() == null
                            ? ", which checks DNS and port 80 or 443"
                            : ", which checks a TXT record");
        }
        if (!isOwn && !isRenewed && mayUseAcme(host)) {
            return "from ACME, until "
                    + used.expiresAt()
                    + "; it will not be renewed unless you restore the acme setting";
        }
        Site site = routes.sites().find(host);
        if (isOwn
                && site != null
                && site.servesHttp()
                && site.listeners().stream().noneMatch(Listener::isHttps)) {
            return "not needed";
        }
        return source + (isOwn ? ", which browsers do not trust" : ", until " + used.expiresAt());
    }

    /**
     * Returns whether a host would use a certificate that the cluster has obtained through ACME,
     * whether or not ACME is still configured.
     */
    public boolean mayUseAcme(String host) {
        return HostMap.isName(host) && certificates.findNamed(host) == null;
    }

    /**
     * Returns whether a certificate was issued by the cluster's own CA, judging by the issuer's
     * name.
     */
    public static boolean isOwn(ServerCertificate certificate) {
        return certificate.leaf().getIssuerX500Principal().getName().contains("NeuroCache");
    }

    /** Returns one line for each listener, site and route, in the order in which they apply. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        listeners.forEach(listener -> lines.add("listen " + line(listener)));
        for (Site site : routes.sites().values()) {
            lines.add("site " + String.join(", ", site.hosts()) + ":");
            if (!site.listeners().equals(listeners)) {
                site.listeners().forEach(listener -> lines.add("  listen " + line(listener)));
            }
            site.hosts().stream()
                    .map(host -> "  certificate: " + certificate(host))
                    .distinct()
                    .forEach(lines::add);
            if (site.needsClientCertificate()) {
                lines.add(
                        "  client certificate: required, signed by "
                                + clientAuthorities.find(site.hosts().getFirst()));
            }
            if (site.servesHttp()) {
                lines.add("  http: served, not redirected");
            }
            site.rules().forEach(rule -> lines.add("  " + rule.describe(rule.keys())));
        }
        if (routes.areUploadsPrivate()) {
            lines.add("reading objects under /cache/ requires a token");
        }
        if (!routes.list().isEmpty()) {
            lines.add(routes.sites().values().isEmpty() ? "routes:" : "routes for other hosts:");
            routes.list().forEach(rule -> lines.add("  " + rule.describe(rule.keys())));
        }
        return lines;
    }

    /**
     * Returns warnings about rules that probably do not match the intended requests. Each warning
     * starts with the file name and line number.
     */
    public List<String> warnings() {
        Stream<String> ofRules =
                ownRules(routes)
                        .flatMap(rule ->
                                RuleWarnings.of(rule).stream()
                                        .map(text ->
                                                file + ":" + rule.source().line() + ": " + text));
        return RuleWarnings.shortened(
                Stream.concat(flaws.stream().map(RuleFlaw::toString), ofRules).distinct().toList());
    }

    /**
     * Returns those {@link #warnings} that an earlier configuration did not have, without
     * positions. Rules that cannot match are always included.
     */
    public List<String> warningsSince(Origins earlier) {
        Set<String> known = earlier.ruleWarnings().collect(Collectors.toSet());
        Stream<RuleFlaw> shown =
                Stream.concat(
                        flaws.stream().filter(RuleFlaw::isError),
                        RuleFlaw.added(earlier.flaws, flaws).stream());
        return RuleWarnings.shortened(
                Stream.concat(
                                shown.map(RuleFlaw::message),
                                ruleWarnings().filter(each -> !known.contains(each)).sorted())
                        .distinct()
                        .toList());
    }

    private Stream<String> ruleWarnings() {
        return ownRules(routes).flatMap(rule -> RuleWarnings.of(rule).stream());
    }

    /** Describes each rule that cannot match, starting with its position. */
    public List<String> rulesThatCannotMatch() {
        return flaws.stream().filter(RuleFlaw::cannotMatch).map(RuleFlaw::toString).toList();
    }

    /**
     * Checks that this configuration may replace the active one.
     *
     * @throws ConfigException if it adds a rule that cannot match or a file that cannot be used
     */
    public void checkAgainst(Origins active) throws ConfigException {
        var errors = new ConfigErrors();
        flaws.forEach(errors::add);
        errors.rejectFlaws(active.flaws);
        errors.rejectFiles(files, active.files);
        errors.throwIfAny();
    }

    /** Returns one warning for each directory that has files with the rules for another host. */
    public List<String> ignoredRuleFiles() {
        return ownRules(routes)
                .flatMap(rule -> Directories.ignoredRules(rule).stream())
                .distinct()
                .toList();
    }

    private static Stream<Rule> ownRules(Routes routes) {
        return routes.rules().stream().filter(rule -> rule.source().preset().isEmpty());
    }

    private String certificate(String host) {
        CertificateSource.Files pair = certificates.findNamed(host);
        if (pair != null) {
            return pair.certificate().toString();
        }
        if (host.equals(HostMap.ANY)) {
            return "the node's certificate";
        }
        return acme != null && acme.hosts().contains(host)
                ? "from " + acme.directory().getHost()
                : "issued by the development CA";
    }

    private static String line(Listener listener) {
        int proxies = listener.proxies().size();
        return (Units.label(listener.scheme()) + " " + listener.address())
                + (listener.http3() ? ", http3" : "")
                + (listener.publicPort() == 0 ? "" : ", public port " + listener.publicPort())
                + (proxies == 0 ? "" : ", PROXY protocol from " + proxies + " ranges");
    }

    /**
     * Returns the routes to use on a node that serves its sites on the configured {@link
     * #listeners}.
     */
    public Routes routesWithListeners() {
        return listeners.isEmpty() ? routes : routes.withSiteListeners();
    }
}
