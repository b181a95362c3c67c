package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.Storability;

/**
 * Describes what a {@link Fill} should do with an upstream response. {@link ResponseRules} chooses
 * the plan.
 */
sealed interface ResponsePlan {
    /** Store the origin's response, and stream it to all waiting requests. */
    record Store(Storability.Store response, SharingRules.Decision decision)
            implements ResponsePlan {}

    /**
     * Store only the metadata and cancel the upstream call. Separate fills will fetch the body in
     * slices.
     */
    record StoreSliced(Storability.Store response, SharingRules.Decision decision)
            implements ResponsePlan {}

    /** Store a peer's copy of an object that was uploaded with PUT. */
    record StoreUpload(Storability.Store response) implements ResponsePlan {}

    /** Update the stored response with this 304, and serve the result (RFC 9111 §4.3.4). */
    record Freshen() implements ResponsePlan {}

    /** Serve the stale response instead of this error (RFC 5861 §4). */
    record ServeStale() implements ResponsePlan {}

    /** Send the response only to the request that started the fill, without storing it. */
    record Pass(Storability.Reason reason, SharingRules.Decision decision)
            implements ResponsePlan {}
}
