package io.neurocache.edge.model.config;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All rules. Requests for the host of a site use the rules of that site, all others the general
 * ones. Without general rules, objects under /cache/ use those of the site {@code "*"}.
 *
 * <p>A reload replaces everything.
 */
public final class Routes {
    /** The maximum number of rules; each request walks a list. */
    public static final int MAX_ROUTES = 1000;

    public static final int MAX_TRUSTED_PROXIES = 64;

    /** No routes: only objects from PUT requests are served. */
    public static final Routes NONE = new Routes(List.of());

    /** The routes are not known yet: only the node's own pages and API are served. */
    public static final Routes PENDING = new Routes(List.of());

    private static final Conditions COPY_OR_MOVE = Conditions.ofMethods(List.of("COPY", "MOVE"));
    private static final Pattern DESTINATION =
            Pattern.compile("(?i)(?:https?://[^/\\\\?#\\t]++)?(/[^\\t]*+)");

    private final HostMap<Site> sites;
    private final List<AddressRange> trustedProxies;
    private final HostMap<RuleList> ofSites;
    private final RuleList general;
    private final List<Listed> all;
    private final boolean sitesHaveListeners;

    /** The normalizers of earlier configurations, by {@link KeyRule#host}. */
    private final Map<String, Set<KeyNormalizer>> former;

    /**
     * A rule and the hosts it is for.
     *
     * @param hosts separated by commas; empty for any
     * @param route of requests that only match this rule and those that cover it
     */
    public record Listed(String hosts, Rule rule, Route route) {}

    public Routes(List<Rule> list) {
        this(new HostMap<>(Map.of()), list, List.of());
    }

    /**
     * Creates all rules.
     *
     * @param list the general rules; at most {@link #MAX_ROUTES} together with those of the sites
     * @param trustedProxies addresses of reverse proxies whose {@code X-Forwarded-*} fields are
     *     believed
     */
    public Routes(HostMap<Site> sites, List<Rule> list, List<AddressRange> trustedProxies) {
        this(sites, list, trustedProxies, false, _ -> 0);
    }

    private Routes(
            HostMap<Site> sites,
            List<Rule> list,
            List<AddressRange> trustedProxies,
            boolean sitesHaveListeners,
            ToIntFunction<String> series) {
        if (sites.values().stream().mapToInt(site -> site.rules().size()).sum() + list.size()
                > MAX_ROUTES) {
            throw new IllegalArgumentException("there may be at most " + MAX_ROUTES + " routes");
        }
        this.sites = sites;
        this.trustedProxies = List.copyOf(trustedProxies);
        this.general = new RuleList(List.copyOf(list), List.of(), series);
        List<Listed> listed = new ArrayList<>();
        this.ofSites = sites.map(site -> new RuleList(site.rules(), site.hosts(), series));
        ofSites.values().forEach(rules -> listed.addAll(rules.listed()));
        listed.addAll(general.listed());
        this.all = List.copyOf(listed);
        this.sitesHaveListeners = sitesHaveListeners;
        this.former = Map.of();
    }

    private Routes(
            Routes routes, boolean sitesHaveListeners, Map<String, Set<KeyNormalizer>> former) {
        this.sites = routes.sites;
        this.trustedProxies = routes.trustedProxies;
        this.ofSites = routes.ofSites;
        this.general = routes.general;
        this.all = routes.all;
        this.sitesHaveListeners = sitesHaveListeners;
        this.former = former;
    }

    /** Returns the same routes for a configuration in which the sites have their own listeners. */
    public Routes withSiteListeners() {
        return new Routes(this, true, former);
    }

    /** Returns whether the sites are configured to have listeners, even if none is bound yet. */
    public boolean sitesHaveListeners() {
        return sitesHaveListeners;
    }

    /** Returns whether objects under /cache/ have the rules and origin of the site {@code "*"}. */
    public boolean objectsUseSite() {
        return !of("").equals(general);
    }

    /** Returns the same routes, whose purges also cover the keys of earlier configurations. */
    public Routes withFormer(List<KeyRule> rules) {
        Map<String, Set<KeyNormalizer>> byHost = new HashMap<>();
        for (KeyRule rule : rules) {
            byHost.computeIfAbsent(rule.host(), _ -> new LinkedHashSet<>()).add(rule.normalizer());
        }
        return new Routes(this, sitesHaveListeners, byHost);
    }

    /** Returns all ways in which these routes give a URL another key than itself. */
    public List<KeyRule> keyRules() {
        List<KeyRule> rules = new ArrayList<>(general.keyRules(""));
        ofSites.hosts().forEach(host -> rules.addAll(of(host).keyRules(host)));
        return rules;
    }

    /**
     * Returns the hosts whose rules may have applied to a host; the empty one has the general
     * rules.
     */
    private static Stream<String> fallbacks(String authority) {
        String host = HostMap.normalized(authority);
        return Stream.of(
                host, "*" + host.substring(Math.max(0, host.indexOf('.'))), HostMap.ANY, "");
    }

    private Stream<KeyNormalizer> formerNormalizers(String authority) {
        return fallbacks(authority).flatMap(each -> former.getOrDefault(each, Set.of()).stream());
    }

    /** Includes the rules that a site hides, because they apply again if it is removed. */
    private Stream<KeyNormalizer> normalizers(String authority, String target) {
        String host = HostMap.normalized(authority);
        UrlPath path = UrlPath.of(target);
        return Stream.concat(
                fallbacks(host)
                        .map(this::of)
                        .distinct()
                        .flatMap(rules -> rules.normalizers(host, path).stream()),
                formerNormalizers(host));
    }

    public HostMap<Site> sites() {
        return sites;
    }

    /** Returns the general rules. */
    public List<Rule> list() {
        return general.rules;
    }

    /** Returns all rules: those of the sites, then the general ones. */
    public List<Listed> all() {
        return all;
    }

    /**
     * Returns the same routes with the numbers under which their requests are counted.
     *
     * @param series returns the number for a name; called from any thread
     */
    public Routes withSeries(ToIntFunction<String> series) {
        return new Routes(sites, list(), trustedProxies, sitesHaveListeners, series);
    }

    public List<OriginGroup> originGroups() {
        return all.stream()
                .map(Listed::route)
                .filter(route -> !route.origins().isEmpty())
                .map(Route::originGroup)
                .toList();
    }

    public boolean trusts(InetAddress address) {
        return AddressRange.anyContains(trustedProxies, address);
    }

    /** Returns whether there are origins, and none of their routes serves without a lease. */
    public boolean failsWhenPartitioned() {
        return all.stream()
                .map(Listed::route)
                .filter(route -> !route.origins().isEmpty())
                .map(route -> route.get(RouteKey.WHEN_PARTITIONED))
                .collect(Collectors.toSet())
                .equals(Set.of(Route.WhenPartitioned.FAIL));
    }

    public Set<TlsSettings> tlsSettings() {
        return all().stream()
                .map(Listed::route)
                .flatMap(route ->
                        Stream.concat(
                                route.origins().stream()
                                        .filter(OriginAddress::tls)
                                        .map(_ -> route.get(RouteKey.ORIGIN_TLS)),
                                route.access().services().stream()
                                        .filter(service -> service.address().tls())
                                        .map(ForwardAuth::tls)))
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a general route is only for this host. Such a host keeps its own /admin,
     * /health and so on.
     *
     * @param host the value of the Host header, with or without a port
     */
    public boolean names(String host) {
        String name = HostMap.normalized(host);
        return !name.isEmpty()
                && list().stream().anyMatch(rule -> rule.conditions().host().equals(name));
    }

    /** Returns whether a site or a general rule takes requests for a host. */
    boolean serves(String host) {
        String name = HostMap.normalized(host);
        return sites.find(host) != null
                || list().stream().anyMatch(rule -> rule.conditions().allowHost(name));
    }

    /**
     * Returns the route of a request, or null if no rule gives it an origin or a redirect. Takes
     * linear time, and does not allocate for ordinary requests and patterns of up to 64 states.
     *
     * @param host the value of the Host header, with or without a port; empty if it is absent, and
     *     for an object under /cache/
     * @param path of the page, or the key of the object
     */
    public @Nullable Route match(String host, UrlPath path, RequestHead request) {
        return of(host).match(host, path, request);
    }

    /**
     * Returns whether a client that may use a route may also write to the Destination of its
     * request (RFC 4918 §10.3). Its host does not count, because some servers ignore it.
     */
    public boolean permitsDestination(Route route, RequestHead request, InetAddress client) {
        if (!request.fields().contains("Destination")
                || COPY_OR_MOVE.match("", request) == Match.NONE) {
            return true;
        }
        List<String> urls = request.fields().all("Destination");
        Matcher url = DESTINATION.matcher(urls.getFirst());
        // What servers read in different ways meets every restriction, like a dot segment.
        String target = urls.size() == 1 && url.matches() ? url.group(1) : "/../";
        UrlPath to = UrlPath.of(target);
        UrlPath from = UrlPath.of(request.target());
        String host = HostMap.normalized(request.authority());
        // Both may be folders, whose content goes with them.
        Stream<Route> below =
                all.stream()
                        .filter(each ->
                                Stream.of(from, to)
                                        .anyMatch(path -> each.rule.isBelow(host, path, request)))
                        .filter(each -> of(host).rules.contains(each.rule))
                        .map(Listed::route);
        Route written = match(host, to, request);
        return written != null
                && Stream.concat(Stream.of(written), below)
                        .allMatch(each ->
                                each.refusal() == null
                                        && each.access().followFrom(route.access(), client));
    }

    /** Returns whether purge-from has an address on every route with an origin. */
    public boolean mayPurgeAll(InetAddress client) {
        return all.stream()
                .filter(each -> each.rule.has(RouteKey.ORIGIN))
                .allMatch(each ->
                        AddressRange.anyContains(each.route.get(RouteKey.PURGE_FROM), client));
    }

    /** Returns whether a key or page may have an origin, whatever the request for it is. */
    public boolean mayHaveOrigin(String key) {
        String path = UrlPath.of(key).literal();
        return CacheKey.isPage(key)
                || of("").rules.stream()
                        .anyMatch(rule ->
                                rule.has(RouteKey.ORIGIN)
                                        && rule.conditions().allowHost("")
                                        && rule.pattern().matches(path));
    }

    public long longestStaleNanos() {
        var keys = List.of(RouteKey.STALE_WHEN_PARTITIONED, RouteKey.WHEN_PARTITIONED);
        Predicate<Rule> decides =
                rule -> keys.stream().anyMatch(key -> rule.has(key) || rule.lifts(key));
        return all.stream()
                .filter(each -> each.rule.has(RouteKey.ORIGIN) || decides.test(each.rule))
                .mapToLong(each -> each.route.staleWhenPartitionedNanos())
                .max()
                .orElse(0);
    }

    private RuleList of(String host) {
        RuleList ofSite = ofSites.find(host);
        if (ofSite != null) {
            return ofSite;
        }
        // Only objects have no host, and so do not find this site.
        Site any = list().isEmpty() ? sites.find(HostMap.ANY) : null;
        return any != null && any.servesObjects() ? of(HostMap.ANY) : general;
    }

    /**
     * Returns the keys under which responses for a URL or another name may be stored, without their
     * scheme. A purge of the name must cover all of them.
     */
    public List<String> keysOf(String name) {
        return Stream.of(name, SignedUrls.unsigned(name))
                .distinct()
                .flatMap(each -> keysOfExactly(each).stream())
                .distinct()
                .toList();
    }

    private List<String> keysOfExactly(String name) {
        String plain = CacheKey.withoutScheme(name);
        if (!CacheKey.isPage(plain)) {
            return List.of(plain);
        }
        String host = CacheKey.authority(plain);
        String target = CacheKey.target(plain);
        Set<String> keys = new LinkedHashSet<>(List.of(plain));
        normalizers(host, target)
                .map(each -> CacheKey.ofPage("https", each.host(host), each.target(target)))
                .forEach(key -> keys.add(CacheKey.withoutScheme(key)));
        return List.copyOf(keys);
    }

    /**
     * Returns the prefixes under which responses for a prefix of URLs may be stored, without their
     * scheme, by these routes and by earlier ones. A purge must cover all. Where keys have another
     * query than URLs, the prefix ends with its path.
     */
    public List<String> prefixesOf(String prefix) {
        if (!CacheKey.isPage(prefix)) {
            return List.of(prefix);
        }
        String host = CacheKey.authority(prefix);
        List<String> hosts = new ArrayList<>();
        fallbacks(host)
                .map(sites::find)
                .forEach(site -> hosts.add(site == null ? "" : site.sharedHost()));
        hosts.add(host);
        formerNormalizers(host).forEach(each -> hosts.add(each.host()));
        String target = CacheKey.target(prefix);
        int query = target.indexOf('?');
        boolean isWidened =
                query >= 0 && normalizers(host, target).anyMatch(KeyNormalizer::changesQuery);
        String start = isWidened ? target.substring(0, query) : target;
        return hosts.stream()
                .filter(each -> !each.isEmpty())
                .map(each -> CacheKey.withoutScheme("//" + each + start))
                .distinct()
                .toList();
    }
}
