package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's complete routing table. A request for one of a site's hosts uses that site's rules.
 * All other requests use the <i>general rules</i>, which do not belong to any site. If there are no
 * general rules, objects under /cache/ use the rules of the catch-all site {@code "*"}.
 *
 * <p>Instances are thread-safe. Reloading the configuration replaces the whole table.
 */
public final class Routes {
    /** The maximum number of sites in a configuration. */
    public static final int MAX_SITES = 2_000;

    public static final int MAX_TRUSTED_PROXIES = 64;

    /** An empty routing table, with which the node serves only uploaded objects. */
    public static final Routes NONE = new Routes(List.of());

    /**
     * A placeholder that is used until the routes are known. While the placeholder is in effect,
     * the node serves only its own pages and API.
     */
    public static final Routes PENDING = new Routes(List.of());

    private static final Conditions COPY_OR_MOVE = Conditions.ofMethods(List.of("COPY", "MOVE"));
    private static final Pattern DESTINATION =
            Pattern.compile("(?i)(?:https?://[^/\\\\?#\\t]++)?(/[^\\t]*+)");

    private final HostMap<Site> sites;
    private final List<AddressRange> trustedProxies;
    private final HostMap<RuleList> ofSites;
    private final RuleList general;

    /** The rules for objects under /cache/, which have no host. */
    private final RuleList ofObjects;

    private final int siteCount;
    private final Set<OriginAddress> origins;
    private final boolean sitesHaveListeners;
    private final boolean areUploadsPrivate;

    /** The key normalizers from earlier configurations, grouped by {@link KeyRule#host}. */
    private final Map<String, Set<KeyNormalizer>> former;

    /** The result of {@link #all}, which merely checking a file does not need. */
    private volatile @Nullable List<Listed> all;

    /**
     * A rule together with the hosts that it applies to.
     *
     * @param hosts a comma-separated list of hosts, or an empty string for any host
     * @param route the route for a request that matches only this rule and the broader rules that
     *     include it
     */
    public record Listed(String hosts, Rule rule, Route route) {}

    /** Creates a routing table that has only general rules, with no sites or trusted proxies. */
    public Routes(List<Rule> list) {
        this(new HostMap<>(Map.of()), list, List.of());
    }

    /**
     * Creates a routing table.
     *
     * @param list the general rules
     * @param trustedProxies the addresses of the reverse proxies whose {@code X-Forwarded-*}
     *     headers are trusted
     */
    public Routes(HostMap<Site> sites, List<Rule> list, List<AddressRange> trustedProxies) {
        this(
                sites,
                sites.map(Routes::rulesOf),
                new RuleList(List.copyOf(list), List.of(), LocalState.NONE),
                trustedProxies,
                false,
                false);
    }

    private static RuleList rulesOf(Site site) {
        return new RuleList(site.rules(), site.hosts(), LocalState.NONE);
    }

    private Routes(
            HostMap<Site> sites,
            HostMap<RuleList> ofSites,
            RuleList general,
            List<AddressRange> trustedProxies,
            boolean sitesHaveListeners,
            boolean areUploadsPrivate) {
        this.sites = sites;
        this.trustedProxies = List.copyOf(trustedProxies);
        this.general = general;
        this.ofSites = ofSites;
        Site any = general.rules.isEmpty() ? sites.find(HostMap.ANY) : null;
        this.ofObjects =
                any != null && any.servesObjects()
                        ? Objects.requireNonNull(ofSites.find(HostMap.ANY))
                        : general;
        this.siteCount = ofSites.values().size();
        Set<OriginAddress> named = new LinkedHashSet<>();
        rules().forEach(rule -> named.addAll(rule.get(RouteKey.ORIGIN, List.of())));
        this.origins = Collections.unmodifiableSet(named);
        this.sitesHaveListeners = sitesHaveListeners;
        this.areUploadsPrivate = areUploadsPrivate;
        this.former = Map.of();
    }

    private Routes(
            Routes routes,
            boolean sitesHaveListeners,
            boolean areUploadsPrivate,
            Map<String, Set<KeyNormalizer>> former) {
        this.sites = routes.sites;
        this.trustedProxies = routes.trustedProxies;
        this.ofSites = routes.ofSites;
        this.general = routes.general;
        this.ofObjects = routes.ofObjects;
        this.siteCount = routes.siteCount;
        this.origins = routes.origins;
        this.sitesHaveListeners = sitesHaveListeners;
        this.areUploadsPrivate = areUploadsPrivate;
        this.former = former;
    }

    /**
     * Returns a copy of this table for a configuration in which the sites have dedicated listeners.
     */
    public Routes withSiteListeners() {
        return new Routes(this, true, areUploadsPrivate, former);
    }

    /** Returns a copy of this table in which reading an object under /cache/ requires a token. */
    public Routes withPrivateUploads() {
        return new Routes(this, sitesHaveListeners, true, former);
    }

    /** Returns whether reading an object under /cache/ requires a token. */
    public boolean areUploadsPrivate() {
        return areUploadsPrivate;
    }

    /**
     * Returns whether the sites are configured with dedicated listeners, even if those listeners
     * are not bound yet.
     */
    public boolean sitesHaveListeners() {
        return sitesHaveListeners;
    }

    /**
     * Returns whether objects under /cache/ use the rules and origin of the catch-all site {@code
     * "*"}.
     */
    public boolean objectsUseSite() {
        return !ofObjects.equals(general);
    }

    /**
     * Returns a copy of this table that also includes the key rules of earlier configurations, so
     * that purges match the keys created under those configurations.
     */
    public Routes withFormer(List<KeyRule> rules) {
        Map<String, Set<KeyNormalizer>> byHost = new HashMap<>();
        for (KeyRule rule : rules) {
            byHost.computeIfAbsent(rule.host(), _ -> new LinkedHashSet<>()).add(rule.normalizer());
        }
        return new Routes(this, sitesHaveListeners, areUploadsPrivate, byHost);
    }

    /** Returns every way in which these routes may normalize a URL to form its cache key. */
    public List<KeyRule> keyRules() {
        List<KeyRule> rules = new ArrayList<>(general.keyRules());
        ofSites.map(RuleList::keyRules)
                .byHost()
                .forEach((host, ofSite) -> {
                    for (KeyRule rule : ofSite) {
                        rules.add(new KeyRule(host, rule.version(), rule.normalizer()));
                    }
                });
        return rules;
    }

    /**
     * Returns the host patterns whose rules could apply to a host, from most to least specific. The
     * final empty string stands for the general rules.
     */
    private static Stream<String> fallbacks(String authority) {
        String host = HostMap.normalized(authority);
        return Stream.of(
                host, "*" + host.substring(Math.max(0, host.indexOf('.'))), HostMap.ANY, "");
    }

    private Stream<KeyNormalizer> formerNormalizers(String authority) {
        return fallbacks(authority).flatMap(each -> former.getOrDefault(each, Set.of()).stream());
    }

    /**
     * Returns every normalizer that may have been used for a URL. This includes rules that are
     * currently shadowed by a site, because they would apply again if that site were removed.
     */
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

    /**
     * Returns a number that changes with the rules of a host's site. It is meant for reports, and
     * can be compared only within this process.
     */
    public int revision(String host) {
        RuleList rules = ofSites.find(host);
        return (rules == null ? general : rules).index.revision;
    }

    /** Returns whether exactly one site is configured, so that commands need not name it. */
    public boolean hasOneSite() {
        return siteCount == 1;
    }

    /** Returns the general rules. */
    public List<Rule> list() {
        return general.rules;
    }

    /** Returns the rules of all sites, followed by the general rules. */
    public List<Rule> rules() {
        return lists().flatMap(each -> each.rules.stream()).toList();
    }

    /**
     * Returns the {@link #rules} with their routes. A site's rules that only redirect are left out,
     * because there can be thousands, and all their other settings come from broader rules.
     */
    public List<Listed> all() {
        List<Listed> known = all;
        if (known == null) {
            known = lists().flatMap(each -> each.listed().stream()).toList();
            all = known;
        }
        return known;
    }

    /** Returns the part of {@link #all} that applies to a host. */
    public List<Listed> allOf(String host) {
        return of(host).listed();
    }

    private Stream<RuleList> lists() {
        return Stream.concat(ofSites.values().stream(), Stream.of(general));
    }

    /** Returns a copy of this table for use by the node that has the given state. */
    public Routes withLocalState(LocalState local) {
        var copy =
                new Routes(
                        sites,
                        ofSites.map(rules -> rules.withLocalState(local)),
                        general.withLocalState(local),
                        trustedProxies,
                        sitesHaveListeners,
                        areUploadsPrivate);
        // Create the routes now, so that they get their traffic counters in the order of the file,
        // and no event loop has to create them.
        copy.all();
        return copy;
    }

    /**
     * Returns a copy of this table in which each site has been replaced by the function's result.
     */
    public Routes withSites(UnaryOperator<Site> change) {
        HostMap<Site> changed = sites.map(change::apply);
        return new Routes(
                changed,
                changed.map(Routes::rulesOf),
                general.withLocalState(LocalState.NONE),
                trustedProxies,
                sitesHaveListeners,
                areUploadsPrivate);
    }

    /** Returns a copy of this table in which each site's rules and the general ones are changed. */
    public Routes withRules(UnaryOperator<List<Rule>> change) {
        HostMap<Site> changed = sites.map(site -> site.withRules(change.apply(site.rules())));
        var copy = new Routes(changed, change.apply(list()), trustedProxies);
        return new Routes(copy, sitesHaveListeners, areUploadsPrivate, former);
    }

    /** Returns the hosts, including wildcards, of the sites that have {@code observe: on}. */
    public Set<String> observedHosts() {
        return sites.values().stream()
                .filter(Site::isObserved)
                .flatMap(site -> site.hosts().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the origins that the rules name, in their order. */
    public Set<OriginAddress> origins() {
        return origins;
    }

    public List<OriginGroup> originGroups() {
        return all().stream()
                .map(Listed::route)
                .filter(route -> !route.origins().isEmpty())
                .map(Route::originGroup)
                .toList();
    }

    public boolean hasTrustedProxies() {
        return !trustedProxies.isEmpty();
    }

    public List<AddressRange> trustedProxies() {
        return trustedProxies;
    }

    /** Returns whether an address belongs to a trusted proxy. */
    public boolean trusts(InetAddress address) {
        return Addresses.anyContains(trustedProxies, address);
    }

    /**
     * Returns whether at least one route has an origin and every such route is set to {@code
     * when-partitioned: fail}.
     */
    public boolean failsWhenPartitioned() {
        return all().stream()
                .map(Listed::route)
                .filter(route -> !route.origins().isEmpty())
                .map(route -> route.get(RouteKey.WHEN_PARTITIONED))
                .collect(Collectors.toSet())
                .equals(Set.of(Route.WhenPartitioned.FAIL));
    }

    public Set<TlsSettings> tlsSettings() {
        Set<TlsSettings> used = new HashSet<>();
        for (Listed listed : all()) {
            Route route = listed.route();
            if (route.origins().stream().anyMatch(OriginAddress::tls)) {
                used.add(route.get(RouteKey.ORIGIN_TLS));
            }
            if (route.get(RouteKey.FOLLOW_REDIRECTS).stream()
                    .anyMatch(host -> host.address().tls())) {
                used.add(TlsSettings.DEFAULT);
            }
            route.access().services().stream()
                    .filter(service -> service.address().tls())
                    .map(ForwardAuth::tls)
                    .forEach(used::add);
        }
        return used;
    }

    /**
     * Returns whether a general rule is restricted to exactly this host. For such a host, paths
     * such as /admin and /health go to the origin rather than to the node.
     *
     * @param host the value of the Host header, with or without a port
     */
    public boolean names(String host) {
        String name = HostMap.normalized(host);
        return !name.isEmpty()
                && list().stream().anyMatch(rule -> rule.conditions().host().equals(name));
    }

    /** Returns whether any site or general rule accepts requests for the given host. */
    boolean serves(String host) {
        String name = HostMap.normalized(host);
        return sites.find(host) != null
                || list().stream().anyMatch(rule -> rule.conditions().allowHost(name));
    }

    /**
     * Returns the route for a request, or null if no matching rule provides an origin, redirect or
     * fixed response. Matching skips the rules for other paths, and does not allocate for ordinary
     * requests and patterns of up to 64 states.
     *
     * @param host the value of the Host header, with or without a port. It is empty if the header
     *     is missing or the request is for an object under /cache/.
     * @param path the request path, or the key of an object under /cache/
     * @param client the client's address, or null if the node has made the request up
     */
    public @Nullable Route match(
            String host, UrlPath path, RequestHead request, @Nullable InetAddress client) {
        return of(host).match(host, path, request, client);
    }

    /** Returns the route for a request that meets no {@code client} condition. */
    public @Nullable Route match(String host, UrlPath path, RequestHead request) {
        return match(host, path, request, null);
    }

    /**
     * Removes a request's folder token if it is meant for this node. That is the case if the route
     * requires a signature, which is verified later. It is also the case for a genuine token on any
     * other route, because a signed folder may contain public files. Other tokens are left to the
     * origin.
     *
     * @param host the host as for {@link #match}
     * @param path the path as for {@link #match}, without the token
     */
    public RequestHead withoutToken(
            String host, UrlPath path, RequestHead request, FolderToken token) {
        RequestHead plain = FolderToken.removeFrom(request);
        Route route = match(host, path, plain);
        boolean isOwn =
                (route != null && !route.access().signatures().isEmpty())
                        || of(host).index.signers.stream()
                                .anyMatch(keys -> keys.haveSigned(request.authority(), token));
        return isOwn ? plain : request;
    }

    /**
     * Returns whether a client that has access to a route may also write to the Destination of its
     * WebDAV COPY or MOVE request (RFC 4918 §10.3). The destination's host is not considered,
     * because some servers ignore it.
     */
    public boolean permitsDestination(Route route, RequestHead request, InetAddress client) {
        if (!request.fields().contains("Destination")
                || COPY_OR_MOVE.match("", request, client) == Match.NONE) {
            return true;
        }
        List<String> urls = request.fields().all("Destination");
        Matcher url = DESTINATION.matcher(urls.getFirst());
        // If the Destination header is repeated or malformed, substitute a dot segment, so that
        // every restriction applies.
        String target = urls.size() == 1 && url.matches() ? url.group(1) : "/../";
        UrlPath to = UrlPath.of(target);
        UrlPath from = UrlPath.of(request.target());
        String host = HostMap.normalized(request.authority());
        // Also check the rules for subpaths of the request's path and of the destination, because
        // either path may be a directory whose contents are affected.
        Stream<Route> below =
                allOf(host).stream()
                        .filter(each ->
                                Stream.of(from, to)
                                        .anyMatch(path ->
                                                each.rule.isBelow(host, path, request, client)))
                        .map(Listed::route);
        Route written = match(host, to, request, client);
        return written != null
                && Stream.concat(Stream.of(written), below)
                        .allMatch(each ->
                                each.refusal() == null
                                        && each.access().followFrom(route.access(), client));
    }

    /**
     * Returns whether the {@code purge-from} setting of every route with an origin includes the
     * given address.
     */
    public boolean mayPurgeAll(InetAddress client) {
        return all().stream()
                .filter(each -> each.rule.has(RouteKey.ORIGIN))
                .allMatch(
                        each -> Addresses.anyContains(each.route.get(RouteKey.PURGE_FROM), client));
    }

    /**
     * Returns whether some request for the given key could be routed to an origin. This is always
     * assumed for URL keys.
     */
    public boolean mayHaveOrigin(String key) {
        return CacheKey.isPage(key)
                || ofObjects.index.matchingLiterally("", UrlPath.of(key)).stream()
                        .anyMatch(rule -> rule.has(RouteKey.ORIGIN));
    }

    public long longestStaleNanos() {
        var keys = List.of(RouteKey.STALE_WHEN_PARTITIONED, RouteKey.WHEN_PARTITIONED);
        Predicate<Rule> decides =
                rule -> keys.stream().anyMatch(key -> rule.has(key) || rule.lifts(key));
        return all().stream()
                .filter(each -> each.rule.has(RouteKey.ORIGIN) || decides.test(each.rule))
                .mapToLong(each -> each.route.staleWhenPartitionedNanos())
                .max()
                .orElse(0);
    }

    private RuleList of(String host) {
        RuleList ofSite = ofSites.find(host);
        // The lookup does not find the catch-all site for the empty host of an object.
        return ofSite == null ? ofObjects : ofSite;
    }

    /**
     * Returns all keys under which responses for a URL or object name may be stored, without their
     * scheme. A purge of that name must include every one of these keys.
     */
    public List<String> keysOf(String name) {
        return keysOf(name, List.of());
    }

    /**
     * Works like {@link #keysOf(String)}, but also returns the keys for the given ports if the name
     * is a URL without a port.
     */
    public List<String> keysOf(String name, List<Integer> ports) {
        return Stream.of(name, SignedUrls.unsigned(name))
                .distinct()
                .flatMap(each -> keysOfExactly(each, ports).stream())
                .distinct()
                .toList();
    }

    private List<String> keysOfExactly(String name, List<Integer> ports) {
        String plain = CacheKey.withoutScheme(name);
        if (!CacheKey.isPage(plain)) {
            return List.of(plain);
        }
        String target = CacheKey.target(plain);
        // Normalizing a long query is expensive, and the result is the same for every port.
        Map<KeyNormalizer, String> targets = new LinkedHashMap<>();
        normalizers(CacheKey.authority(plain), target)
                .forEach(each -> targets.computeIfAbsent(each, _ -> each.target(target)));
        Set<String> keys = new LinkedHashSet<>();
        for (String url : CacheKey.atPorts(plain, ports).toList()) {
            String host = CacheKey.authority(url);
            keys.add(url);
            targets.forEach((each, normalized) ->
                    keys.add(CacheKey.withoutScheme("//" + each.host(host) + normalized)));
        }
        return List.copyOf(keys);
    }

    /**
     * Returns all key prefixes under which responses for a URL prefix may have been stored by the
     * current or an earlier configuration. The prefixes have no scheme, and a purge must include
     * all of them. If a route normalizes the query, the prefix is shortened to just its path.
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

    /** Returns whether a URL or URL prefix belongs to a {@link StaticSite}. */
    public boolean isOnStaticSite(String name) {
        if (!CacheKey.isPage(name)) {
            return false;
        }
        var request =
                new RequestHead(
                        "GET", "", CacheKey.authority(name), CacheKey.target(name), Fields.EMPTY);
        Route route = match(request.authority(), UrlPath.of(request.target()), request);
        return route != null && route.staticSite().isOn();
    }
}
