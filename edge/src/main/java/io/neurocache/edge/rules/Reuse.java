package io.neurocache.edge.rules;

/**
 * Whether a stored response may be used for a matching request (RFC 9111 §4). Immutable. Decisions
 * do not allocate.
 */
public sealed interface Reuse {

    /** Serve it: it is fresh. */
    record Fresh() implements Reuse {}

    /** Serve it although it is stale. */
    record StaleServable(Allowance allowance) implements Reuse {}

    /** Validate it with the origin first. */
    record MustRevalidate(Cause cause) implements Reuse {}

    /** The client accepts only a stored response, and none is usable: respond with 504. */
    record GatewayTimeout() implements Reuse {}

    /** What permits a stale response. */
    enum Allowance {
        /** stale-while-revalidate: serve it now and revalidate in the background (RFC 5861 §3). */
        STALE_WHILE_REVALIDATE,
        /** The client's max-stale. */
        MAX_STALE
    }

    /** Why a stored response must be validated. */
    enum Cause {
        /** It is stale. */
        STALE,
        /** The response has no-cache. */
        RESPONSE_NO_CACHE,
        /** The request has no-cache. */
        REQUEST_NO_CACHE,
        /** It is older than the request's max-age. */
        REQUEST_MAX_AGE,
        /** Its remaining freshness is below the request's min-fresh. */
        REQUEST_MIN_FRESH;

        /**
         * Returns whether the request requires validation, not the response: fwd=request instead of
         * fwd=stale.
         */
        public boolean isByRequest() {
            return this == REQUEST_NO_CACHE || this == REQUEST_MAX_AGE || this == REQUEST_MIN_FRESH;
        }
    }

    /** The shared instance of {@link Fresh}. */
    Reuse FRESH = new Fresh();

    /** The shared instance of {@link GatewayTimeout}. */
    Reuse GATEWAY_TIMEOUT = new GatewayTimeout();

    /**
     * Decides whether to use a stored response that matches the request by key and Vary.
     *
     * @param request the request's directives
     */
    static Reuse decide(
            CacheControl.Request request, Freshness stored, long nowMillis, ReusePolicy policy) {
        // An estimated lifetime always yields to request directives; apt, for example, sends
        // max-age=0.
        boolean isGuess = stored.source() == Freshness.Source.HEURISTIC;
        CacheControl.Request effective = isGuess ? request : effective(request, policy);
        Reuse decision = decideBoth(effective, stored, nowMillis);
        return effective.onlyIfCached() && decision instanceof MustRevalidate
                ? GATEWAY_TIMEOUT
                : decision;
    }

    /** Returns whether a miss may be forwarded; only-if-cached forbids it (§5.2.1.7). */
    static boolean mayForward(CacheControl.Request request, ReusePolicy policy) {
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
            return Validations.REQUEST_NO_CACHE;
        }
        if (stored.alwaysValidate()) {
            return Validations.RESPONSE_NO_CACHE;
        }
        long currentAge = stored.currentAgeMillis(now);
        // Browsers send max-age=0 to reload a page, so it requires validation even at age 0.
        boolean tooOld = request.maxAge() == 0 || currentAge > request.maxAge() * 1000;
        if (request.maxAge() != CacheControl.ABSENT && tooOld) {
            return Validations.REQUEST_MAX_AGE;
        }
        long freshMillis = stored.freshnessLifetimeMillis() - currentAge;
        if (freshMillis > 0) {
            boolean longEnough = freshMillis >= request.minFresh() * 1000;
            return longEnough ? FRESH : Validations.REQUEST_MIN_FRESH;
        }
        return ofStale(request, stored, -freshMillis);
    }

    /**
     * Serves a stale response only if that is permitted and the origin does not forbid it (§4.2.4).
     */
    private static Reuse ofStale(CacheControl.Request request, Freshness stored, long staleMillis) {
        if (request.minFresh() != CacheControl.ABSENT) {
            return Validations.STALE;
        }
        if (staleMillis < stored.staleWhileRevalidateSeconds() * 1000) {
            return Validations.WHILE_REVALIDATE;
        }
        boolean anyAge = request.maxStale() == CacheControl.MAX_DELTA_SECONDS;
        boolean accepted = anyAge || staleMillis <= request.maxStale() * 1000;
        return accepted && !stored.staleForbidden() ? Validations.MAX_STALE : Validations.STALE;
    }
}

/** Shared instances, so that decisions do not allocate. */
final class Validations {
    static final Reuse STALE = new Reuse.MustRevalidate(Reuse.Cause.STALE);
    static final Reuse RESPONSE_NO_CACHE = new Reuse.MustRevalidate(Reuse.Cause.RESPONSE_NO_CACHE);
    static final Reuse REQUEST_NO_CACHE = new Reuse.MustRevalidate(Reuse.Cause.REQUEST_NO_CACHE);
    static final Reuse REQUEST_MAX_AGE = new Reuse.MustRevalidate(Reuse.Cause.REQUEST_MAX_AGE);
    static final Reuse REQUEST_MIN_FRESH = new Reuse.MustRevalidate(Reuse.Cause.REQUEST_MIN_FRESH);
    static final Reuse WHILE_REVALIDATE =
            new Reuse.StaleServable(Reuse.Allowance.STALE_WHILE_REVALIDATE);
    static final Reuse MAX_STALE = new Reuse.StaleServable(Reuse.Allowance.MAX_STALE);

    private Validations() {}
}
