package io.neurocache.predict.warm;

/**
 * Describes the response to a client request or a prefetch, as reported to the {@link Warmer}.
 *
 * @param freshSeconds how much longer the cache can serve the response without waiting for the
 *     origin, or 0 if the response was not stored
 * @param lifetimeSeconds the value that {@code freshSeconds} would have immediately after a
 *     refresh, or 0 if the response must not be refreshed. It is negative if a client received a
 *     soft-purged response, whose original lifetime is unknown.
 * @param staleSeconds the length of the window at the end of the lifetime during which a request
 *     triggers a revalidation
 * @param waitedSeconds the time that has elapsed since the request arrived or the prefetch started
 * @param variant an ID that distinguishes responses that are stored under the same key
 */
public record Response(
        Source source,
        double freshSeconds,
        double lifetimeSeconds,
        double staleSeconds,
        double waitedSeconds,
        long variant) {
    /** Creates a response that has no variants and is never served stale. */
    public Response(
            Source source, double freshSeconds, double lifetimeSeconds, double waitedSeconds) {
        this(source, freshSeconds, lifetimeSeconds, 0, waitedSeconds, 0);
    }

    /** Returns a copy of this response with a different {@code lifetimeSeconds}. */
    public Response withLifetime(double seconds) {
        return new Response(source, freshSeconds, seconds, staleSeconds, waitedSeconds, variant);
    }

    /** Returns a copy of this response with a different {@code waitedSeconds}. */
    public Response withWait(double seconds) {
        return new Response(source, freshSeconds, lifetimeSeconds, staleSeconds, seconds, variant);
    }

    /** Where a response came from. */
    public enum Source {
        /**
         * The response came from the cache. For a prefetch, this means that the object was still
         * fresh or that a client request was already fetching it.
         */
        CACHE,
        /** The response came from the cache even though it was stale. */
        STALE,
        /** The response came from another node's cache, without a request to the origin. */
        PEER,
        /**
         * The response came from the origin, either directly or through another node. This includes
         * 304 responses to revalidations.
         */
        ORIGIN,
        /**
         * The response came from the origin and cannot be cached, so prefetching could not have
         * avoided the wait.
         */
        UNCACHEABLE
    }
}
