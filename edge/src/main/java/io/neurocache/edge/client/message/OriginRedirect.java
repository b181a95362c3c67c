package io.neurocache.edge.client.message;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import org.jspecify.annotations.Nullable;

/**
 * Corrects redirects to the port of an origin, which clients cannot reach. nginx, for example,
 * redirects from {@code /docs} to {@code http://HOST:PORT/docs/}, with the client's host but its
 * own port.
 */
public final class OriginRedirect {
    private static final String HTTP = "http://";
    private static final String HTTPS = "https://";

    private OriginRedirect() {}

    /**
     * Returns the response with the client's scheme and port in {@code Location} if that has the
     * client's host and the origin's port. Otherwise returns it unchanged.
     *
     * @param request whose authority is what the client requested, or empty
     * @param port the origin's
     */
    public static ResponseHead corrected(RequestHead request, ResponseHead response, int port) {
        @Nullable String location = response.fields().first("Location");
        if (location == null || request.authority().isEmpty()) {
            return response;
        }
        boolean isHttps = startsWith(location, HTTPS);
        if (!isHttps && !startsWith(location, HTTP)) {
            return response;
        }
        int start = isHttps ? HTTPS.length() : HTTP.length();
        String internal = HostMap.normalized(request.authority()) + ":" + port;
        int end = start + internal.length();
        boolean leadsToOrigin =
                location.regionMatches(true, start, internal, 0, internal.length())
                        && (end == location.length() || "/?#".indexOf(location.charAt(end)) >= 0)
                        && !internal.equalsIgnoreCase(request.authority());
        if (!leadsToOrigin) {
            return response;
        }
        // An application that insists on https must not be sent back to http.
        String scheme = isHttps ? HTTPS : request.scheme() + "://";
        String corrected = scheme + request.authority() + location.substring(end);
        return response.withFields(
                response.fields().toBuilder().set("Location", corrected).build());
    }

    private static boolean startsWith(String location, String scheme) {
        return location.regionMatches(true, 0, scheme, 0, scheme.length());
    }
}
