package io.neurocache.edge.rules;

/**
 * Decides how to respond when the origin fails to validate a stored response (RFC 5861 §4, RFC 9111
 * §4.2.4, §4.3.3).
 */
public enum StaleIfError {
    /** The origin responded with a {@linkplain #isFailure failure}. */
    ERROR_RESPONSE,
    /** It sent no valid response in time, or was not asked. */
    NO_RESPONSE;

    /** Returns whether the status of a response to a validation counts as a failure. */
    public static boolean isFailure(int status) {
        return status == 500 || status == 502 || status == 503 || status == 504;
    }

    /** Returns whether a stored response may be served after this kind of failure. */
    public boolean mayServe(
            CacheControl.Request request, Freshness stored, long nowMillis, ReusePolicy policy) {
        long windowSeconds = window(request, stored, policy);
        long staleMillis = stored.currentAgeMillis(nowMillis) - stored.freshnessLifetimeMillis();
        return !stored.alwaysValidate() && windowSeconds > 0 && staleMillis < windowSeconds * 1000;
    }

    /**
     * Returns the response's own duration, otherwise the longer of the client's and the route's.
     */
    private long window(CacheControl.Request request, Freshness stored, ReusePolicy policy) {
        if (stored.staleIfErrorSeconds() != CacheControl.ABSENT) {
            return stored.staleIfErrorSeconds();
        }
        // s-maxage yields to what the operator has stated, but not to a default or a client.
        boolean isAllowed = !stored.staleForbidden();
        boolean honorsClient =
                isAllowed && policy.clientDirectives() == ReusePolicy.ClientDirectives.HONOR;
        boolean isUnreachable = this == NO_RESPONSE && (isAllowed || policy.isUnreachableStated());
        long byRoute =
                Math.max(
                        policy.staleIfErrorSeconds(),
                        isUnreachable ? policy.staleIfUnreachableSeconds() : 0);
        return Math.max(honorsClient ? request.staleIfError() : 0, byRoute);
    }

    /**
     * Returns the status if there is no response and a stored one may not be served:
     * must-revalidate requires 504 (§5.2.2.2).
     *
     * @param usual the status of the failure
     */
    public static int errorStatus(int usual, Freshness stored) {
        return stored.staleForbidden() ? 504 : usual;
    }
}
