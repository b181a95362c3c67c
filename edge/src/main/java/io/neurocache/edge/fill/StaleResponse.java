package io.neurocache.edge.fill;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.rules.CacheControl;
import io.neurocache.edge.rules.ReusePolicy;
import io.neurocache.edge.rules.StaleIfError;
import io.neurocache.edge.store.StoredHead;

/**
 * A stored response that must be validated before it is served.
 *
 * @param handle in the slab, with a reference that belongs to the owner of this record
 * @param head valid as long as that reference
 * @param fallback whether it may be served if the origin fails
 */
public record StaleResponse(long handle, StoredHead head, Fallback fallback) {
    /** Whether a stored response may replace an error. */
    public enum Fallback {
        /** If the rules of HTTP and the route allow it. */
        ALLOWED,
        /** Never, because it may have been purged. */
        FORBIDDEN
    }

    /** Decides whether a request gets it or an error, after the upstream has failed. */
    public StaleIfError decide(
            StaleIfError.Kind kind, RequestHead request, ReusePolicy policy, long nowMillis) {
        return fallback == Fallback.FORBIDDEN
                ? StaleIfError.decide(kind)
                : StaleIfError.decide(
                        kind,
                        CacheControl.ofRequest(request.fields()),
                        head.freshness(),
                        nowMillis,
                        policy);
    }
}
