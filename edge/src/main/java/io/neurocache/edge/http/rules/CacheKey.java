package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates and interprets the keys of cached objects. There are two namespaces: pages of proxied
 * sites have their URL as key, {@code https://host/path?query}, and all other objects a text that
 * is not a URL. So a client that writes under {@code /cache/} cannot replace a page, and a Host
 * header cannot select a page of another site. Never throws on input.
 *
 * <p>A purge names a page without its scheme, {@code //host/path?query}, and covers both http and
 * https.
 *
 * <p>A key says nothing about a route: stored responses carry its identity. Routes that apply only
 * to some requests for a URL share a second key for it ({@link #conditional}), so that they do not
 * displace the response for everyone else. A purge of the URL covers both, whatever the routes are.
 */
public final class CacheKey {
    /** As the prefix of a purge, it covers the pages of all hosts. It is not a page itself. */
    public static final String ALL_PAGES = "//";

    private static final String SLASHES = "//";

    /** No request target contains a number sign. */
    private static final String CONDITIONAL = "#conditional";

    private static final String HTTP = "http:";
    private static final String HTTPS = "https:";

    private CacheKey() {}

    /**
     * Returns the key of a page.
     *
     * @param scheme of the client's request: {@code http} or {@code https}
     */
    public static String ofPage(String scheme, String authority, String target) {
        return scheme + "://" + authority + target;
    }

    /** Returns the host and port in the name of a page, with or without a scheme. */
    public static String authority(String page) {
        return page.substring(schemeLength(page) + SLASHES.length(), pathIndex(page));
    }

    /** Returns the path and query in the name of a page, with or without a scheme. */
    public static String target(String page) {
        int slice = page.indexOf(Slice.MARK);
        return unconditional(slice < 0 ? page : page.substring(0, slice))
                .substring(pathIndex(page));
    }

    private static int pathIndex(String page) {
        int path = schemeLength(page) + SLASHES.length();
        while (path < page.length() && "/?#".indexOf(page.charAt(path)) < 0) {
            path++;
        }
        return path;
    }

    /** Returns the second key of an object, for routes with conditions. */
    public static String conditional(String key) {
        return key + CONDITIONAL;
    }

    public static boolean isConditional(String key) {
        return key.endsWith(CONDITIONAL);
    }

    /** Returns the first key of an object, given either of the two. */
    public static String unconditional(String key) {
        return isConditional(key) ? key.substring(0, key.length() - CONDITIONAL.length()) : key;
    }

    /**
     * Returns whether a text names a page: it begins with {@code http://}, {@code https://} or two
     * slashes.
     */
    public static boolean isPage(String text) {
        return text.startsWith(SLASHES, schemeLength(text)) && !text.equals(ALL_PAGES);
    }

    public static String scheme(String key) {
        return key.substring(0, schemeLength(key) - 1);
    }

    /**
     * Returns the number of characters before the two slashes of a page's name; 0 for other names.
     */
    public static int schemeLength(String text) {
        int length = text.regionMatches(true, 0, HTTPS, 0, HTTPS.length()) ? 6 : 5;
        boolean isUrl =
                text.regionMatches(true, 0, HTTP, 0, 4) && text.startsWith("://", length - 1);
        return isUrl ? length : 0;
    }

    /**
     * Returns the key for a name that a user entered: scheme and host of a page are normalized as
     * in requests.
     */
    public static String canonical(String name) {
        return Tokens.lower(name.substring(0, schemeLength(name))) + withoutScheme(name);
    }

    /**
     * Returns a key or key prefix in the form that purges use: pages without their scheme. A host
     * alone means the whole site.
     */
    public static String withoutScheme(String name) {
        if (!isPage(name)) {
            return name;
        }
        int path = pathIndex(name);
        String slash = name.startsWith("/", path) ? "" : "/";
        return SLASHES + Authority.canonical(authority(name)) + slash + name.substring(path);
    }

    /**
     * Returns the key of the fetch that a request may share with others: the cache key, the
     * identity of its route, and its values of the fields that select a variant.
     *
     * @param vary the selecting fields of any response under the key
     */
    public static String ofFetch(String key, long route, VaryKey vary, Fields request) {
        List<String> values = VaryKey.valuesOf(vary.names(), request);
        return key + '\n' + route + '\n' + String.join("\n", values);
    }

    /**
     * Returns a name and, if it is that of a page without a port, the same at each of some ports.
     * The port is part of a key, but people leave it out.
     */
    public static Stream<String> atPorts(String name, Collection<Integer> ports) {
        int path = isPage(name) ? pathIndex(name) : 0;
        if (path == 0
                || name.lastIndexOf(':', path - 1)
                        > Math.max(name.lastIndexOf(']', path - 1), schemeLength(name))) {
            return Stream.of(name);
        }
        String start = name.substring(0, path) + ":";
        Stream<String> others =
                ports.stream().map(port -> canonical(start + port + name.substring(path)));
        return Stream.concat(Stream.of(name), others).distinct();
    }

    /** Returns a key as bytes, for the slab. */
    public static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the key for its bytes, each of which becomes a char. */
    public static String text(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    /** Returns the keys that the name in a purge covers. */
    public static List<String> keysCoveredBy(String purged) {
        return purged.startsWith(SLASHES) && isPage(purged)
                ? List.of(HTTPS + purged, HTTP + purged)
                : List.of(purged);
    }
}
