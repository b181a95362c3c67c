package io.neurocache.edge.config;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.rules.CacheKey;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All routes. Requests for the host of a site use the routes of that site, all others the general
 * ones. In both lists the first match wins.
 *
 * <p>Immutable; safe from any thread. A reload replaces everything.
 *
 * @param sites the sites by host
 * @param list the general routes; at most {@link #MAX_ROUTES} together with those of the sites
 * @param trustedProxies addresses of reverse proxies whose {@code X-Forwarded-*} fields are
 *     believed; at most {@link #MAX_TRUSTED_PROXIES}
 */
public record Routes(HostMap<Site> sites, List<Route> list, List<AddressRange> trustedProxies) {
    /** The maximum number of routes; each request walks a list. */
    public static final int MAX_ROUTES = 1000;

    /** The maximum number of addresses and ranges of trusted proxies. */
    public static final int MAX_TRUSTED_PROXIES = 64;

    /** No routes: only objects from PUT requests are served. */
    public static final Routes NONE = new Routes(List.of());

    public Routes {
        list = List.copyOf(list);
        int ofSites = sites.values().stream().mapToInt(site -> site.routes().size()).sum();
        if (ofSites + list.size() > MAX_ROUTES) {
            throw new IllegalArgumentException("there may be at most " + MAX_ROUTES + " routes");
        }
        trustedProxies = List.copyOf(trustedProxies);
        if (trustedProxies.size() > MAX_TRUSTED_PROXIES) {
            throw new IllegalArgumentException(
                    "trusted-proxies may have at most " + MAX_TRUSTED_PROXIES + " entries");
        }
    }

    /** Creates general routes without trusted proxies. */
    public Routes(List<Route> list) {
        this(list, List.of());
    }

    /** Creates general routes. */
    public Routes(List<Route> list, List<AddressRange> trustedProxies) {
        this(new HostMap<>(Map.of()), list, trustedProxies);
    }

    /**
     * A route and the hosts it is for.
     *
     * @param hosts separated by commas; empty for any
     */
    public record Listed(String hosts, Route route) {
        /**
         * Returns the name of the route in metrics. If it has none, that is its pattern, after the
         * first host if it is not for any.
         */
        public String name() {
            if (!route.metricLabel().name().isEmpty()) {
                return route.metricLabel().name();
            }
            String pattern = route.pattern().pattern();
            int end = hosts.indexOf(',');
            String first = end < 0 ? hosts : hosts.substring(0, end);
            return first.isEmpty() ? pattern : first + "/" + pattern;
        }
    }

    /** Returns all routes: those of the sites, then the general ones. */
    public List<Listed> all() {
        List<Listed> all = new ArrayList<>();
        for (Site site : sites.values()) {
            listed(site).forEach(all::add);
        }
        list.forEach(route -> all.add(new Listed(route.host(), route)));
        return all;
    }

    /**
     * Returns the same routes with the numbers under which their requests are counted.
     *
     * @param series returns the number for a name
     */
    public Routes withSeries(ToIntFunction<String> series) {
        Function<Listed, Route> numbered =
                listed -> {
                    String name = listed.name();
                    return listed.route().with(new MetricLabel(name, series.applyAsInt(name)));
                };
        HostMap<Site> numberedSites =
                sites.map(site ->
                        new Site(
                                site.hosts(),
                                site.servesHttp(),
                                site.needsClientCertificate(),
                                listed(site).map(numbered).toList()));
        return new Routes(
                numberedSites,
                list.stream().map(route -> new Listed(route.host(), route)).map(numbered).toList(),
                trustedProxies);
    }

    private static Stream<Listed> listed(Site site) {
        String hosts = String.join(", ", site.hosts());
        return site.routes().stream().map(route -> new Listed(hosts, route));
    }

    /** Returns whether an address belongs to a trusted proxy. */
    public boolean trusts(InetAddress address) {
        for (int index = 0; index < trustedProxies.size(); index++) {
            if (trustedProxies.get(index).contains(address)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any origin uses TLS. */
    public boolean usesTls() {
        return all().stream()
                .flatMap(listed -> listed.route().origins().stream())
                .anyMatch(OriginAddress::tls);
    }

    /**
     * Returns whether a general route is only for this host. Such a host keeps its own /admin,
     * /health and so on.
     *
     * @param host the value of the Host header, with or without a port
     */
    public boolean names(String host) {
        for (int index = 0; index < list.size(); index++) {
            Route route = list.get(index);
            if (!route.host().isEmpty() && route.matchesHost(host)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the first route that matches a request, or null. Does not allocate for patterns of up
     * to 64 states.
     *
     * @param host the value of the Host header, with or without a port; empty if there is none
     * @param path the path or key, as returned by {@link Route#pathOf}
     */
    public @Nullable Route match(String host, CharSequence path, RequestHead request) {
        List<Route> candidates = of(host);
        for (int index = 0; index < candidates.size(); index++) {
            Route route = candidates.get(index);
            if (route.matches(host, path, request)) {
                return route;
            }
        }
        return null;
    }

    private List<Route> of(String host) {
        Site site = sites.find(host);
        return site == null ? list : site.routes();
    }

    /**
     * Returns the keys under which responses for a URL or another name may be stored, without their
     * scheme. A purge of the name must cover all of them.
     */
    public List<String> keysOf(String name) {
        String plain = CacheKey.withoutScheme(name);
        boolean isPage = CacheKey.isPage(plain);
        String host = isPage ? CacheKey.authority(plain) : "";
        String target = isPage ? CacheKey.target(plain) : plain;
        String path = Route.pathOf(target);
        Set<String> keys = new LinkedHashSet<>(List.of(plain));
        for (Route route : of(host)) {
            if (isPage && route.mayMatch(host, path)) {
                String key = CacheKey.unconditional(route.pageKey("https", host, target));
                keys.add(CacheKey.withoutScheme(key));
            }
        }
        return List.copyOf(keys);
    }

    /**
     * Returns the prefix that covers the stored responses of a prefix of URLs. It differs if the
     * hosts of a site share their pages.
     */
    public String prefixOf(String prefix) {
        Site site = CacheKey.isPage(prefix) ? sites.find(CacheKey.authority(prefix)) : null;
        String shared =
                site == null ? "" : site.routes().getLast().options().keyNormalizer().host();
        return shared.isEmpty()
                ? prefix
                : CacheKey.ofPage("https", shared, CacheKey.target(prefix));
    }
}
