package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Translates the URLs in headers between a route's public URLs and the URLs that its origin uses.
 *
 * <p>Responses are translated in two steps. {@link #toPublic} runs before a response is stored, and
 * depends only on the parts of the request that are in the cache key. {@link #toVisitor} runs for
 * each client and restores the parts that the key omits. This ensures that one client's URL never
 * leaks to another client.
 *
 * @param authority the public host and port, or an empty string for an object under /cache/
 * @param base the public prefix of the route's paths, which is either {@code /cache} or an empty
 *     string
 */
public record UrlMap(Route route, String authority, String base) {
    private static final List<String> URL_FIELDS =
            List.of("Location", "Content-Location", "Refresh", "Set-Cookie");
    private static final Pattern OTHER_SCHEME = Pattern.compile("[^/?#:]*+:|/?\\\\");
    private static final Pattern ABSOLUTE =
            Pattern.compile("(?is)(?<scheme>https?:|)//(?<host>[^/?#]*+)(?<target>.*)");
    private static final Pattern REFRESH =
            Pattern.compile("(?i)^([\\d.]++[;,\\s]++(?:url\\s*+=\\s*+)?+['\"]?+)([^'\"]*+)");
    private static final Pattern COOKIE_SCOPE =
            Pattern.compile("(?i)(;\\s*+(?:path|domain)\\s*+=)([^;]*+)");
    private static final Pattern LINK = Pattern.compile("((?:^|,)\\s*+<)([^<>]*+)");
    private static final Pattern RESOURCE_TAG = Pattern.compile("(<)([^<>]*+)");

    /**
     * Returns the URL map for a request, or null if the request has no route or the route has
     * {@code map-urls} turned off.
     */
    public static @Nullable UrlMap of(@Nullable Route route, String key, String authority) {
        if (route == null || !route.get(RouteKey.MAP_URLS)) {
            return null;
        }
        boolean isPage = CacheKey.isPage(key);
        return new UrlMap(route, isPage ? authority : "", isPage ? "" : "/cache");
    }

    /**
     * Translates the URLs in the WebDAV Destination and If headers for the origin (RFC 4918 §10).
     * Destination is removed if it points outside the base path or rewrite prefix to which the
     * route confines its clients.
     *
     * @param host the Host header of the request to the origin
     */
    public Fields toOrigin(Fields request, OriginAddress origin, String host) {
        if (!request.contains("Destination") && !request.contains("If")) {
            return request;
        }
        boolean isConfined = !origin.path().isEmpty() || route.rewrite() != null;
        UnaryOperator<String> tags =
                url -> Objects.requireNonNullElse(originUrl(url, origin, host), url);
        return request.map((name, value) ->
                switch (Tokens.lower(name)) {
                    case "destination" ->
                            isConfined ? originUrl(value, origin, host) : tags.apply(value);
                    case "if" -> withUrls(RESOURCE_TAG, value, tags);
                    default -> value;
                });
    }

    /**
     * Translates a public URL to the origin's URL, or returns null if the URL lies outside this
     * route.
     */
    private @Nullable String originUrl(String url, OriginAddress origin, String host) {
        Matcher absolute = ABSOLUTE.matcher(url);
        String sent = absolute.matches() ? absolute.group("target") : url;
        // Reject fragments, because a server that strips the fragment from "/..#" would be left
        // with a dot segment.
        String path = sent.matches("/[^#\\t]*") ? UrlPath.withoutDotSegments(sent) : null;
        UrlChange rewrite = route.rewrite();
        if (path == null
                || (absolute.matches() && !isSame(absolute.group("host"), authority))
                || (rewrite != null && !rewrite.covers(path))) {
            return null;
        }
        return (absolute.matches() ? (origin.tls() ? "https://" : "http://") + host : "")
                + origin.path()
                + (rewrite == null ? path : rewrite.apply(path));
    }

    /**
     * Translates the origin's URLs in a response to public URLs. This applies to Location,
     * Content-Location, Refresh and Link, and to the Path and Domain attributes of cookies.
     *
     * @param request the request that was sent to the origin, but without the origin's base path
     */
    public Fields toPublic(Fields response, OriginAddress origin, RequestHead request) {
        UnaryOperator<String> urls = url -> publicUrl(url, origin, request);
        Fields own = mapped(response, urls, path -> cookiePath(path, origin), origin.host());
        // Link is translated only here and not in toVisitor, because a canonical link must be the
        // same for all hosts.
        return own.contains("Link")
                ? own.map((name, value) ->
                        name.equalsIgnoreCase("Link") ? withUrls(LINK, value, urls) : value)
                : own;
    }

    /** Returns the public form of a target on the origin, or null if a rewrite cannot be undone. */
    public @Nullable String publicTarget(String target) {
        UrlChange rewrite = route.rewrite();
        OriginAddress origin = route.origins().getFirst();
        return rewrite == null || rewrite.isReversible()
                ? publicPath(origin.path() + target, origin)
                : null;
    }

    private String publicUrl(String url, OriginAddress origin, RequestHead request) {
        Matcher absolute = ABSOLUTE.matcher(url);
        if (absolute.matches()) {
            return publicAbsoluteUrl(absolute, origin, request);
        }
        String path =
                url.startsWith("/") && !isPublic(url, origin) ? publicPath(url, origin) : null;
        return path == null || path.equals(url) ? url : relative(path);
    }

    private String publicAbsoluteUrl(Matcher absolute, OriginAddress origin, RequestHead request) {
        String scheme = schemeOf(absolute, request);
        String host = absolute.group("host");
        String target = absolute.group("target");
        // A redirect to the requested page itself may be intended only to change the scheme, so
        // that scheme has to be preserved.
        boolean isSamePage = isRequested(target, origin, request);
        boolean isHttps = scheme.equals("https");
        if (isSame(host, authority) || hasPortOf(origin, host, isHttps)) {
            boolean keepsScheme = isHttps || (isSamePage && isSame(host, authority));
            String path = isPublic(target, origin) ? null : publicPath(target, origin);
            return atPublicHost(
                    keepsScheme ? scheme : request.scheme(),
                    Objects.requireNonNullElse(path, target));
        }
        OriginAddress named =
                isSame(host, origin.authority()) ? origin : sibling(host, target, request);
        String path = named == null ? null : publicPath(target, named);
        if (named == null || path == null) {
            return absolute.group();
        }
        boolean keepsScheme = isHttps && (isSamePage || !named.tls());
        return atPublicHost(keepsScheme ? scheme : request.scheme(), path);
    }

    /**
     * Returns the scheme of a URL. A URL that starts with two slashes inherits the request's
     * scheme.
     */
    private static String schemeOf(Matcher absolute, RequestHead request) {
        String stated = Tokens.lower(absolute.group("scheme")).replace(":", "");
        return stated.isEmpty() ? request.scheme() : stated;
    }

    private static boolean isRequested(String target, OriginAddress origin, RequestHead request) {
        return request.isRead() && target.equals(origin.path() + request.target());
    }

    private String atPublicHost(String scheme, String path) {
        return authority.isEmpty() ? relative(path) : scheme + "://" + authority + path;
    }

    /**
     * Returns the origin that a URL points to, or null if it is not one of this route's origins. A
     * URL for the requested page itself never matches, because such a URL redirects the client to a
     * mirror. Translating it would create a redirect loop.
     */
    private @Nullable OriginAddress sibling(String host, String target, RequestHead request) {
        return route.origins().stream()
                .filter(each -> isSame(host, each.authority()))
                .filter(each -> !target.equals(each.path() + request.target()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether {@code host} combines the public host name with the origin's port, as servers
     * such as nginx do in their redirects.
     */
    private boolean hasPortOf(OriginAddress origin, String host, boolean isHttps) {
        String name = HostMap.normalized(authority);
        return !name.isEmpty()
                && (host.equalsIgnoreCase(name + ":" + origin.port())
                        || (host.equalsIgnoreCase(name) && !isHttps && origin.port() == 80));
    }

    /**
     * Returns whether a path from the origin already has the public prefix that the route strips.
     * Many applications are configured to add this prefix themselves.
     */
    private boolean isPublic(String path, OriginAddress origin) {
        UrlChange rewrite = route.rewrite();
        String own = origin.path() + (rewrite == null ? "/" : rewrite.to());
        String prefix = base + (rewrite == null ? "/" : rewrite.encodedStart());
        return prefix.startsWith(own) && !prefix.equals(own) && moved(path, prefix, "") != null;
    }

    /**
     * Translates a path on the origin to its public form, keeping the query and fragment. Returns
     * null if the path is not reachable through this route.
     */
    private @Nullable String publicPath(String target, OriginAddress origin) {
        String path = moved(target, origin.path() + "/", "/");
        UrlChange rewrite = route.rewrite();
        if (path != null && rewrite != null && rewrite.isReversible()) {
            String before = moved(path, rewrite.to(), rewrite.encodedStart());
            path = before == null && route.inheritsRewrittenOrigin() ? path : before;
        }
        return path == null ? null : base + path;
    }

    /**
     * Translates a cookie's Path attribute. The path {@code /} is left unchanged, because it
     * already covers every public path and {@code __Host-} cookies require it.
     */
    private String cookiePath(String path, OriginAddress origin) {
        if (path.equals("/") || !path.startsWith("/") || isPublic(path, origin)) {
            return path;
        }
        UrlChange rewrite = route.rewrite();
        String root =
                origin.path()
                        + (rewrite == null || rewrite.template() != null ? "/" : rewrite.to());
        String mapped = publicPath(path, origin);
        if (mapped == null && root.startsWith(path.endsWith("/") ? path : path + "/")) {
            mapped = publicPath(root, origin);
        }
        return mapped == null ? path : mapped;
    }

    /**
     * Adapts a shared response to one client by replacing the host from the cache key with the host
     * that the client requested. For a redirect within the site, it also restores the query
     * parameters that the cache key omits.
     *
     * @param target the path and query that the client requested
     */
    public Fields toVisitor(int status, Fields response, String key, String target) {
        String shared = CacheKey.authority(key);
        Fields own =
                mapped(
                        response,
                        url -> withOwnHost(url, shared),
                        path -> path,
                        HostMap.normalized(shared));
        String location = own.first("Location");
        if (location == null || status / 100 != 3 || !isWithinSite(location)) {
            return own;
        }
        int end = Tokens.indexOf(location, '#', 0, location.length());
        String url = location.substring(0, end);
        Set<String> known = new HashSet<>();
        parameters(url).forEach(each -> known.add(KeyNormalizer.name(each)));
        parameters(CacheKey.target(key)).forEach(each -> known.add(KeyNormalizer.name(each)));
        String ignored =
                parameters(target).stream()
                        .filter(each ->
                                !each.isEmpty() && !known.contains(KeyNormalizer.name(each)))
                        .collect(Collectors.joining("&"));
        String mark = url.endsWith("?") ? "" : url.contains("?") ? "&" : "?";
        return ignored.isEmpty()
                ? own
                : own.toBuilder()
                        .set("Location", url + mark + ignored + location.substring(end))
                        .build();
    }

    private String withOwnHost(String url, String shared) {
        Matcher absolute = ABSOLUTE.matcher(url);
        return absolute.matches() && isSame(absolute.group("host"), shared)
                ? absolute.group("scheme") + "//" + authority + absolute.group("target")
                : url;
    }

    /**
     * Returns whether a URL points to the same site. Query parameters are not added to other URLs,
     * because doing so would leak the parameters and could invalidate a signature.
     */
    private boolean isWithinSite(String url) {
        Matcher absolute = ABSOLUTE.matcher(url);
        if (!absolute.matches()) {
            return !OTHER_SCHEME.matcher(url).lookingAt();
        }
        String host = HostMap.normalized(absolute.group("host"));
        String own = HostMap.normalized(authority);
        return route.hosts().contains(host)
                || List.of(own, "www." + own).contains(host)
                || own.equals("www." + host);
    }

    static List<String> parameters(String url) {
        int mark = url.indexOf('?');
        return mark < 0 ? List.of() : List.of(url.substring(mark + 1).split("&", -1));
    }

    /**
     * Translates the response headers that contain URLs, or returns the same instance if there are
     * no such headers.
     *
     * @param host the host that the origin may have used as a cookie's Domain. Browsers would
     *     reject such a cookie on the public host.
     */
    private Fields mapped(
            Fields response, UnaryOperator<String> urls, UnaryOperator<String> paths, String host) {
        if (!response.containsAny(URL_FIELDS)) {
            return response;
        }
        BinaryOperator<String> scopes = (start, scope) -> cookieScope(start, scope, paths, host);
        return response.map((name, value) ->
                switch (Tokens.lower(name)) {
                    case "location", "content-location" -> urls.apply(value);
                    case "refresh" -> withUrls(REFRESH, value, urls);
                    case "set-cookie" -> replaced(COOKIE_SCOPE, value, scopes);
                    default -> value;
                });
    }

    /**
     * Translates a cookie's Path or Domain attribute. A Domain that matches {@code host} but not
     * the public host is removed, so that the cookie defaults to the public host.
     */
    private String cookieScope(
            String start, String scope, UnaryOperator<String> paths, String host) {
        if (Tokens.lower(start).contains("path")) {
            return start + paths.apply(scope.trim());
        }
        String domain = "." + Tokens.lower(scope.trim()).replaceFirst("^\\.", "");
        boolean isPublic =
                authority.isEmpty() || ("." + HostMap.normalized(authority)).endsWith(domain);
        return isPublic || !("." + host).endsWith(domain) ? start + scope : "";
    }

    /** Translates the URL in the second capturing group of each match. */
    private static String withUrls(Pattern pattern, String text, UnaryOperator<String> urls) {
        return replaced(pattern, text, (start, url) -> start + urls.apply(url));
    }

    /** Replaces each match with the result of applying a function to its two capturing groups. */
    private static String replaced(Pattern pattern, String text, BinaryOperator<String> change) {
        return pattern.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(change.apply(found.group(1), found.group(2))));
    }

    /**
     * Replaces the prefix {@code from} with {@code to}, or returns null if the target does not
     * start with that prefix. A directory prefix also matches without its trailing slash.
     */
    private static @Nullable String moved(String target, String from, String to) {
        if (target.startsWith(from)) {
            return to + target.substring(from.length());
        }
        int end = from.length() - 1;
        boolean isFolder =
                from.endsWith("/")
                        && target.regionMatches(0, from, 0, end)
                        && (target.length() == end || "?#".indexOf(target.charAt(end)) >= 0);
        return isFolder ? to + target.substring(end) : null;
    }

    /**
     * Prepends {@code /.} to a path that starts with two slashes, because browsers would otherwise
     * interpret its first segment as a host name.
     */
    private static String relative(String path) {
        return path.matches("(?s)/[/\\\\\t].*") ? "/." + path : path;
    }

    private static boolean isSame(String host, String other) {
        return !other.isEmpty() && Authority.canonical(host).equals(Authority.canonical(other));
    }
}
