package io.neurocache.edge.rules;

/** Whether a stored response may be used for a matching request (RFC 9111 §4). */
public enum Reuse {
    /** Serve it: it is fresh. */
    FRESH,
    /** Serve it although it is stale, and revalidate it in the background (RFC 5861 §3). */
    STALE_WHILE_REVALIDATE,
    /** Serve it although it is stale: the client's max-stale permits that. */
    MAX_STALE,
    /** Validate it first: it is stale. */
    STALE,
    /** Validate it first: the response has no-cache. */
    RESPONSE_NO_CACHE,
    /** Validate it first: the request has no-cache. */
    REQUEST_NO_CACHE,
    /** Validate it first: it is older than the request's max-age. */
    REQUEST_MAX_AGE,
    /** Validate it first: its remaining freshness is below the request's min-fresh. */
    REQUEST_MIN_FRESH,
    /** The client accepts only a stored response, and none is usable: respond with 504. */
    GATEWAY_TIMEOUT;

    /** Returns whether it must be validated whatever the request says. */
    public boolean isExpired() {
        return this == STALE || this == RESPONSE_NO_CACHE;
    }

    private boolean needsValidation() {
        return isExpired()
                || this == REQUEST_NO_CACHE
                || this == REQUEST_MAX_AGE
                || this == REQUEST_MIN_FRESH;
    }

    /**
     * Decides whether to use a stored response that matches the request by key and Vary.
     *
     * @param request the request's directives
     */
    public static Reuse decide(
            CacheControl.Request request, Freshness stored, long nowMillis, ReusePolicy policy) {
        // An estimated lifetime always yields to request directives; apt, for example, sends
        // max-age=0.
        boolean isGuess = stored.source() == Freshness.Source.HEURISTIC;
        CacheControl.Request effective = isGuess ? request : effective(request, policy);
        Reuse decision = decideBoth(effective, stored, nowMillis);
        return effective.onlyIfCached() && decision.needsValidation() ? GATEWAY_TIMEOUT : decision;
    }

    /** Returns whether a miss may be forwarded; only-if-cached forbids it (§5.2.1.7). */
    public static boolean mayForward(CacheControl.Request request, ReusePolicy policy) {
        return !effective(request, policy).onlyIfCached();
    }

    private static CacheControl.Request effective(
            CacheControl.Request request, ReusePolicy policy) {
        return policy.clientDirectives() == ReusePolicy.ClientDirectives.HONOR
                ? request
                : CacheControl.Request.NONE;
    }

    private static Reuse decideBoth(CacheControl.Request request, Freshness stored, long now) {
        if (request.noCache()) {
            return REQUEST_NO_CACHE;
        }
        if (stored.alwaysValidate()) {
            return RESPONSE_NO_CACHE;
        }
        long currentAge = stored.currentAgeMillis(now);
        // Browsers send max-age=0 to reload a page, so it requires validation even at age 0.
        boolean tooOld = request.maxAge() == 0 || currentAge > request.maxAge() * 1000;
        if (request.maxAge() != CacheControl.ABSENT && tooOld) {
            return REQUEST_MAX_AGE;
        }
        long freshMillis = stored.freshnessLifetimeMillis() - currentAge;
        if (freshMillis > 0) {
            boolean longEnough = freshMillis >= request.minFresh() * 1000;
            return longEnough ? FRESH : REQUEST_MIN_FRESH;
        }
        return ofStale(request, stored, -freshMillis);
    }

    /**
     * Serves a stale response only if that is permitted and the origin does not forbid it (§4.2.4).
     */
    private static Reuse ofStale(CacheControl.Request request, Freshness stored, long staleMillis) {
        if (request.minFresh() != CacheControl.ABSENT) {
            return STALE;
        }
        if (staleMillis < stored.staleWhileRevalidateSeconds() * 1000) {
            return STALE_WHILE_REVALIDATE;
        }
        boolean anyAge = request.maxStale() == CacheControl.MAX_DELTA_SECONDS;
        boolean accepted = anyAge || staleMillis <= request.maxStale() * 1000;
        return accepted && !stored.staleForbidden() ? MAX_STALE : STALE;
    }
}
