package io.neurocache.edge.cache.fill;

import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;

/**
 * A stored response that must be validated before it is served.
 *
 * @param object a reference that the owner of this record must close
 * @param fallback whether the response may be served if the origin fails
 */
public record StaleResponse(ObjectRef object, Fallback fallback) {
    /** Returns the stored metadata, which remains valid until the reference is closed. */
    public StoredHead head() {
        return object.head();
    }

    /**
     * Returns whether a client may get this response while its validation is slow, as it would
     * after a timeout.
     *
     * @param fetch the fetch that would satisfy the client
     */
    boolean coversSlowness(FillRequest fetch, ActivePurges purges, long nowMillis) {
        return fallback == Fallback.ALLOWED
                && !fetch.terms().isRelayed()
                && object.isCurrent()
                && !StaleIfError.isOutage(head().status())
                && fetch.staleIfError()
                        .mayReplace(Kind.TIMEOUT.status(), head().freshness(), nowMillis)
                && !head().freshnessUnder(purges, fetch.key()).isSoftPurged();
    }

    /** Whether a stale response may be served in place of an error. */
    public enum Fallback {
        /** The response may be served if the HTTP caching rules and the route allow it. */
        ALLOWED,
        /** The response must not be served, because it may have been purged. */
        FORBIDDEN
    }
}
