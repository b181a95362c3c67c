package io.neurocache.edge.handler;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.handler.access.PasswordCheck;
import io.neurocache.edge.handler.access.RateLimiter;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UpstreamFields.Trust;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.AccessRules;
import io.neurocache.edge.model.config.AccessRules.RateLimit;
import io.neurocache.edge.model.config.FieldChanges;
import io.neurocache.edge.model.config.ForwardAuth;
import io.neurocache.edge.model.config.Redirect;
import io.neurocache.edge.model.config.RequestValues;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.SignedUrls;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Enforces a route's access rules after the route has been selected and before the request reaches
 * the cache. The settings are applied in this order:
 *
 * <ol>
 *   <li>{@code headers} registers the header changes for whichever response is sent.
 *   <li>{@code allow} and {@code deny} check the client's address.
 *   <li>{@code rate-limit} counts the request.
 *   <li>{@code signed-urls} checks the signature.
 *   <li>{@code max-upload} and {@code buffer-upload} check the length of the request body.
 *   <li>{@code basic-auth} checks the password.
 *   <li>{@code forward-auth} consults an authorization service.
 *   <li>{@code redirect} or {@code respond} answers the request without an origin.
 * </ol>
 *
 * <p>The remaining route settings are applied elsewhere. {@link CacheRequest} handles the cache key
 * and {@code request-headers}, {@code rewrite} takes effect when the origin request is built, and
 * lifetimes take effect when the response is stored.
 *
 * <p>This class is thread-safe. Each exchange is handled on its own event loop.
 */
public final class RouteGate implements AutoCloseable {
    private static final Fields BASIC =
            Fields.of("WWW-Authenticate", "Basic realm=\"site\", charset=\"UTF-8\"");

    /**
     * Keeps a private object out of any cache in front of the node, which would not ask for a
     * token.
     */
    private static final FieldChanges UNCACHEABLE =
            new FieldChanges(
                    List.of("Cache-Control", "CDN-Cache-Control", "Expires"),
                    Fields.of("Cache-Control", "private, no-store"));

    private final long startNanos;
    private final EdgeClock clock;
    private final SyntheticResponses responses;
    private final UpstreamSelector upstreams;
    private final Function<Exchange, Trust> trustOf;
    private final PasswordCheck passwordCheck;
    private final RateLimiter rateLimiter = new RateLimiter();

    /** Creates a gate, which the caller must close. */
    public RouteGate(
            SyntheticResponses responses,
            UpstreamSelector upstreams,
            Function<Exchange, Trust> trustOf,
            EdgeEnvironment environment) {
        this.trustOf = trustOf;
        this.upstreams = upstreams;
        this.clock = environment.clock();
        this.startNanos = clock.nanoTime();
        this.passwordCheck = new PasswordCheck(environment);
        this.responses = responses;
    }

    /** Returns whether a route has any settings that this class enforces. */
    static boolean hasRules(Route route) {
        return route.access().isRestricted()
                || !route.access().deny().isEmpty()
                || !route.access().rateLimits().isEmpty()
                || route.maxUploadBytes() != Long.MAX_VALUE
                || route.find(RouteKey.BUFFER_UPLOAD) != null
                || route.origins().isEmpty()
                || route.find(RouteKey.HEADERS) != null;
    }

    /**
     * Applies the route's rules to a request for a page or an object.
     *
     * @param isPrivate whether other caches must not store the response, whatever headers the route
     *     sets
     * @param next serves the request. It runs on the exchange's event loop, unless a rule has
     *     already answered the request.
     */
    void enter(Exchange exchange, CacheRequest cacheRequest, boolean isPrivate, Runnable next) {
        if (isPrivate) {
            exchange.changeResponse(_ -> UNCACHEABLE);
        }
        Route route = cacheRequest.route();
        // Skip the checks for a peer with the same route, because the peer has already performed
        // them and does not forward the password or signature.
        if (route == null || (cacheRequest.isFromEqualPeer() && !route.origins().isEmpty())) {
            next.run();
            return;
        }
        changeHeaders(exchange, cacheRequest, route, isPrivate);
        List<ForwardAuth> services = route.access().services();
        Runnable serve =
                route.origins().isEmpty()
                        ? () -> respond(exchange, cacheRequest.target(), route)
                        : next;
        admit(exchange, route, () -> askServices(exchange, cacheRequest.key(), services, serve));
    }

    private static void changeHeaders(
            Exchange exchange, CacheRequest cacheRequest, Route route, boolean isPrivate) {
        if (route.find(RouteKey.HEADERS) != null && cacheRequest.peer() == null) {
            RequestValues values = exchange.visitor().values(exchange.request());
            boolean isPage = CacheKey.isPage(cacheRequest.key());
            exchange.changeResponse(status -> {
                FieldChanges ofRoute = route.responseFields(status).expand(values);
                FieldChanges changes = isPrivate ? ofRoute.and(UNCACHEABLE) : ofRoute;
                // Keep the sandbox policy of an upload even if the route sets its own
                // Content-Security-Policy. Browsers enforce every policy that they receive.
                return isPage && !route.isDirectory()
                        ? changes
                        : changes.keeping("Content-Security-Policy");
            });
        }
    }

    /** Runs {@code next} if the client may use the route, and sends an error response otherwise. */
    private void admit(Exchange exchange, Route route, Runnable next) {
        AccessRules access = route.access();
        InetAddress client = exchange.visitor().address();
        if (!access.permits(client)) {
            responses.text(
                    exchange, 403, "Access to this page is not allowed from your IP address.");
            return;
        }
        long wait = waitNanos(access.rateLimits(), client);
        if (wait > 0) {
            long seconds = Duration.ofNanos(wait).plusMillis(999).toSeconds();
            Fields retry = Fields.of("Retry-After", Long.toString(seconds));
            responses.text(exchange, 429, "Too many requests from this address.", retry);
        } else if (!isSigned(exchange, access.signatures())) {
            responses.text(exchange, 403, "This link is invalid or has expired.");
        } else if (exchange.requestBodyLength() > route.maxUploadBytes()) {
            rejectUpload(exchange, route.maxUploadBytes());
        } else {
            if (exchange.requestBodyLength() < 0) {
                limitBodyOfUnknownLength(exchange, route);
            }
            checkPassword(exchange, access.users(), next);
        }
    }

    private boolean isSigned(Exchange exchange, List<SignedUrls> signatures) {
        return signatures.isEmpty()
                || signatures.stream()
                        .allMatch(keys -> keys.permit(exchange.sent(), clock.millis()));
    }

    private void limitBodyOfUnknownLength(Exchange exchange, Route route) {
        Long buffered = exchange.request().isGrpc() ? null : route.find(RouteKey.BUFFER_UPLOAD);
        long maxBytes =
                Math.min(route.maxUploadBytes(), buffered == null ? Long.MAX_VALUE : buffered);
        exchange.limitBody(maxBytes, () -> rejectUpload(exchange, maxBytes));
    }

    private void rejectUpload(Exchange exchange, long maxBytes) {
        String limit = Units.formatSize(maxBytes);
        responses.text(
                exchange, 413, "The request body is larger than the limit of " + limit + ".");
    }

    /**
     * Consults the {@code forward-auth} services in order, and runs {@code next} if all of them
     * approve.
     */
    private void askServices(
            Exchange exchange, String key, List<ForwardAuth> services, Runnable next) {
        if (services.isEmpty()) {
            next.run();
        } else if (!CacheKey.isPage(key)) {
            // Reject the request, because the services authorize by host and path, whereas an
            // object under /cache/ can be reached through any host.
            responses.text(
                    exchange,
                    403,
                    "This object requires authorization, so it is only available through its site's"
                            + " URL.");
        } else {
            List<ForwardAuth> rest = services.subList(1, services.size());
            Runnable approved = () -> askServices(exchange, key, rest, next);
            new AuthRequest(exchange, services.getFirst(), responses, approved)
                    .send(upstreams, trustOf.apply(exchange));
        }
    }

    /**
     * Runs {@code next} if the request's credentials satisfy every applicable {@code basic-auth}
     * rule.
     */
    private void checkPassword(Exchange exchange, List<Map<String, String>> users, Runnable next) {
        if (users.isEmpty()) {
            next.run();
            return;
        }
        Runnable rest = () -> checkPassword(exchange, users.subList(1, users.size()), next);
        String sent = exchange.request().fields().first("Authorization");
        var checked = new CompletableFuture<PasswordCheck.Result>();
        Runnable drop =
                passwordCheck.check(
                        users.getFirst(), sent, exchange.visitor().client(), checked::complete);
        if (checked.isDone()) {
            proceed(exchange, checked.resultNow(), rest);
        } else {
            exchange.setListener(_ -> drop.run());
            // Always continue in a separate task, because the result may be delivered from inside
            // the call that enqueues another request's password.
            var _ =
                    checked.thenAccept(
                            result -> exchange.execute(() -> proceed(exchange, result, rest)));
        }
    }

    private void proceed(Exchange exchange, PasswordCheck.Result result, Runnable next) {
        switch (result) {
            case PASSED -> next.run();
            case FAILED ->
                    responses.text(
                            exchange, 401, "This page requires a username and password.", BASIC);
            case OVERLOADED ->
                    responses.unavailable(
                            exchange,
                            "Too many sign-in attempts are in progress. Try again later.");
        }
    }

    /**
     * Counts a request against each limit, stopping at the first limit that rejects it. Returns how
     * long the client must wait, or 0 if the request is allowed.
     */
    private long waitNanos(List<RateLimit> limits, InetAddress client) {
        long wait = 0;
        for (int index = 0; index < limits.size() && wait == 0; index++) {
            wait = rateLimiter.acquire(limits.get(index), client, clock.nanoTime() - startNanos);
        }
        return wait;
    }

    /**
     * Sends the redirect or fixed response of a route that has no origins. A redirect always uses
     * an absolute URL, because browsers would interpret a path that begins with two slashes as a
     * different host.
     */
    private void respond(Exchange exchange, String target, Route route) {
        Redirect redirect = route.redirect();
        if (redirect == null) {
            responses.fixed(exchange, route.get(RouteKey.RESPOND));
            return;
        }
        String to = Objects.requireNonNull(redirect.change().apply(target));
        String location =
                to.startsWith("/")
                        ? exchange.visitor().scheme() + "://" + exchange.request().authority() + to
                        : to;
        responses.text(
                exchange, redirect.status(), "Use " + location, Fields.of("Location", location));
    }

    @Override
    public void close() {
        passwordCheck.close();
    }
}
