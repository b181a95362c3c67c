package io.neurocache.edge.model.exchange;

/** Why the cache could not serve a request. */
public enum MissReason {
    /** The stored response was stale, or had to be validated for another reason. */
    EXPIRED,
    /** The response is not stored, because of the request, the response or the route. */
    UNCACHEABLE,
    /** Nothing was stored under the key, as far as the edge remembers. */
    FIRST,
    /** Responses are stored under the key, but for other values of the fields in Vary. */
    VARIANT,
    PURGED,
    EVICTED
}
