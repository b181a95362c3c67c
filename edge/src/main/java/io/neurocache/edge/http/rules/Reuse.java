package io.neurocache.edge.http.rules;

/** The decision on whether a stored response may be used for a request (RFC 9111 §4). */
public enum Reuse {
    /** The response is fresh and can be served. */
    FRESH,
    /**
     * The response is stale, but can be served while it is revalidated in the background (RFC 5861
     * §3).
     */
    STALE_WHILE_REVALIDATE,
    /** The response is stale and must be revalidated first. */
    STALE,
    /** The response must be revalidated first because it specifies {@code no-cache}. */
    RESPONSE_NO_CACHE,
    /**
     * The response must be revalidated first because of the request's {@code no-cache}, {@code
     * max-age} or {@code min-fresh} directive.
     */
    REQUEST_DIRECTIVE,
    /**
     * The response needs revalidation, but the client sent {@code only-if-cached}, so the node must
     * respond with a 504.
     */
    GATEWAY_TIMEOUT;

    /** Returns whether the response needs revalidation regardless of the request's directives. */
    public boolean isExpired() {
        return this == STALE || this == RESPONSE_NO_CACHE;
    }

    /**
     * Decides whether a stored response can be used for a request whose cache key and Vary headers
     * match it.
     *
     * <p>Request directives are advisory (RFC 9111 §5.2.1) and are normally ignored, because anyone
     * could use them to bypass the cache. They are honored if the request includes {@code
     * only-if-cached}, which never adds load on the origin. They are also honored if the response's
     * lifetime is only an estimate, so that a client such as apt can get current data with {@code
     * max-age=0}.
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
        // Browsers send max-age=0 to reload a page, so always revalidate in that case, even if the
        // age is 0.
        boolean tooOld = request.maxAge() == 0 || currentAge > request.maxAge() * 1000;
        if (request.maxAge() != CacheControl.ABSENT && tooOld) {
            return REQUEST_DIRECTIVE;
        }
        long freshMillis = stored.freshnessLifetimeMillis() - currentAge;
        if (freshMillis > 0) {
            boolean longEnough = freshMillis >= request.minFresh() * 1000;
            return longEnough ? FRESH : REQUEST_DIRECTIVE;
        }
        // Ignore max-stale. Otherwise any client could read long-expired responses, such as signed
        // links.
        return request.minFresh() == CacheControl.ABSENT
                        && -freshMillis < stored.staleWhileRevalidateSeconds() * 1000
                ? STALE_WHILE_REVALIDATE
                : STALE;
    }
}
