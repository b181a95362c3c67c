package io.neurocache.edge.client;

import io.neurocache.base.Budget;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.UrlMap;
import org.jspecify.annotations.Nullable;

/**
 * The client for which a request is sent to an origin.
 *
 * @param client its key in a {@link Budget}
 * @param login identifies its connection if it {@linkplain #authenticatesConnection authenticates
 *     connections}; otherwise null. Connections to origins that it uses are then its own
 * @param isPrefetch whether no visitor waits. Such a request is sent only once, and an origin that
 *     drops it may still serve visitors
 * @param urls maps the URLs in the fields of the request and the response; null to keep them
 */
public record Caller(
        Object client, @Nullable Object login, boolean isPrefetch, @Nullable UrlMap urls) {
    /** The edge itself. */
    public static final Caller EDGE = new Caller("edge", null);

    /** Creates a caller that does not prefetch and maps no URLs. */
    public Caller(Object client, @Nullable Object login) {
        this(client, login, false, null);
    }

    /**
     * Returns whether a request has credentials that origins apply to all later requests on its
     * connection (RFC 4559 §6).
     */
    public static boolean authenticatesConnection(RequestHead request) {
        for (String value : request.fields().all("Authorization")) {
            if (hasScheme(value, "NTLM")
                    || hasScheme(value, "Negotiate")
                    || hasScheme(value, "Kerberos")) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasScheme(String credentials, String scheme) {
        return credentials.regionMatches(true, 0, scheme, 0, scheme.length());
    }
}
