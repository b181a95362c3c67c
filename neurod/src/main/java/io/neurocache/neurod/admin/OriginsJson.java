package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.Edge;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.neurod.advice.CertificateAdvice;
import io.neurocache.neurod.cluster.acme.CertificateManager;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.presets.Preset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts routes and sites into the records that {@code /admin/origins} and {@code /admin/sites}
 * return.
 */
public final class OriginsJson {
    private OriginsJson() {}

    static AdminReply.Routes routes(Routes routes) {
        Map<Rule, List<String>> origins = new HashMap<>();
        routes.all().forEach(listed -> origins.put(listed.rule(), origins(listed.route())));
        List<AdminReply.Route> rows = new ArrayList<>();
        for (Site site : routes.sites().values()) {
            String hosts = String.join(", ", site.hosts());
            site.rules().forEach(rule -> rows.add(route(rule, hosts, origins)));
        }
        routes.list().forEach(rule -> rows.add(route(rule, rule.conditions().host(), origins)));
        return new AdminReply.Routes(rows);
    }

    static AdminReply.Sites sites(Origins origins, Edge edge, CertificateManager orders) {
        return new AdminReply.Sites(
                origins.routes().sites().hosts().stream()
                        .sorted()
                        .map(host -> site(origins, edge, host, orders.failure(host)))
                        .toList(),
                Stream.of(Preset.values())
                        .map(each -> new AdminReply.PresetName(each.label(), each.application()))
                        .toList(),
                origins.acme() != null,
                origins.defaultListeners().stream().map(Listener::url).toList(),
                origins.routes().trustedProxies().stream().map(String::valueOf).toList());
    }

    /** Describes a host for a caller that does not report failed certificate orders. */
    public static AdminReply.Site site(Origins origins, Edge edge, String host) {
        return site(origins, edge, host, "");
    }

    /**
     * Describes a host.
     *
     * @param failure why the last order of its certificate failed, or an empty string
     */
    static AdminReply.Site site(Origins origins, Edge edge, String host, String failure) {
        Site site = Objects.requireNonNull(origins.routes().sites().find(host), host);
        ServerCertificates certificates = edge.certificates();
        List<String> addresses =
                origins.routes().allOf(host).stream()
                        .flatMap(each -> origins(each.route()).stream())
                        .distinct()
                        .toList();
        ServerCertificate named =
                certificates.sites() == null ? null : certificates.sites().find(host);
        ServerCertificate used = named == null ? certificates.own() : named;
        long expires = Origins.isOwn(used) ? 0 : used.expiresAt().toEpochMilli();
        return new AdminReply.Site(
                host,
                home(origins, edge, host),
                addresses,
                origins.describeCertificate(host, used),
                expires,
                application(origins.routes(), host),
                settings(origins, site),
                expires == 0 ? new CertificateAdvice(origins).of(site, host, failure) : null);
    }

    private static AdminReply.SiteSettings settings(Origins origins, Site site) {
        return new AdminReply.SiteSettings(
                site.origins().stream().map(OriginAddress::toString).toList(),
                origins.recognizable().containsAll(site.hosts())
                        ? Preset.AUTO
                        : Preset.of(site.rules()).map(Preset::label).orElse("none"),
                site.servesHttp() ? "serve" : "redirect",
                site.listeners().stream().map(Listener::url).toList());
    }

    /**
     * Describes the application that a host's site runs, or returns null if the site has no preset.
     */
    public static AdminReply.@Nullable Application application(Routes routes, String host) {
        Site site = routes.sites().find(host);
        if (site == null) {
            return null;
        }
        return Preset.of(site.rules())
                .map(preset ->
                        new AdminReply.Application(
                                preset.application(),
                                preset.label(),
                                site.isRecognized(),
                                preset.summary(),
                                preset.advice()))
                .orElse(null);
    }

    private static String home(Origins origins, Edge edge, String host) {
        String name = host.equals(HostMap.ANY) ? "localhost" : host.replace("*", "www");
        Site site = origins.routes().sites().find(host);
        return edge.homePage(name, /* prefersHttp= */ site == null || site.servesHttp());
    }

    private static AdminReply.Route route(
            Rule rule, String hosts, Map<Rule, List<String>> origins) {
        return new AdminReply.Route(
                rule(rule, rule.keys()), hosts, origins.getOrDefault(rule, List.of()));
    }

    static List<String> origins(Route route) {
        return route.origins().stream().map(OriginAddress::toString).toList();
    }

    /** Describes a rule and its values for the given keys, leaving out secrets. */
    static AdminReply.Rule rule(Rule rule, List<RouteKey<?>> keys) {
        Map<String, String> values = new LinkedHashMap<>();
        keys.forEach(key -> values.put(key.name(), rule.show(key)));
        return new AdminReply.Rule(
                rule.pattern().pattern(),
                rule.conditions().toString(),
                rule.source().line(),
                rule.source().preset(),
                values);
    }
}
