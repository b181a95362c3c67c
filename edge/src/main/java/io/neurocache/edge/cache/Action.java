package io.neurocache.edge.cache;

/**
 * The ways to handle a request for which a stored response was found. {@link RequestRules} chooses
 * the action, and {@link Lookup} carries it out.
 */
public enum Action {
    /** Serve the stored response. */
    SERVE,
    /** Serve the response although it is stale. */
    SERVE_STALE,
    /** Serve the response although it is stale, and validate it in the background. */
    SERVE_AND_REVALIDATE,

    /** Validate the response first. The stale response may still be served if the origin fails. */
    VALIDATE,
    /**
     * Fetch the response again. The stored response may have been purged. It must therefore never
     * be served, even after a 304 or in place of an error.
     */
    REFETCH,
    /** Remove the response, and treat the request as a miss. */
    REMOVE,
    /** Respond with 503, because the response may have been purged. */
    REJECT,
    /**
     * Respond with 504, because the request is {@code only-if-cached} and the stored response does
     * not satisfy it.
     */
    GATEWAY_TIMEOUT,
    /**
     * Respond with 502 immediately, so that the requesting peer can contact the origin directly or
     * serve its own copy.
     */
    BAD_GATEWAY
}
