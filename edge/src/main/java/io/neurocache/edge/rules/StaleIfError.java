package io.neurocache.edge.rules;

/**
 * How to respond when the origin fails to validate a stored response (RFC 5861 §4, RFC 9111 §4.2.4,
 * §4.3.3). Immutable.
 */
public sealed interface StaleIfError {

    /** Serve the stale response. */
    record ServeStale() implements StaleIfError {}

    /** Forward the origin's error response. */
    record ForwardError() implements StaleIfError {}

    /**
     * Generate an error response.
     *
     * @param status 502, 503 or 504
     */
    record Generate(int status) implements StaleIfError {}

    /** How the origin failed. */
    enum Kind {
        /** It responded with 500, 502, 503 or 504. */
        ERROR_RESPONSE,
        /** The connection was refused or lost, or the response was not valid HTTP. */
        BROKEN,
        /** It did not respond in time. */
        TIMEOUT,
        /** It was not asked, because too many fetches were in progress. */
        OVERLOADED
    }

    /** Returns whether the status of a response to a validation counts as a failure. */
    static boolean isFailure(int status) {
        return StatusCodes.isServerFailure(status);
    }

    /** Decides when there is a stored response. */
    static StaleIfError decide(
            Kind kind,
            CacheControl.Request request,
            Freshness stored,
            long nowMillis,
            ReusePolicy policy) {
        return mayServeStale(kind, request, stored, nowMillis, policy)
                ? new ServeStale()
                : withoutStored(kind, stored);
    }

    /** Decides when nothing is stored. */
    static StaleIfError decide(Kind kind) {
        return switch (kind) {
            case ERROR_RESPONSE -> new ForwardError();
            case BROKEN -> new Generate(502);
            case TIMEOUT -> new Generate(504);
            case OVERLOADED -> new Generate(503);
        };
    }

    private static StaleIfError withoutStored(Kind kind, Freshness stored) {
        // must-revalidate requires 504 if the cache is disconnected (§5.2.2.2).
        boolean disconnected = kind != Kind.ERROR_RESPONSE;
        return stored.staleForbidden() && disconnected ? new Generate(504) : decide(kind);
    }

    private static boolean mayServeStale(
            Kind kind,
            CacheControl.Request request,
            Freshness stored,
            long nowMillis,
            ReusePolicy policy) {
        if (stored.alwaysValidate()) {
            return false;
        }
        long windowSeconds = window(kind, request, stored, policy);
        long staleMillis = stored.currentAgeMillis(nowMillis) - stored.freshnessLifetimeMillis();
        return windowSeconds > 0 && staleMillis < windowSeconds * 1000;
    }

    /**
     * Returns the response's own duration, otherwise the longer of the client's and the route's.
     */
    private static long window(
            Kind kind, CacheControl.Request request, Freshness stored, ReusePolicy policy) {
        if (stored.staleIfErrorSeconds() != CacheControl.ABSENT) {
            return stored.staleIfErrorSeconds();
        }
        boolean honorsClient = policy.clientDirectives() == ReusePolicy.ClientDirectives.HONOR;
        long byRoute =
                kind == Kind.ERROR_RESPONSE
                        ? policy.staleIfErrorSeconds()
                        : Math.max(
                                policy.staleIfErrorSeconds(), policy.staleIfUnreachableSeconds());
        return Math.max(honorsClient ? request.staleIfError() : 0, byRoute);
    }
}
