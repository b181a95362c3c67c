package io.neurocache.predict.warm;

/**
 * The {@link Warmer}'s prediction for a URL, and the decision that it would make if the URL's copy
 * expired now.
 *
 * @param lifetimeSeconds how long a new copy can be served without waiting, or 0 if the URL cannot
 *     be refreshed
 * @param chance the probability that the URL is visited during that time
 */
public record Forecast(double lifetimeSeconds, double chance, Decision decision) {
    /** Whether a URL would be refreshed and, if not, the reason. */
    public enum Decision {
        /** The URL would be refreshed, because a visit is likely. */
        REFRESH,
        /** The URL is a page that is refreshed whether or not a visit is likely. */
        KEPT_WARM,
        /** The chance of a visit is below {@link Warmer#MIN_CHANCE}. */
        UNLIKELY,
        /** What is left of the origin's allowance is reserved for URLs that rank higher. */
        NO_ALLOWANCE,
        /** Only one client has requested the URL. */
        ONE_CLIENT,
        /** The response cannot be refreshed, or its last refreshes have failed. */
        NOT_CACHEABLE,
        /** The route does not allow prefetching, or the origin is failing. */
        FORBIDDEN,
        /** Prefetching has been turned off. */
        OFF
    }
}
