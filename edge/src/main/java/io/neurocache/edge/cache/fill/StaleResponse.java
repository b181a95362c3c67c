package io.neurocache.edge.cache.fill;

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
}
