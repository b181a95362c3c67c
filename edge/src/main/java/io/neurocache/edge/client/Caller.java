package io.neurocache.edge.client;

import io.neurocache.base.Budget;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.RedirectHost;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.UrlMap;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Standing;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the client on whose behalf a request is sent to an origin. The connection pool uses
 * this information to share connections fairly and to decide whether a request may be retried.
 *
 * @param client the key that identifies the client in a {@link Budget}
 * @param standing how the request shares an origin that has reached {@code max-requests}
 * @param login a key for the client's connection if the client uses {@linkplain
 *     #authenticatesConnection connection-based authentication}, or null otherwise. Any origin
 *     connection that carries such a request is reserved for this key.
 * @param purpose why the request is sent
 * @param urls rewrites the URLs in the request and response headers, or null to leave them
 *     unchanged
 * @param restartTimeout how long the request may wait for a restarting origin, or zero to fail
 *     immediately
 * @param redirectHosts the servers to which redirects are followed
 * @param redirectTtlSeconds the maximum lifetime of a response that was reached through a temporary
 *     redirect without caching headers
 * @param route the route that the request has matched, or null if there is none
 */
public record Caller(
        Object client,
        Standing standing,
        @Nullable Object login,
        Purpose purpose,
        @Nullable UrlMap urls,
        Duration restartTimeout,
        List<RedirectHost> redirectHosts,
        long redirectTtlSeconds,
        @Nullable Route route) {
    /** The client key for requests that no visitor has caused. */
    public static final Object EDGE = "edge";

    /** Creates a caller for a request of a visitor that does not belong to a route. */
    public Caller(Object client, @Nullable Object login) {
        this(
                client,
                Standing.KNOWN,
                login,
                Purpose.VISITOR,
                null,
                Duration.ZERO,
                List.of(),
                0,
                null);
    }

    /**
     * Creates a caller with the settings of a route. If the route is null, the request neither
     * waits for the origin to restart nor follows redirects.
     */
    public static Caller of(
            Object client,
            @Nullable Object login,
            Purpose purpose,
            @Nullable UrlMap urls,
            @Nullable Route route) {
        Duration restartTimeout =
                route == null || purpose.isOptional()
                        ? Duration.ZERO
                        : route.get(RouteKey.RESTART_TIMEOUT);
        List<RedirectHost> hosts = route == null ? List.of() : route.get(RouteKey.FOLLOW_REDIRECTS);
        long ttlSeconds = route == null ? 0 : route.storePolicy().configuredTtlSeconds();
        return new Caller(
                client,
                Standing.KNOWN,
                login,
                purpose,
                urls,
                restartTimeout,
                hosts,
                ttlSeconds,
                route);
    }

    /** Creates a caller for a request that no visitor has caused, without a route's settings. */
    public static Caller ofEdge(Purpose purpose) {
        return of(EDGE, null, purpose, null, null);
    }

    /** Returns this caller with another standing. Callers are created as known clients. */
    public Caller withStanding(Standing other) {
        return other.equals(standing)
                ? this
                : new Caller(
                        client,
                        other,
                        login,
                        purpose,
                        urls,
                        restartTimeout,
                        redirectHosts,
                        redirectTtlSeconds,
                        route);
    }

    /** Returns a copy of this caller that does not wait for a restarting origin. */
    public Caller withoutWaiting() {
        return new Caller(
                client,
                standing,
                login,
                purpose,
                urls,
                Duration.ZERO,
                redirectHosts,
                redirectTtlSeconds,
                route);
    }

    /**
     * Returns whether a request uses NTLM, Negotiate or Kerberos authentication. Origins apply such
     * credentials to all later requests on the same connection (RFC 4559 §6).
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
