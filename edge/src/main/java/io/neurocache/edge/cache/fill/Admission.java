package io.neurocache.edge.cache.fill;

import io.neurocache.edge.store.ResponseStore;

/**
 * Decides whether a fetched response is stored in a cache that may be full. The eviction policy is
 * asked once: before the body is written if its length is known, and otherwise afterward.
 *
 * <p>An instance is used first by the fill's event loop, and then by a disk thread.
 */
final class Admission {
    private final ResponseStore store;
    private final FillRequest request;
    private final byte[] key;
    private final byte[] meta;
    private final boolean isRequired;
    private boolean isDecided;
    private boolean isAdmitted;

    /**
     * Creates an admission that has not been decided yet.
     *
     * @param key the response's slab key
     * @param isRequired whether the response is stored even if the policy rejects it
     */
    Admission(
            ResponseStore store, FillRequest request, byte[] key, byte[] meta, boolean isRequired) {
        this.store = store;
        this.request = request;
        this.key = key;
        this.meta = meta;
        this.isRequired = isRequired;
    }

    /**
     * Returns whether the response is rejected. The first call with a known length asks the policy,
     * and later calls return the same result. A tentative response is never rejected here.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    boolean rejects(long bodyLength) {
        if (!isDecided && bodyLength >= 0 && !request.terms().isTentative()) {
            isDecided = true;
            // The origin's cost applies even to a response from a peer, because the peer may evict
            // the object before the next request.
            isAdmitted = store.admits(key, meta, bodyLength, request.cost()) || isRequired;
        }
        return isDecided && !isAdmitted;
    }

    /**
     * Makes room for a complete response, or returns false if the response is rejected. This method
     * blocks.
     */
    boolean makeRoom(long bodyLength) {
        if (rejects(bodyLength)) {
            return false;
        }
        if (request.terms().isTentative()) {
            store.postponeAdmission(key, meta, bodyLength, request.cost());
        } else {
            store.evictFor(key, meta, bodyLength);
        }
        return true;
    }
}
