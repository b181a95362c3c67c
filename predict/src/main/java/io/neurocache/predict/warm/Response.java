package io.neurocache.predict.warm;

/**
 * The response to a visitor's request, or to a fetch of the {@link Warmer}.
 *
 * @param freshSeconds for how long the cache serves it from now on without a wait; 0 if it is not
 *     stored
 * @param lifetimeSeconds the same right after a refresh; 0 if it must not be refreshed
 * @param staleSeconds the last part of these times, in which a request starts a validation
 * @param waitedSeconds the time since the request arrived or the fetch started
 * @param variant distinguishes the responses that are stored under one key
 */
public record Response(
        Source source,
        double freshSeconds,
        double lifetimeSeconds,
        double staleSeconds,
        double waitedSeconds,
        long variant) {
    /** Creates the response for a key without variants that is never served stale. */
    public Response(
            Source source, double freshSeconds, double lifetimeSeconds, double waitedSeconds) {
        this(source, freshSeconds, lifetimeSeconds, 0, waitedSeconds, 0);
    }

    public enum Source {
        /** From the cache. For a fetch: it was fresh, or a visitor's request was fetching it. */
        CACHE,
        /** From the cache although it was stale. */
        STALE,
        /** From the cache of another node, without a request to the origin. */
        PEER,
        /** From the origin, also with 304 and through another node. */
        ORIGIN,
        /** From the origin, and not for the cache. Warming cannot avoid such a wait. */
        UNCACHEABLE
    }
}
