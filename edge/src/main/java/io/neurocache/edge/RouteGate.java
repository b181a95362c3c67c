package io.neurocache.edge;

import io.neurocache.base.Budget;
import io.neurocache.edge.access.PasswordCheck;
import io.neurocache.edge.access.RateLimiter;
import io.neurocache.edge.cache.CacheRequest;
import io.neurocache.edge.cache.SyntheticResponses;
import io.neurocache.edge.config.AccessRules;
import io.neurocache.edge.config.AccessRules.RateLimit;
import io.neurocache.edge.config.Redirect;
import io.neurocache.edge.config.RequestValues;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Applies the rules of a route between the choice of the route and the cache, in this order:
 *
 * <ol>
 *   <li>{@code headers} are set for every response that follows;
 *   <li>{@code allow} and {@code deny} check the client's address;
 *   <li>{@code rate-limit} counts the request;
 *   <li>{@code basic-auth} checks the password;
 *   <li>{@code redirect} ends the request.
 * </ol>
 *
 * The other rules apply where their subject is decided: the cache key and {@code request-headers}
 * in {@link CacheRequest}, {@code rewrite} where a request to the origin is written, and lifetimes
 * when a response is stored.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
final class RouteGate implements AutoCloseable {
    private final long startNanos;
    private final EdgeClock clock;
    private final SyntheticResponses responses;
    private final PasswordCheck passwordCheck;
    private final RateLimiter rateLimiter = new RateLimiter();

    RouteGate(SyntheticResponses responses, EdgeEnvironment environment) {
        this.clock = environment.clock();
        this.startNanos = clock.nanoTime();
        this.passwordCheck = new PasswordCheck(environment);
        this.responses = responses;
    }

    /** Returns whether a route has any of these rules. */
    static boolean hasRules(Route route) {
        return route.access().isRestricted()
                || !route.access().rateLimits().isEmpty()
                || route.redirect() != null
                || route.find(RouteKey.HEADERS) != null;
    }

    /**
     * Applies the rules to a request for a page or an object.
     *
     * @param next serves the request; called on the exchange's event loop, unless a rule ends it
     */
    void enter(Exchange exchange, CacheRequest cacheRequest, Runnable next) {
        Route route = cacheRequest.route();
        if (route == null) {
            next.run();
            return;
        }
        if (route.find(RouteKey.HEADERS) != null && cacheRequest.peer() == null) {
            RequestValues values = exchange.visitor().values(exchange.request());
            exchange.changeResponse(status -> route.responseFields(status).expand(values));
        }
        Redirect redirect = route.redirect();
        admit(
                exchange,
                cacheRequest,
                route.access(),
                redirect == null
                        ? next
                        : () -> redirect(exchange, cacheRequest.target(), redirect));
    }

    /** Checks whether the client may use the route, and continues if it may. */
    private void admit(
            Exchange exchange, CacheRequest cacheRequest, AccessRules access, Runnable next) {
        InetAddress client = exchange.visitor().address();
        if (!access.permits(client)) {
            responses.text(exchange, 403, "This address may not use the page.");
            return;
        }
        long wait = cacheRequest.isFromEqualPeer() ? 0 : waitNanos(access.rateLimits(), client);
        if (wait > 0) {
            long seconds = Duration.ofNanos(wait).plusMillis(999).toSeconds();
            responses.text(
                    exchange,
                    429,
                    "Too many requests from this address.",
                    Fields.of("Retry-After", Long.toString(seconds)));
        } else {
            checkPassword(exchange, access.users(), client, next);
        }
    }

    /** Continues if the password is right for each rule that needs one. */
    private void checkPassword(
            Exchange exchange, List<Map<String, String>> users, InetAddress client, Runnable next) {
        if (users.isEmpty()) {
            next.run();
            return;
        }
        Login login =
                new Login(
                        exchange,
                        () ->
                                checkPassword(
                                        exchange, users.subList(1, users.size()), client, next));
        exchange.setListener(login);
        login.drop =
                passwordCheck.check(
                        users.getFirst(),
                        exchange.request().fields().first("Authorization"),
                        Budget.clientOf(client),
                        login::checked);
        login.isStarted = true;
    }

    /** A request whose password is being checked. */
    private final class Login implements Exchange.Listener {
        private final Exchange exchange;
        private final Runnable next;
        private Runnable drop = () -> {};
        private boolean isStarted;

        Login(Exchange exchange, Runnable next) {
            this.exchange = exchange;
            this.next = next;
        }

        /** Called on any thread, also while the password of another request is being queued. */
        void checked(PasswordCheck.Result result) {
            if (exchange.eventLoop().inEventLoop() && !isStarted) {
                proceed(result);
            } else {
                exchange.execute(() -> proceed(result));
            }
        }

        private void proceed(PasswordCheck.Result result) {
            switch (result) {
                case PASSED -> next.run();
                case FAILED -> askForPassword(exchange);
                case OVERLOADED ->
                        responses.unavailable(exchange, "Too many passwords are being checked.");
            }
        }

        @Override
        public void closed(boolean complete) {
            drop.run();
        }
    }

    /** Counts a request for each limit, up to the first that rejects it. */
    private long waitNanos(List<RateLimit> limits, InetAddress client) {
        long wait = 0;
        for (int index = 0; index < limits.size() && wait == 0; index++) {
            wait = rateLimiter.acquire(limits.get(index), client, clock.nanoTime() - startNanos);
        }
        return wait;
    }

    private void askForPassword(Exchange exchange) {
        responses.text(
                exchange,
                401,
                "This page needs a user name and a password.",
                Fields.of("WWW-Authenticate", "Basic realm=\"site\", charset=\"UTF-8\""));
    }

    /**
     * Sends a client elsewhere. The URL is always complete: browsers would take a path that begins
     * with two slashes for another host.
     */
    private void redirect(Exchange exchange, String target, Redirect redirect) {
        String to = redirect.change().apply(target);
        String location =
                to.startsWith("/")
                        ? exchange.visitor().scheme() + "://" + exchange.request().authority() + to
                        : to;
        responses.text(
                exchange, redirect.status(), "Use " + location, Fields.of("Location", location));
    }

    /** Stops checking passwords. */
    @Override
    public void close() {
        passwordCheck.close();
    }
}
