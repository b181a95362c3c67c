package io.neurocache.edge.cache;

import static io.neurocache.edge.cache.Action.BAD_GATEWAY;
import static io.neurocache.edge.cache.Action.GATEWAY_TIMEOUT;
import static io.neurocache.edge.cache.Action.REFETCH;
import static io.neurocache.edge.cache.Action.REJECT;
import static io.neurocache.edge.cache.Action.REMOVE;
import static io.neurocache.edge.cache.Action.SERVE;
import static io.neurocache.edge.cache.Action.SERVE_AND_REVALIDATE;
import static io.neurocache.edge.cache.Action.SERVE_STALE;
import static io.neurocache.edge.cache.Action.VALIDATE;

import io.neurocache.edge.http.rules.Reuse;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;

/**
 * Decides how to handle a request for which a stored response was found.
 *
 * <p>The decision is made in two stages. First, {@link #forResponse} considers the active purges,
 * the HTTP caching rules and the lease (the node's time-limited permission to serve from its
 * cache). Then {@link #forRequester} adjusts the result for the requester and the origin's health.
 * The second stage changes {@link Action#SERVE} only when a peer is refreshing its copy, so
 * ordinary hits can skip that stage.
 *
 * <p>All methods are pure functions: they do not read the clock, update counters or perform I/O.
 */
final class RequestRules {
    private RequestRules() {}

    /**
     * How requests must be handled, given the state of the lease and the route's partition
     * settings.
     */
    enum LeaseRule {
        /**
         * Serve from the cache, because the lease is valid or expired less than {@code
         * stale-when-partitioned} ago.
         */
        SERVE,
        /** Fetch the response from an upstream again. */
        REFETCH,
        /** Respond with an error. */
        FAIL
    }

    /** Whether a stored response has an origin from which it can be fetched again. */
    enum Source {
        ORIGIN,
        NONE
    }

    /** The health of the origins that serve the request's route. */
    enum OriginState {
        /** At least one origin is healthy. */
        UP,
        /** All origins are failing. */
        DOWN,
        /**
         * All origins are failing, and this request has been chosen to probe whether any has
         * recovered.
         */
        PROBE
    }

    /** What a requester gets of a response that may be served while it is revalidated. */
    enum StaleUse {
        /** The requester gets the response, which is revalidated in the background. */
        SERVE_AND_REFRESH,
        /** The requester gets the response, and causes no request to the origin. */
        SERVE_ONLY,
        /** The requester waits for the revalidation. */
        WAIT
    }

    /** The properties of a request's sender that affect the decision. */
    sealed interface Requester {}

    /**
     * A requester that is an ordinary client.
     *
     * @param acceptsStale whether the client may receive the stale response while the origins are
     *     down
     */
    record Client(boolean acceptsStale, StaleUse staleUse) implements Requester {}

    /**
     * A requester that is another node in the cluster.
     *
     * @param isDueRefresh whether the peer is refreshing its copy and the stored response is about
     *     to expire
     * @param acceptsStale whether the peer may receive the stale response while the origins are
     *     down
     */
    record Peer(
            Source source,
            boolean onlyIfCached,
            boolean isDueRefresh,
            boolean acceptsStale,
            StaleUse staleUse)
            implements Requester {}

    /**
     * Chooses an action based on the state of the stored response.
     *
     * @param verdict the result of checking the response against the active purges
     * @param reuse the result of the HTTP caching rules, treating a soft-purged response as stale
     */
    static Action forResponse(
            Verdict verdict,
            Reuse reuse,
            LeaseRule leaseRule,
            Source source,
            boolean onlyIfCached) {
        if (verdict == Verdict.PURGED) {
            return REMOVE;
        }
        if (source == Source.NONE) {
            return withoutOrigin(verdict, reuse, leaseRule);
        }

        return switch (leaseRule) {
            case SERVE -> leased(reuse);
            case REFETCH -> onlyIfCached ? GATEWAY_TIMEOUT : REFETCH;
            case FAIL -> REJECT;
        };
    }

    private static Action leased(Reuse reuse) {
        return switch (reuse) {
            case FRESH -> SERVE;
            case STALE_WHILE_REVALIDATE -> SERVE_AND_REVALIDATE;
            case STALE, RESPONSE_NO_CACHE, REQUEST_DIRECTIVE -> VALIDATE;
            case GATEWAY_TIMEOUT -> GATEWAY_TIMEOUT;
        };
    }

    /**
     * Chooses an action for a response that has no origin. Such a response is served until it
     * expires and is then removed.
     */
    private static Action withoutOrigin(Verdict verdict, Reuse reuse, LeaseRule leaseRule) {
        if (verdict != Verdict.CURRENT || reuse.isExpired()) {
            return REMOVE;
        }
        if (leaseRule != LeaseRule.SERVE) {
            return REJECT;
        }
        return switch (reuse) {
            case STALE_WHILE_REVALIDATE -> SERVE_STALE;
            case GATEWAY_TIMEOUT -> GATEWAY_TIMEOUT;
            default -> SERVE;
        };
    }

    /** Adjusts the result of {@link #forResponse} to the requester and the state of the origins. */
    static Action forRequester(Action base, Requester requester, OriginState origin) {

        return switch (requester) {
            case Client client -> forClient(base, client, origin);
            case Peer peer -> forPeer(base, peer, origin);
        };
    }

    private static Action forClient(Action base, Client client, OriginState origin) {
        if (base == SERVE_AND_REVALIDATE && client.staleUse() == StaleUse.SERVE_ONLY) {
            return SERVE_STALE;
        }
        if (base != VALIDATE) {
            return base;
        }

        if (!client.acceptsStale()) {
            return VALIDATE;
        }
        return switch (origin) {
            case UP -> VALIDATE;
            case DOWN -> SERVE_STALE;
            case PROBE -> SERVE_AND_REVALIDATE;
        };
    }

    /**
     * Adjusts an action for a peer. Peers treat the responses that they receive as current, so the
     * only stale responses that they get while the origin is available are a preset's pages.
     */
    private static Action forPeer(Action base, Peer peer, OriginState origin) {
        Action action =
                switch (base) {
                    // The peer's copy expires at the same time as this node's copy, so the peer
                    // would gain nothing by receiving this node's copy.
                    case SERVE ->
                            peer.isDueRefresh() && peer.source() == Source.ORIGIN
                                    ? renewFor(peer)
                                    : SERVE;
                    case SERVE_STALE -> renewFor(peer);
                    case SERVE_AND_REVALIDATE -> staleFor(peer);
                    default -> base;
                };
        if (action != VALIDATE || origin != OriginState.DOWN) {
            return action;
        }
        return peer.acceptsStale() ? SERVE_STALE : BAD_GATEWAY;
    }

    private static Action staleFor(Peer peer) {
        return switch (peer.staleUse()) {
            case SERVE_AND_REFRESH -> peer.onlyIfCached() ? SERVE_STALE : SERVE_AND_REVALIDATE;
            case SERVE_ONLY -> SERVE_STALE;
            case WAIT -> renewFor(peer);
        };
    }

    private static Action renewFor(Peer peer) {
        if (peer.source() == Source.NONE) {
            return REJECT;
        }
        return peer.onlyIfCached() ? GATEWAY_TIMEOUT : VALIDATE;
    }
}
