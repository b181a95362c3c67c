package io.neurocache.cluster.server;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's lease for its next process. A lease must not outlive the clock that it refers to,
 * nor writes to the cache that were not synced: both end when the machine stops.
 */
interface LeaseStore {
    /**
     * What a process leaves to the next one.
     *
     * @param index of a committed entry, at least the last that the node has acknowledged
     * @param term of that entry; 0 if it is unknown
     */
    record Saved(long endNanos, long staleNanos, long index, long term) {}

    /** Returns the last that was saved; null if nothing was saved, or if it may not be the last. */
    @Nullable Saved load();

    /** Replaces it. After this call, {@link #load} never returns an earlier one. */
    void save(Saved lease);
}
