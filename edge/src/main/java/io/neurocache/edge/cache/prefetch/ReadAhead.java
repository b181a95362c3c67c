package io.neurocache.edge.cache.prefetch;

import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.fill.Outlook;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.store.ResponseStore;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Fetches the next URLs of a numbered sequence that a client is reading, on routes with {@code
 * prefetch: read-ahead}. {@link Walk} says which URLs come next, and {@link UrlGuesses} says how
 * many may be fetched. The rule is described for operators in docs/reference/prefetching.md.
 *
 * <p>A guess is an ordinary fill with the node's own request, so purges, peers and the sharing
 * rules apply to it. The origin does not see the client, but the fill counts toward that client's
 * limits.
 *
 * <p>This class is thread-safe. Guesses run on the event loop of the request that causes them.
 */
public final class ReadAhead {
    private static final int MAX_KEY_CHARS = 1_024;

    private final Cluster cluster;
    private final Refresher refresher;
    private final KeyHints hints;
    private final OriginAllowance allowance;
    private final OriginClient origins;
    private final Supplier<Routes> routes;
    private final UrlGuesses guesses;

    private volatile boolean isEnabled = true;

    /** Creates an instance that is enabled and has seen no requests. */
    public ReadAhead(
            EdgeContext context,
            ResponseStore store,
            Refresher refresher,
            KeyHints hints,
            OriginAllowance allowance,
            OriginClient origins,
            Supplier<Routes> routes) {
        this.cluster = context.cluster();
        this.refresher = refresher;
        this.hints = hints;
        this.allowance = allowance;
        this.origins = origins;
        this.routes = routes;
        this.guesses =
                new UrlGuesses(
                        context.clock()::millis,
                        Math.min(
                                Limits.MAX_SPECULATIVE_BODY_BYTES,
                                store.admissionWindowBytes() / 2));
    }

    /** Sets whether new guesses are made. */
    public void setEnabled(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /**
     * Follows a client's request that has passed its route's access rules. Call this on the
     * exchange's event loop.
     */
    public void requested(Exchange exchange, CacheRequest request) {
        Route route = request.route();
        if (route == null || !route.readsAhead() || !isEnabled || !isFollowed(request)) {
            return;
        }
        String key = request.key();
        var url = new NumberedUrl(CacheKey.isPage(key) ? CacheKey.target(key) : request.target());
        long[] point = url.numbers();
        if (point.length == 0) {
            return;
        }
        var reader =
                new UrlGuesses.Reader(
                        exchange.visitor().client().toString(),
                        request.head().authority() + url.shape(),
                        route.origins());
        UrlGuesses.Window window = guesses.requested(reader, key, point);
        List<long[]> next = window.size() == 0 ? List.of() : window.walk().next(window.size());
        if (next.isEmpty() || !mayFetch(exchange, request)) {
            return;
        }
        // Unless a response has been cacheable, the URLs might perform actions.
        Outlook outlook = hints.sequenceOutlook(key, route);
        if (outlook != null
                && outlook.terms().allowServingTo(request.sender())
                && outlook.fits(request.head().fields())) {
            List<CacheRequest> requests =
                    next.stream()
                            .flatMap(each -> sibling(exchange, request, url.with(each)).stream())
                            .toList();
            fetch(exchange, reader, requests, outlook);
        }
    }

    private static boolean isFollowed(CacheRequest request) {
        return request.head().method().equals("GET")
                && request.key().length() <= MAX_KEY_CHARS
                && !request.isOnlyIfCached();
    }

    private boolean mayFetch(Exchange exchange, CacheRequest request) {
        return cluster.isLeased(cluster.appliedIndex())
                && !origins.isFailing(request.group())
                && !origins.isLimited(request.group())
                && !allowance.isExceeded(exchange.visitor().address());
    }

    /** Returns the same request for another target, unless other rules apply to that target. */
    private Optional<CacheRequest> sibling(Exchange exchange, CacheRequest request, String target) {
        boolean isPage = CacheKey.isPage(request.key());
        String name = target.substring(1);
        RequestHead sent =
                exchange.request().withTarget(isPage ? target : CacheRequest.CACHE_PATH + name);
        CacheRequest other =
                isPage
                        ? CacheRequest.ofPage(
                                routes.get(),
                                sent,
                                exchange.visitor().address(),
                                exchange.visitor().scheme(),
                                UrlPath.of(target),
                                0,
                                null)
                        : CacheRequest.ofKey(
                                routes.get(), sent, exchange.visitor().address(), name, 0);
        Route route = other.route();
        if (route == null
                || !route.readsAhead()
                || route.identity() != request.routeIdentity()
                || !route.access().equals(Objects.requireNonNull(request.route()).access())
                || !isCoveredByLink(exchange, route, sent.target())) {
            return Optional.empty();
        }
        // Only the original request knows which of its headers come from a trusted proxy.
        return Optional.of(other.with(sent.withFields(request.head().fields())));
    }

    /** Returns whether the client could request a target without another signed link. */
    private static boolean isCoveredByLink(Exchange exchange, Route route, String target) {
        FolderToken token = FolderToken.find(exchange.sent().target());
        return route.access().signatures().isEmpty() || (token != null && token.covers(target));
    }

    private void fetch(
            Exchange exchange, UrlGuesses.Reader reader, List<CacheRequest> next, Outlook outlook) {
        for (CacheRequest each : next) {
            String key = each.key();
            UrlGuesses.State state = guesses.state(key);
            if (state == UrlGuesses.State.FAILED) {
                return;
            }
            CacheRequest own = each.asOwn(outlook.request(Purpose.READ_AHEAD));
            // If responses vary by the client's credentials, no anonymous request can stand in.
            boolean isUseful =
                    state == UrlGuesses.State.NONE && !own.isSignedIn() && !refresher.isFresh(own);
            UrlGuesses.Guess guess = isUseful ? guesses.tryStart(reader, key) : null;
            if (guess != null) {
                refresher.readAhead(
                        own,
                        exchange.visitor(),
                        exchange.eventLoop(),
                        bytes -> guesses.ended(reader, key, guess, bytes));
            }
        }
    }
}
