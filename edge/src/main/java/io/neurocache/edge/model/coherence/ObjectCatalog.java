package io.neurocache.edge.model.coherence;

import java.util.List;
import java.util.function.Consumer;

/**
 * The cluster-wide directory that records which nodes hold each uploaded object and each of the
 * most popular cached objects.
 *
 * <p>Implementations must be thread-safe and must not block. Each callback is called exactly once
 * within a bounded time. It may run on any thread and must return quickly. All keys are cache keys,
 * in which each character represents one byte.
 */
public interface ObjectCatalog {
    /** The maximum number of keys in a single call to {@link #locate}. */
    int MAX_BATCH = 1000;

    /**
     * Looks up objects in this node's copy of the catalog. That copy may be out of date.
     *
     * @param keys up to {@link #MAX_BATCH} keys to look up
     * @param callback receives the objects that were found, in the order of the keys. The list is
     *     empty if the catalog is unavailable.
     */
    void locate(List<String> keys, Consumer<List<Known>> callback);

    /**
     * Lists the next batch of up to {@link #MAX_BATCH} objects in the catalog. Uploaded objects are
     * included even if all of their holders have left the cluster.
     *
     * @param after the last key of the previous batch, or an empty string for the first batch
     */
    void list(String after, Consumer<List<Known>> callback);

    /**
     * Makes an upload that is staged on this node (stored but not yet visible) the current object
     * for its key. Once the outcome is confirmed, no node serves an older version, and every node
     * can find the new version in the catalog.
     *
     * @param others the IDs of the other nodes that have also staged the upload
     */
    void supersede(
            Held held, long version, List<Integer> others, Consumer<Cluster.Outcome> callback);

    /**
     * An object that this node holds.
     *
     * @param size the size of the body in bytes
     * @param checksum the CRC-32C of the body
     * @param expires when the object becomes stale, as a non-negative number of seconds since the
     *     epoch
     */
    record Held(String key, long size, int checksum, long expires) {}

    /**
     * An object that is listed in the catalog.
     *
     * <p>An uploaded object is considered valid for as long as it is listed. Its holders are
     * responsible for removing it from the catalog when it expires, because only they can tell its
     * age without relying on a wall clock.
     *
     * @param size the size of the body in bytes
     * @param holders the IDs of the nodes that hold the object, in ascending order
     * @param putIndex the log index of the PUT that uploaded the object, or 0 if it was fetched
     *     from an origin
     * @param version the version of the uploaded object, or 0 if it was fetched from an origin
     * @param isExpendable whether eviction has reduced an uploaded object to a single copy, so that
     *     its loss is not a problem
     */
    record Known(
            String key,
            long size,
            List<Integer> holders,
            long putIndex,
            long version,
            boolean isExpendable) {

        /** Returns whether the object was uploaded and at least one node still holds it. */
        public boolean isUpload() {
            return putIndex > 0 && !holders.isEmpty();
        }
    }
}
