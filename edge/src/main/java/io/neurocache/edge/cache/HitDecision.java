package io.neurocache.edge.cache;

import io.neurocache.edge.http.rules.Reuse;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;

/**
 * What to do with a request that found a stored response, given the rules of HTTP, the active
 * purges and the lease. Pure functions.
 */
enum HitDecision {
    SERVE,
    SERVE_STALE,
    /** Serve it although it is stale, and revalidate it in the background. */
    SERVE_AND_REVALIDATE,

    /** Validate it first. It may be served if the origin fails. */
    VALIDATE,
    /**
     * Fetch it again. It may have been purged, or be meant for other visitors, so it must not be
     * served after a 304 or in place of an error.
     */
    REFETCH,
    /** Remove it and treat the request as a miss. */
    REMOVE,
    /** Respond 503: it may have been purged. */
    REJECT,
    /** Respond 504: the client accepts only a stored response. */
    GATEWAY_TIMEOUT;

    /** What the lease allows, or without a lease the route. */
    enum LeaseRule {
        /** There is a lease, or it ended less than {@code stale-when-partitioned} ago. */
        SERVE,
        /** Ask upstream. */
        REFETCH,
        /** Respond with an error. */
        FAIL
    }

    /** Where a stored response can be renewed. */
    enum Source {
        ORIGIN,
        NONE
    }

    /** Decides, given a {@code reuse} that counts a soft-purged response as stale. */
    static HitDecision of(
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

    /** Returns whether the stored response is served at once. */
    boolean isHit() {
        return this == SERVE || this == SERVE_STALE || this == SERVE_AND_REVALIDATE;
    }

    /**
     * Returns the decision for a peer. A peer treats what it gets as current, so it gets nothing
     * that is stale without asking the origin.
     */
    HitDecision forPeer(Source source, boolean onlyIfCached) {
        return switch (this) {
            case SERVE_STALE, SERVE_AND_REVALIDATE ->
                    source == Source.NONE ? REJECT : onlyIfCached ? GATEWAY_TIMEOUT : VALIDATE;
            case SERVE, VALIDATE, REFETCH, REMOVE, REJECT, GATEWAY_TIMEOUT -> this;
        };
    }

    private static HitDecision leased(Reuse reuse) {
        return switch (reuse) {
            case FRESH -> SERVE;
            case STALE_WHILE_REVALIDATE -> SERVE_AND_REVALIDATE;
            case STALE, RESPONSE_NO_CACHE, REQUEST_DIRECTIVE -> VALIDATE;
            case GATEWAY_TIMEOUT -> GATEWAY_TIMEOUT;
        };
    }

    /** Decides for a response without an origin: it is served until it expires, then removed. */
    private static HitDecision withoutOrigin(Verdict verdict, Reuse reuse, LeaseRule leaseRule) {
        if (verdict != Verdict.CURRENT || reuse.isExpired()) {
            return REMOVE;
        }
        if (leaseRule != LeaseRule.SERVE) {
            return REJECT;
        }
        HitDecision decision = leased(reuse);
        return decision == VALIDATE
                ? SERVE
                : decision == SERVE_AND_REVALIDATE ? SERVE_STALE : decision;
    }
}
