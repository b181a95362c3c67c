package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines which cached URLs are invalidated by an unsafe request such as a POST (RFC 9111 §4.4).
 *
 * <p>Only URLs with the same scheme, host and port as the request are returned, so that one site
 * cannot invalidate another site's responses.
 */
public final class Invalidation {

    private Invalidation() {}

    /**
     * Returns the path and query of each URL to invalidate. The list contains the request's target,
     * followed by any same-origin URLs in Location and Content-Location. It is empty if the method
     * is safe or the response is an error. Unknown methods are treated as unsafe.
     */
    public static List<String> targets(RequestHead request, ResponseHead response) {
        if (!isSuccessfulWrite(request, response)) {
            return List.of();
        }
        List<String> targets = new ArrayList<>(3);
        targets.add(request.target());
        for (String name : List.of("Location", "Content-Location")) {
            String reference = response.fields().first(name);
            String target = reference == null ? null : sameOriginTarget(request, reference);
            if (target != null && !targets.contains(target)) {
                targets.add(target);
            }
        }
        return targets;
    }

    private static boolean isSuccessfulWrite(RequestHead request, ResponseHead response) {
        return !request.isSafe() && response.status() >= 200 && response.status() < 400;
    }

    /** Returns the {@linkplain CacheGroups groups} that a successful unsafe request invalidates. */
    public static List<String> announcedGroups(RequestHead request, ResponseHead response) {
        return isSuccessfulWrite(request, response)
                ? CacheGroups.invalidatedBy(response.fields())
                : List.of();
    }

    /**
     * Returns the paths that the response to a successful unsafe request lists in Ghost's {@code
     * X-Cache-Invalidate} header. A path may have a query, and may end in an asterisk to include
     * every path with that prefix. Entries that are not paths are ignored.
     */
    public static List<String> announcedPaths(RequestHead request, ResponseHead response) {
        if (!isSuccessfulWrite(request, response)) {
            return List.of();
        }
        return Tokens.list(response.fields(), "X-Cache-Invalidate").stream()
                .filter(path -> path.startsWith("/"))
                .map(path -> UrlPath.encoded(path.split("#", 2)[0]))
                .map(path -> UrlPath.escaped(path, '%', " "))
                .toList();
    }

    /**
     * Returns whether a response redirects a request with a query to the same path with a different
     * scheme or host. Servers send such redirects before they authenticate the client, and they
     * repeat the client's query, so nothing in the Location header proves that the request
     * succeeded.
     *
     * @param scheme the scheme that the client used
     */
    public static boolean isCanonicalRedirect(
            RequestHead request, String scheme, ResponseHead response) {
        String location = response.fields().first("Location");
        if (location == null || !CacheKey.isPage(location) || !request.target().contains("?")) {
            return false;
        }
        var asSent =
                new RequestHead(request.method(), scheme, request.authority(), "/", Fields.EMPTY);
        return sameOriginTarget(asSent, location) == null
                && UrlPath.of(CacheKey.target(location))
                        .literal()
                        .equals(UrlPath.of(request.target()).literal());
    }

    /**
     * Resolves a URI reference against the request's URL (RFC 3986 §5) and returns its path and
     * query. Returns null if the reference is malformed, could be interpreted differently by
     * different servers, or points to a different origin.
     */
    static @Nullable String sameOriginTarget(RequestHead request, String reference) {
        AbsoluteUrl base = AbsoluteUrl.of(request);
        AbsoluteUrl url = base.resolve(reference);
        return url != null && url.isSameOrigin(base) ? url.target() : null;
    }
}
