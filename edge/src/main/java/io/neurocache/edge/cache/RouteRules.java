package io.neurocache.edge.cache;

import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.fill.FillRequest;
import io.neurocache.edge.rules.CacheControl;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.ReusePolicy;
import io.neurocache.edge.rules.StaleIfError;
import io.neurocache.edge.rules.StorePolicy;
import io.neurocache.edge.upstream.ClientRequest;
import java.time.Duration;
import java.util.Objects;

/** Translates a request's route into the parameters of the rules that decide on it. Stateless. */
final class RouteRules {
    private RouteRules() {}

    /** Returns the origins to call. */
    static OriginGroup group(CacheRequest cacheRequest) {
        return Objects.requireNonNull(cacheRequest.route(), "no route").originGroup();
    }

    /**
     * Returns the maximum time until a response head arrives, from any upstream. Enough for one
     * unreachable address and one silent one before the one that responds.
     */
    private static Duration fillTimeout(CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        return route == null
                ? RouteKey.RESPONSE_TIMEOUT.defaultValue()
                : route.get(RouteKey.CONNECT_TIMEOUT)
                        .plus(route.get(RouteKey.RESPONSE_TIMEOUT))
                        .multipliedBy(2);
    }

    /** Returns what an upstream may learn of a request. */
    static ClientRequest client(Exchange exchange, CacheRequest cacheRequest) {
        return new ClientRequest(
                cacheRequest.head(),
                cacheRequest.key(),
                cacheRequest.target(),
                cacheRequest.route(),
                exchange.visitor());
    }

    /** Returns what to fetch for a request. */
    static FillRequest toFetch(ClientRequest client, CacheRequest cacheRequest) {
        CacheControl.Request directives = CacheControl.ofRequest(client.head().fields());
        return new FillRequest(
                client,
                cacheRequest.route() == null ? null : group(cacheRequest),
                cacheRequest.routeIdentity(),
                cacheRequest.peer() != null,
                store(cacheRequest),
                reuse(cacheRequest, directives),
                fillTimeout(cacheRequest));
    }

    /** Returns what may be stored and for how long it is fresh. */
    static StorePolicy store(CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        return route == null ? StorePolicy.DEFAULT : route.storePolicy();
    }

    /**
     * Returns how stored responses may be reused for a request. A client's directives are advisory
     * (RFC 9111 §5.2.1) and ignored: otherwise anyone could force requests past a shared edge. Only
     * {@code only-if-cached} is honored, which causes less work.
     */
    static ReusePolicy reuse(CacheRequest cacheRequest, CacheControl.Request directives) {
        Route route = cacheRequest.route();
        return new ReusePolicy(
                route == null ? 0 : route.get(RouteKey.STALE_IF_ERROR).toSeconds(),
                route == null ? 0 : route.get(RouteKey.STALE_IF_UNREACHABLE).toSeconds(),
                directives.onlyIfCached()
                        ? ReusePolicy.ClientDirectives.HONOR
                        : ReusePolicy.ClientDirectives.IGNORE);
    }

    /** Returns whether a stale response may be served while no origin is reachable. */
    static boolean mayServeStale(
            CacheRequest cacheRequest,
            CacheControl.Request directives,
            Freshness stored,
            long nowMillis) {
        return StaleIfError.decide(
                        StaleIfError.Kind.BROKEN,
                        directives,
                        stored,
                        nowMillis,
                        reuse(cacheRequest, directives))
                instanceof StaleIfError.ServeStale;
    }

    /** Returns what the route asks for once stored responses may no longer be served. */
    static HitDecision.LeaseRule withoutLease(CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        return route == null || route.get(RouteKey.WHEN_PARTITIONED) == Route.WhenPartitioned.FAIL
                ? HitDecision.LeaseRule.FAIL
                : HitDecision.LeaseRule.REFETCH;
    }
}
