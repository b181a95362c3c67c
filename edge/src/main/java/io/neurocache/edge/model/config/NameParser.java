package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.HostNames;
import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlEncodings;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts a URL, path or key entered by an operator into {@linkplain CacheKey cache keys}. Purges,
 * listings and the {@code explain} command all use this parser. It fills in missing parts when they
 * are unambiguous, and rejects names that could never match an object.
 *
 * <table>
 *   <caption>Accepted forms</caption>
 *   <tr><td>{@code https://example.com/a}, {@code //example.com/a}<td>this URL
 *   <tr><td>{@code example.com/a}<td>this URL on each site port, and the object with this key
 *   <tr><td>{@code /a}<td>this path on each of the site's hosts, if there is only one site
 *   <tr><td>{@code a}, {@code /cache/a}<td>the object under {@code /cache/}, and also this path if
 *       there is only one site
 * </table>
 *
 * @param ports the ports on which clients reach the sites
 * @param areSitePorts whether these ports belong to dedicated site listeners rather than to the
 *     nodes' own listeners
 */
public record NameParser(Routes routes, List<Integer> ports, boolean areSitePorts) {
    private static final String OBJECTS = "/cache/";

    /** Longer URLs are not re-encoded, because the result could be too long to purge. */
    private static final int MAX_REENCODED_CHARS = 4096;

    private static final Pattern ESCAPE = Pattern.compile("%[89A-F][0-9A-F]");

    /** Matches text that looks like a host rather than a directory name such as {@code v1.2}. */
    private static final Pattern HOST =
            Pattern.compile(
                    "(?i)(localhost|[a-z0-9*.-]*\\.(xn--[a-z0-9-]+|[a-z]{2,})|(\\d+\\.){3}\\d+"
                            + "|\\[[0-9a-f:.]+])(:\\d+)?");

    /**
     * Returns every key that a name could refer to, with the most likely key first. URLs without a
     * scheme default to https.
     *
     * @throws IllegalArgumentException if the name cannot match any object. The message tells the
     *     user what to enter instead.
     */
    public List<String> parse(String name) {
        String text = name.strip();
        int fragment = text.indexOf('#');
        text = fragment < 0 ? text : text.substring(0, fragment);
        if (text.isEmpty() || text.equals(OBJECTS)) {
            throw notAName();
        }
        String path = text.split("\\?", 2)[0];
        Check.argument(
                !path.endsWith("*") && !path.contains("/*"),
                "patterns are not supported: use a prefix, such as https://example.com/img/");
        List<String> names =
                CacheKey.isPage(text)
                        ? ofUrl(text)
                        : text.startsWith("/") ? ofPath(target(text)) : ofHostOrKey(text);
        List<String> keys = text.chars().allMatch(c -> c < 0x80) ? names : withLowerEscapes(names);
        // A folder token is part of the key only if it was meant for the origin.
        return Stream.concat(keys.stream().map(FolderToken::removeFrom), keys.stream())
                .flatMap(NameParser::encodings)
                .distinct()
                .toList();
    }

    /**
     * Returns a URL in each of its common encodings. An object key is returned unchanged, because
     * another encoding of it could name a different upload.
     */
    private static Stream<String> encodings(String key) {
        if (!CacheKey.isPage(key) || key.length() > MAX_REENCODED_CHARS) {
            return Stream.of(key);
        }
        return UrlEncodings.of(CacheKey.target(key)).stream()
                .map(target ->
                        CacheKey.ofPage(CacheKey.scheme(key), CacheKey.authority(key), target));
    }

    /**
     * Adds a copy of each name with lower-case percent-escapes. WordPress generates links in that
     * form, and users cannot tell the difference because browsers display both forms decoded.
     */
    private static List<String> withLowerEscapes(List<String> names) {
        Stream<String> lower =
                names.stream()
                        .map(name -> ESCAPE.matcher(name).replaceAll(m -> Tokens.lower(m.group())));
        return Stream.concat(names.stream(), lower).distinct().toList();
    }

    /**
     * Parses a prefix in the same way as {@link #parse}. A trailing {@code *} or {@code .*} is
     * allowed and ignored. The prefix {@code https://*} matches every URL of every site.
     */
    public List<String> parsePrefix(String prefix) {
        // The asterisk is required, so that an unset variable in a script cannot purge all sites.
        if (prefix.strip().equals("https://*")) {
            return List.of(CacheKey.ALL_PAGES);
        }
        String start = prefix.strip().replaceFirst("(\\.\\*|\\*\\*?)$", "");
        List<String> names = parse(start);
        // A bare host name stands for all URLs on that host, even if no rule mentions the host.
        return HOST.matcher(start).matches() && routes.serves(start)
                ? Stream.concat(parse(start + "/").stream(), names.stream()).distinct().toList()
                : names;
    }

    /**
     * Returns the tags of everything but the static files on a host, which is named by its home
     * page.
     *
     * @throws IllegalArgumentException if the name is not that of a site's home page
     */
    public List<String> pageTags(String home) {
        List<String> tags =
                parsePrefix(home).stream()
                        .filter(url -> CacheKey.isPage(url) && CacheKey.target(url).equals("/"))
                        .flatMap(url -> routes.prefixesOf(url).stream())
                        .map(url -> CacheGroups.tag(CacheKey.authority(url), CacheGroups.PAGES))
                        .distinct()
                        .toList();
        Check.argument(
                !tags.isEmpty(),
                "enter the URL of a site without a path, such as https://example.com/");
        return tags;
    }

    /**
     * Returns the keys under which the named object may be stored, with the most likely key first.
     */
    public List<String> storedKeys(String name) {
        return stored(parse(name), routes::keysOf);
    }

    /** Returns the key prefixes under which objects with the given name prefix may be stored. */
    public List<String> storedPrefixes(String prefix) {
        List<String> names = parsePrefix(prefix);
        return names.contains(CacheKey.ALL_PAGES)
                ? List.of("https://", "http://")
                : stored(names, routes::prefixesOf);
    }

    private List<String> stored(List<String> names, Function<String, List<String>> equivalents) {
        Stream<String> others =
                names.stream()
                        .flatMap(name -> CacheKey.atPorts(name, ports))
                        .flatMap(name -> equivalents.apply(name).stream())
                        .flatMap(name -> CacheKey.keysMatchedBy(name).stream());
        return Stream.concat(names.stream(), others).distinct().toList();
    }

    private List<String> ofUrl(String url) {
        String authority = authority(CacheKey.authority(url));
        String target = target(CacheKey.target(url));
        if (!Authority.isValid(authority) || authority.contains("*")) {
            throw notAName();
        }
        String scheme = url.startsWith("/") ? "https" : Tokens.lower(CacheKey.scheme(url));
        String page = CacheKey.ofPage(scheme, authority, target);
        if (mayBeNode(authority) && target.equals(OBJECTS)) {
            throw notAName();
        }
        if (mayBeNode(authority) && isObject(target)) {
            // Include the URL key as well, because another node or an earlier configuration may
            // have a site with this host.
            return List.of(target.substring(OBJECTS.length()), page);
        }
        if (!routes.serves(authority)) {
            throw noSite(authority);
        }
        return List.of(page);
    }

    /**
     * Returns whether a host and port might refer to a node's own listener, which serves the
     * objects under /cache/.
     */
    private boolean mayBeNode(String authority) {
        String host = HostMap.normalized(authority);
        boolean isAtSitePort =
                ports.stream()
                        .anyMatch(port -> authority.equals(Authority.canonical(host + ":" + port)));
        return !areSitePorts || !isAtSitePort || routes.sites().find(host) == null;
    }

    private List<String> ofPath(String path) {
        List<String> names = new ArrayList<>();
        if (isObject(path)) {
            names.add(path.substring(OBJECTS.length()));
        }
        names.addAll(ofOnlySite(path));
        if (names.isEmpty()) {
            String example =
                    hosts().stream()
                            .filter(host -> !host.equals(HostMap.ANY))
                            .findFirst()
                            .orElse("example.com")
                            .replace("*", "www");
            throw new IllegalArgumentException(
                    "this path could belong to more than one host; enter the full URL with the host"
                            + " and port that visitors use, such as https://"
                            + example
                            + "/");
        }
        return names;
    }

    /**
     * Returns the URL keys for a bare path. The list is empty unless there is exactly one site and
     * it has no wildcard hosts.
     */
    private List<String> ofOnlySite(String path) {
        Set<String> hosts = hosts();
        boolean isClear =
                (routes.sites().values().size() == 1 || hosts.size() == 1)
                        && hosts.stream().noneMatch(host -> host.startsWith("*"));
        return isClear
                ? hosts.stream().flatMap(host -> atEachPort(host, path).stream()).toList()
                : List.of();
    }

    /**
     * Returns the hosts of all sites or, if there are no sites, the hosts of the rules that have an
     * origin. The set is empty if one of those rules applies to every host.
     */
    private Set<String> hosts() {
        if (!routes.sites().hosts().isEmpty()) {
            return routes.sites().hosts();
        }
        Set<String> hosts = new TreeSet<>();
        for (Rule rule : routes.list()) {
            if (rule.has(RouteKey.ORIGIN)) {
                hosts.add(rule.conditions().host());
            }
        }
        return hosts.contains("") ? Set.of() : hosts;
    }

    private List<String> ofHostOrKey(String text) {
        String url = "//" + text;
        String authority = authority(CacheKey.authority(url));
        String target = CacheKey.target(url);
        boolean isValid = Authority.isValid(authority);
        boolean isHost = isValid && HOST.matcher(authority).matches();
        if ((isHost && authority.contains("*")) || hasMisspelledScheme(url)) {
            throw notAName();
        }
        boolean mayBePage = isHost && target.startsWith("/");
        if (mayBePage && mayBeNode(authority) && target.startsWith(OBJECTS)) {
            return Stream.concat(ofUrl(url).stream(), Stream.of(encoded(text))).toList();
        }
        if ((isValid && isNamed(authority)) || (mayBePage && routes.serves(authority))) {
            return Stream.concat(
                            atEachPort(authority, target(target)).stream(),
                            Stream.of(encoded(text)))
                    .toList();
        }
        if (mayBePage && !hosts().isEmpty()) {
            throw noSite(authority);
        }
        return Stream.concat(Stream.of(encoded(text)), ofOnlySite(target(text)).stream()).toList();
    }

    /**
     * Detects a mistyped scheme, as in {@code //htps://example.com}, where the scheme has been
     * parsed as the host.
     */
    private static boolean hasMisspelledScheme(String url) {
        return CacheKey.authority(url).endsWith(":") && CacheKey.target(url).startsWith("/");
    }

    private boolean isNamed(String authority) {
        return routes.sites().findNamed(authority) != null || routes.names(authority);
    }

    private List<String> atEachPort(String authority, String target) {
        return CacheKey.atPorts(CacheKey.ofPage("https", authority, target), ports).toList();
    }

    /**
     * Returns whether a path refers to an object under /cache/. The rest of the path must not be a
     * URL, because URL keys are reserved for proxied sites.
     */
    public static boolean isObject(String path) {
        return path.startsWith(OBJECTS)
                && path.length() > OBJECTS.length()
                && !CacheKey.isPage(path.substring(OBJECTS.length()));
    }

    private static String authority(String text) {
        try {
            return Authority.canonical(HostNames.toAscii(text));
        } catch (IllegalArgumentException notAHost) {
            // The text is not a valid host, but it may still be the beginning of an object key.
            return "";
        }
    }

    /** Normalizes a path and query to the form that they would have in a cache key. */
    private static String target(String text) {
        String target =
                UrlPath.withoutDotSegments(encoded(text.startsWith("/") ? text : "/" + text));
        if (target == null) {
            throw notAName();
        }
        return target;
    }

    /** Percent-encodes spaces and non-ASCII characters, which browsers display in decoded form. */
    private static String encoded(String text) {
        return UrlPath.escaped(text, '%', " ");
    }

    private static IllegalArgumentException notAName() {
        return new IllegalArgumentException(
                "enter a URL such as https://example.com/page, a path such as /page, or"
                        + " /cache/KEY");
    }

    private static IllegalArgumentException noSite(String authority) {
        return new IllegalArgumentException(
                "no site is configured for the host "
                        + authority
                        + "; if you meant an object key, enter /cache/KEY");
    }
}
