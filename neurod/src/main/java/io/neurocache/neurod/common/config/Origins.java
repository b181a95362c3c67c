package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.CertificateSource;
import io.neurocache.edge.model.tls.ServerCertificate;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of origins.yaml: the sites, where they are served, and where their pages come from.
 *
 * @param listeners the public listeners of the sites; a reload cannot change them
 * @param certificates the certificate files of those hosts that have any
 * @param clientAuthorities the files with the authorities of clients, for the hosts whose clients
 *     need a certificate
 * @param acme how other hosts get theirs; null for development certificates
 * @param webhook where incidents are posted; null for nowhere
 * @param file its path; empty if no file is used
 */
public record Origins(
        Routes routes,
        List<Listener> listeners,
        HostMap<CertificateSource.Files> certificates,
        HostMap<Path> clientAuthorities,
        @Nullable Acme acme,
        @Nullable URI webhook,
        String file) {
    /** No routes: only objects from PUT requests are served. */
    public static final Origins NONE =
            new Origins(
                    Routes.NONE,
                    List.of(),
                    new HostMap<>(Map.of()),
                    new HostMap<>(Map.of()),
                    null,
                    null,
                    "");

    public Origins {
        listeners = List.copyOf(listeners);
    }

    /** Says where the certificate that a host uses is from, or that it still waits for one. */
    public String describeCertificate(String host, ServerCertificate used) {
        boolean isOwn = isOwn(used);
        String source = certificate(host);
        if (acme != null && acme.hosts().contains(host) && isOwn) {
            return "waiting for one "
                    + source
                    + (acme.dns() == null
                            ? ", which checks DNS and port 80 or 443"
                            : ", which checks a TXT record");
        }
        return source + (isOwn ? ", which browsers do not trust" : ", until " + used.expiresAt());
    }

    /** Returns whether the cluster has issued a certificate itself. */
    public static boolean isOwn(ServerCertificate certificate) {
        return certificate.leaf().getIssuerX500Principal().getName().contains("NeuroCache");
    }

    /** Returns one line for each listener, site and route, in the order in which they apply. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        listeners.forEach(listener -> lines.add("listen " + line(listener)));
        for (Site site : routes.sites().values()) {
            lines.add("site " + String.join(", ", site.hosts()) + ":");
            site.hosts().stream()
                    .map(host -> "  certificate: " + certificate(host))
                    .distinct()
                    .forEach(lines::add);
            if (site.needsClientCertificate()) {
                lines.add(
                        "  clients: with a certificate by "
                                + clientAuthorities.find(site.hosts().getFirst()));
            }
            if (site.servesHttp()) {
                lines.add("  http: served, not redirected");
            }
            site.rules().forEach(rule -> lines.add("  " + rule.describe(rule.keys())));
        }
        if (!routes.list().isEmpty()) {
            lines.add(routes.sites().values().isEmpty() ? "routes:" : "routes for other hosts:");
            routes.list().forEach(rule -> lines.add("  " + rule.describe(rule.keys())));
        }
        return lines;
    }

    /**
     * Returns a line, with file and line number, for each rule that probably covers other requests
     * than its author meant.
     */
    public List<String> warnings() {
        return routes.all().stream()
                .map(Routes.Listed::rule)
                .filter(rule -> rule.source().preset().isEmpty())
                .flatMap(rule ->
                        RuleWarnings.of(rule).stream()
                                .map(text -> file + ":" + rule.source().line() + ": " + text))
                .distinct()
                .toList();
    }

    private String certificate(String host) {
        CertificateSource.Files files = certificates.findNamed(host);
        if (files != null) {
            return files.certificate().toString();
        }
        if (host.equals(HostMap.ANY)) {
            return "that of the node";
        }
        return acme != null && acme.hosts().contains(host)
                ? "from " + acme.directory().getHost()
                : "by the development CA";
    }

    private static String line(Listener listener) {
        int proxies = listener.proxies().size();
        return (Units.label(listener.scheme()) + " " + listener.address())
                + (listener.http3() ? ", http3" : "")
                + (listener.publicPort() == 0 ? "" : ", public port " + listener.publicPort())
                + (proxies == 0 ? "" : ", PROXY protocol from " + proxies + " ranges");
    }

    /** Returns the routes for a node that binds the {@link #listeners} of the sites. */
    public Routes routesWithListeners() {
        return listeners.isEmpty() ? routes : routes.withSiteListeners();
    }
}
