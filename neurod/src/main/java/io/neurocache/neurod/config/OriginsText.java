package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Site;
import io.neurocache.edge.tls.CertificateSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Describes the content of origins.yaml for {@code --check-config}: what the daemon understood, in
 * the order in which routes apply.
 */
final class OriginsText {
    private OriginsText() {}

    /** Returns one line for each listener, site and route. */
    static List<String> lines(Origins origins) {
        List<String> lines = new ArrayList<>();
        origins.listeners().forEach(listener -> lines.add("listen " + line(listener)));
        Routes routes = origins.routes();
        for (Site site : routes.sites().values()) {
            lines.add("site " + String.join(", ", site.hosts()) + ":");
            site.hosts().stream()
                    .map(host -> "  certificate: " + certificate(origins, host))
                    .distinct()
                    .forEach(lines::add);
            if (site.needsClientCertificate()) {
                lines.add(
                        "  clients: with a certificate by "
                                + origins.clientAuthorities().find(site.hosts().getFirst()));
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

    static String certificate(Origins origins, String host) {
        CertificateSource.Files files = origins.certificates().findNamed(host);
        Acme acme = origins.acme();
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
        List<String> parts = new ArrayList<>();
        parts.add(listener.scheme().name().toLowerCase(Locale.ROOT) + " " + listener.address());
        if (listener.http3()) {
            parts.add("http3");
        }
        if (listener.publicPort() != 0) {
            parts.add("public port " + listener.publicPort());
        }
        if (!listener.proxies().isEmpty()) {
            parts.add("PROXY protocol from " + listener.proxies().size() + " ranges");
        }
        return String.join(", ", parts);
    }
}
