package io.neurocache.edge.handler.write;

import static io.neurocache.edge.http.rules.PurgeDialects.TABLE;

import io.netty.util.NetUtil;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.PurgeDialects.Role;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the hosts to which one purge request applies, and whether its client may purge them.
 *
 * <p>Many applications know only the cache's address, so their Host header names no site. Such a
 * request applies to every site that lists the client in {@code purge-from}. The hosts that match a
 * wildcard cannot be enumerated, so the only way to reach them all is to purge every site.
 *
 * <p>This class is immutable.
 */
final class PurgeScope {
    /**
     * Matches IP addresses, names without a dot, and the internal names of Kubernetes and Docker.
     */
    private static final Pattern MACHINE =
            Pattern.compile("[^.]*|[0-9.]+|\\[.*|.*\\.(svc|cluster\\.local|docker\\.internal)");

    private static final List<String> LOOPBACK_HOSTS = List.of("localhost", "127.0.0.1", "[::1]");

    private final Routes routes;
    private final RequestHead request;
    private final InetAddress client;
    private final boolean isOperator;
    private final @Nullable SitePurges onlySite;
    private final String host;
    private final UrlPath path;

    /**
     * Creates the scope of a request.
     *
     * @param isOperator whether the client may purge everything, regardless of {@code purge-from}
     */
    PurgeScope(Routes routes, RequestHead request, InetAddress client, boolean isOperator) {
        this(routes, request, client, isOperator, null);
    }

    /**
     * Creates the scope of a request whose token is limited to a site. Within that site, the client
     * counts as an operator. The caller must {@linkplain SitePurges#confine confine} the purge.
     */
    PurgeScope(SitePurges site, RequestHead request, InetAddress client) {
        this(site.routes(), request, client, /* isOperator= */ true, site);
    }

    private PurgeScope(
            Routes routes,
            RequestHead request,
            InetAddress client,
            boolean isOperator,
            @Nullable SitePurges onlySite) {
        this.onlySite = onlySite;
        this.routes = routes;
        this.request = request;
        this.client = client;
        this.isOperator = isOperator;
        this.host = HostMap.normalized(request.authority());
        this.path = UrlPath.of(request.target());
    }

    /** Returns whether the client may purge at least one of the hosts that the request targets. */
    boolean isPermitted() {
        // Check the client's address first, so that an unauthorized client cannot trigger a route
        // lookup for every host.
        return permits(host)
                || (isSentToNode()
                        && (onlySite != null
                                || routes.all().stream()
                                        .anyMatch(each -> listsClient(each.route())))
                        && !permittedHosts().isEmpty());
    }

    /**
     * Returns whether a local application is purging a single URL on localhost, which is allowed
     * without {@code purge-from}. Remote clients behind a local TCP proxy also pass this check, but
     * they cannot purge pages that are cached under a public host name.
     */
    boolean isOneLocalPage() {
        Route route = routes.match(host, path, request, client);
        boolean isOneUrl =
                TABLE.ofRequestLine(request) == Role.URL
                        && TABLE.hasValue(request, Role.EXACT)
                        && request.fields().findName(field -> affectsPurge(field.name())) == null;
        return isOneUrl
                && request.target().length() <= UrlSelection.MAX_CHARS
                && client.isLoopbackAddress()
                && AccessControl.isLoopbackHost(host)
                && hostsOfSite().stream()
                        .allMatch(each ->
                                each.equals(HostMap.ANY) || AccessControl.isLoopbackHost(each))
                && route != null
                && route.get(RouteKey.PURGE_FROM).isEmpty()
                && route.origins().stream()
                        .anyMatch(origin ->
                                origin.isSocket()
                                        || AccessControl.isLoopbackHost(origin.authority()));
    }

    /**
     * Returns whether the Host header names the node rather than a site. A catch-all site accepts
     * any host, so in that case an IP address or a name without a dot is assumed to mean the node.
     */
    boolean isSentToNode() {
        if (host.isEmpty()) {
            return true;
        }
        if (routes.sites().findNamed(host) != null || routes.names(host)) {
            return false;
        }
        // An operator's Host is taken literally, because a person who purges a page on localhost
        // has usually just visited it there.
        return !hasOrigin(host)
                || (!isOperator
                        && !isFromClientThatNamesItsSite()
                        && MACHINE.matcher(host).matches());
    }

    /**
     * Returns whether the request comes from a known purge client that always sends the site's real
     * host name in the Host header.
     */
    boolean isFromClientThatNamesItsSite() {
        return TABLE.hasValue(request, Role.EXACT)
                || request.fields().findName(field -> TABLE.ofHeader(field.name()) == Role.MODE)
                        != null;
    }

    /** Returns a purge of the given URLs on the requested host. */
    PurgeBody onHost(List<UrlSelection> urls, boolean isSoft) throws PurgeRefusedException {
        if (isSentToNode()) {
            return onSite(urls, isSoft);
        }
        List<String> hosts = new ArrayList<>();
        if (MACHINE.matcher(host).matches()) {
            // A site may list the node's address among its hosts just to receive purges.
            boolean isEverything = urls.contains(UrlSelection.EVERYTHING);
            hostsOfSite().stream()
                    .filter(each -> isEverything || !isWildcard(each))
                    .forEach(hosts::add);
        }
        if (AccessControl.isLoopbackHost(host) && routes.sites().findNamed(host) == null) {
            LOOPBACK_HOSTS.stream().filter(this::permits).forEach(hosts::add);
        }
        return purge(withOwnHost(hosts), urls, isSoft);
    }

    /** Returns a purge of only the request's own URL. */
    static PurgeBody ofOwnUrl(RequestHead request) {
        return onNamedHosts(
                List.of(request.authority(), HostMap.normalized(request.authority())),
                List.of(new UrlSelection(request.target(), false)),
                false);
    }

    /** Returns a purge of the given URLs on all hosts of the requested site. */
    PurgeBody onSite(List<UrlSelection> urls, boolean isSoft) throws PurgeRefusedException {
        return purge(withOwnHost(isSentToNode() ? permittedHosts() : hostsOfSite()), urls, isSoft);
    }

    /**
     * Returns a purge of the given URLs on the hosts that match a regular expression. Unless the
     * expression is a list of served hosts, it selects every host that the client may purge.
     */
    PurgeBody onHosts(String pattern, List<UrlSelection> urls, boolean isSoft)
            throws PurgeRefusedException {
        List<String> words = PatternWords.of(pattern);
        List<String> named = words.stream().map(word -> word.replace(",", "")).toList();
        if (named.isEmpty()
                || named.size() > Routes.MAX_SITES
                || !named.stream().allMatch(this::isServedName)) {
            return purge(withOwnHost(permittedHosts()), urls, isSoft);
        }
        for (String each : named) {
            if (!permits(each)) {
                throw notListed(each);
            }
        }
        // PatternWords turns anchors into commas. An unanchored example.com also matches
        // www.example.com.
        Stream<String> others =
                permittedHosts().stream()
                        .filter(each -> words.stream().anyMatch(("," + each + ",")::contains));
        return purge(Stream.concat(named.stream(), others).toList(), urls, isSoft);
    }

    /**
     * Returns the refusal for a client that is not listed in the requested site's {@code
     * purge-from}.
     */
    PurgeRefusedException notListed() {
        return notListed(isSentToNode() ? "the application's site" : host);
    }

    private PurgeRefusedException notListed(String site) {
        if (onlySite != null) {
            return onlySite.refusal();
        }
        String address = NetUtil.toAddressString(client);
        return new PurgeRefusedException(
                405,
                (request.isRead() ? "Purging" : PurgeBody.printable(request.method()))
                        + " is not allowed from this address.",
                "If %s is your application and not a proxy, add purge-from: \"%s\" to the settings of %s."
                        .formatted(address, address, site));
    }

    private PurgeBody purge(List<String> hosts, List<UrlSelection> urls, boolean isSoft)
            throws PurgeRefusedException {
        boolean hasWildcard = hosts.stream().anyMatch(PurgeScope::isWildcard);
        if (hasWildcard && (isOperator || routes.mayPurgeAll(client))) {
            return new PurgeBody(Target.PREFIX, List.of(CacheKey.ALL_PAGES), isSoft);
        }
        if (hosts.isEmpty() || (hasWildcard && isSentToNode())) {
            throw new PurgeRefusedException(
                    400,
                    "The request does not say which host to purge.",
                    "Send the host name that visitors use in the Host header.");
        }
        return onNamedHosts(hosts, urls, isSoft);
    }

    private static PurgeBody onNamedHosts(
            List<String> hosts, List<UrlSelection> urls, boolean isSoft) {
        List<String> targets = urls.stream().map(UrlSelection::target).distinct().toList();
        List<String> names =
                hosts.stream()
                        .filter(each -> !isWildcard(each))
                        .distinct()
                        .flatMap(each -> targets.stream().map(target -> "//" + each + target))
                        .toList();
        boolean isPrefix = urls.stream().anyMatch(UrlSelection::isPrefix);
        return new PurgeBody(isPrefix ? Target.PREFIX : Target.KEYS, names, isSoft);
    }

    /**
     * Adds the requested host if it belongs to a site. The host is added both with and without its
     * port, because the request may have arrived on a port other than the one that visitors use.
     */
    private List<String> withOwnHost(List<String> hosts) {
        return isSentToNode()
                ? hosts
                : Stream.concat(Stream.of(request.authority(), host), hosts.stream()).toList();
    }

    private List<String> hostsOfSite() {
        Site site = routes.sites().find(host);
        return site == null ? List.of(HostMap.ANY) : site.hosts();
    }

    /** Returns the configured hosts, including wildcards, that the client may purge. */
    private List<String> permittedHosts() {
        Stream<String> ofSites =
                routes.sites().values().stream()
                        .filter(site ->
                                site.rules().stream().anyMatch(rule -> rule.has(RouteKey.ORIGIN)))
                        .flatMap(site -> site.hosts().stream());
        Stream<String> ofRules =
                routes.list().stream()
                        .filter(rule -> rule.has(RouteKey.ORIGIN))
                        .map(rule -> rule.conditions().host());
        return Stream.concat(ofSites, ofRules).distinct().filter(this::permits).toList();
    }

    private boolean isServedName(String name) {
        return HostMap.isValidName(name)
                && !isWildcard(name)
                && name.contains(".")
                && hasOrigin(name);
    }

    private boolean hasOrigin(String name) {
        Route route = routes.match(name, path, request, client);
        return route != null && !route.origins().isEmpty();
    }

    private boolean permits(String name) {
        if (onlySite != null) {
            return onlySite.permits(name);
        }
        return isOperator || listsClient(routes.match(name, path, request, client));
    }

    private boolean listsClient(@Nullable Route route) {
        return route != null && Addresses.anyContains(route.get(RouteKey.PURGE_FROM), client);
    }

    private static boolean affectsPurge(String header) {
        Role role = TABLE.ofHeader(header);
        return role != null && role != Role.IGNORED;
    }

    private static boolean isWildcard(String name) {
        return name.isEmpty() || name.startsWith("*");
    }
}
