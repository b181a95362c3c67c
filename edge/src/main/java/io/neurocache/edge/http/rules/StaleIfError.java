package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;

/**
 * When a stale response is served because its origin fails (RFC 5861 §4, RFC 9111 §4.2.4, §4.3.3).
 * The operator's durations apply unless the response has its own.
 *
 * @param errorSeconds for how long after its expiry; 0 for never
 * @param unreachableSeconds the same if there is no response at all, for which RFC 9111 §4.2.4
 *     needs no permission; the longer of the two applies then
 * @param isUnreachableStated whether the operator has set that, so that it overrides s-maxage
 */
public record StaleIfError(
        long errorSeconds, long unreachableSeconds, boolean isUnreachableStated) {
    /** Only a response itself can allow it. */
    public static final StaleIfError NONE = new StaleIfError(0, 0, false);

    public StaleIfError {
        Check.argument(
                errorSeconds >= 0 && unreachableSeconds >= 0, "the duration must not be negative");
    }

    /** Returns whether a stored response may be served instead of one with this status. */
    public boolean mayReplace(int status, Freshness stored, long nowMillis) {
        boolean isFailure = status == 500 || status == 502 || status == 503 || status == 504;
        return isFailure && isWithin(errorSeconds, stored, nowMillis);
    }

    /** Returns whether it may be served if the origin sent no valid response, or was not asked. */
    public boolean mayServeUnreachable(Freshness stored, long nowMillis) {
        // s-maxage yields to what the operator has stated, but not to a default.
        long allowed = isUnreachableStated || !stored.staleForbidden() ? unreachableSeconds : 0;
        return isWithin(Math.max(errorSeconds, allowed), stored, nowMillis);
    }

    private static boolean isWithin(long routeSeconds, Freshness stored, long nowMillis) {
        long own = stored.staleIfErrorSeconds();
        long seconds = own == CacheControl.ABSENT ? routeSeconds : own;
        long staleMillis = stored.currentAgeMillis(nowMillis) - stored.freshnessLifetimeMillis();
        return !stored.alwaysValidate() && seconds > 0 && staleMillis < seconds * 1000;
    }

    /**
     * Returns the status for a failure if a stored response may not be served: must-revalidate
     * requires 504 (§5.2.2.2).
     */
    public static int errorStatus(int usual, Freshness stored) {
        return stored.staleForbidden() ? 504 : usual;
    }
}
