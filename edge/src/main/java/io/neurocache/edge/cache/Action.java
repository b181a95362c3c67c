package io.neurocache.edge.cache;

/**
 * The ways to handle a request for which a stored response was found. {@link RequestRules} chooses
 * the action, and {@link Lookup} carries it out.
 */
enum Action {
    /** Serve the stored response. */
    SERVE,
    /** Serve the response although it is stale. */
    SERVE_STALE,
    /** Serve the response although it is stale, and validate it in the background. */
    SERVE_AND_REVALIDATE,

    /** Do the same under {@code stale-while-revalidate: auto}, which has a budget. */
    SERVE_AUTO_STALE,

    /** Forward a hit to compare the origin's response with the stored one. Checks have a budget. */
    CHECK,

    /** Forward the request of a trial, and count it as a hit. */
    OBSERVE_HIT,

    /** Forward the request of a trial in place of {@link #SERVE_AND_REVALIDATE}. */
    OBSERVE_STALE,

    /** Forward the request of a trial in place of {@link #SERVE_AUTO_STALE}, on the same budget. */
    OBSERVE_AUTO_STALE,

    /** Forward the request of a trial, and count it as a miss. */
    OBSERVE_MISS,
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
