package io.neurocache.edge.http.rules;

/** Whether a stored response may be used for a matching request (RFC 9111 §4). */
public enum Reuse {
    /** Serve it: it is fresh. */
    FRESH,
    /** Serve it although it is stale, and revalidate it in the background (RFC 5861 §3). */
    STALE_WHILE_REVALIDATE,
    /** Validate it first: it is stale. */
    STALE,
    /** Validate it first: the response has no-cache. */
    RESPONSE_NO_CACHE,
    /** Validate it first: the request's no-cache, max-age or min-fresh rules it out. */
    REQUEST_DIRECTIVE,
    /** The client accepts only a stored response, and none is usable: respond with 504. */
    GATEWAY_TIMEOUT;

    /** Returns whether it must be validated whatever the request says. */
    public boolean isExpired() {
        return this == STALE || this == RESPONSE_NO_CACHE;
    }

    /**
     * Decides whether to use a stored response that matches the request by key and Vary.
     *
     * <p>A client's directives are advisory (§5.2.1), and anyone could force requests past a shared
     * edge with them. So they count only with only-if-cached, which causes less work, and against
     * an estimated lifetime: apt, for example, sends max-age=0.
     */
    public static Reuse decide(CacheControl.Request request, Freshness stored, long nowMillis) {
        boolean counts = request.onlyIfCached() || stored.source() == Freshness.Source.HEURISTIC;
        Reuse decision = honoring(counts ? request : CacheControl.Request.NONE, stored, nowMillis);
        boolean needsValidation = decision.isExpired() || decision == REQUEST_DIRECTIVE;
        return request.onlyIfCached() && needsValidation ? GATEWAY_TIMEOUT : decision;
    }

    static Reuse honoring(CacheControl.Request request, Freshness stored, long now) {
        if (request.noCache()) {
            return REQUEST_DIRECTIVE;
        }
        if (stored.alwaysValidate()) {
            return RESPONSE_NO_CACHE;
        }
        long currentAge = stored.currentAgeMillis(now);
        // Browsers send max-age=0 to reload a page, so it requires validation even at age 0.
        boolean tooOld = request.maxAge() == 0 || currentAge > request.maxAge() * 1000;
        if (request.maxAge() != CacheControl.ABSENT && tooOld) {
            return REQUEST_DIRECTIVE;
        }
        long freshMillis = stored.freshnessLifetimeMillis() - currentAge;
        if (freshMillis > 0) {
            boolean longEnough = freshMillis >= request.minFresh() * 1000;
            return longEnough ? FRESH : REQUEST_DIRECTIVE;
        }
        // Not for max-stale: any client could read what has long expired, such as a signed link.
        return request.minFresh() == CacheControl.ABSENT
                        && -freshMillis < stored.staleWhileRevalidateSeconds() * 1000
                ? STALE_WHILE_REVALIDATE
                : STALE;
    }
}
