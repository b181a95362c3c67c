package io.neurocache.edge.coherence;

import io.neurocache.edge.http.ReprDigest;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the cached objects of the cluster and the edges that hold them. Edges report to it.
 *
 * <p>Safe from any thread; no method blocks. Callbacks are called once, on any thread, within a
 * bounded time, and must return immediately. Keys are cache keys, each char one byte.
 */
public interface ObjectCatalog {
    /** The maximum number of objects and keys in one {@link #place} or {@link #touch}. */
    int MAX_BATCH = 1000;

    /**
     * Looks up objects in this node's copy of the catalog, which may be out of date.
     *
     * @param keys at most {@link #MAX_BATCH}
     * @param callback gets the listed objects, in the order of the keys; none if the catalog is
     *     unavailable
     */
    void locate(List<String> keys, Consumer<List<Known>> callback);

    /**
     * Lists objects from this node's copy of the catalog, ordered by key.
     *
     * @param after lists only keys after this one; empty for all
     * @param limit the maximum number of objects, from 1 to {@link #MAX_BATCH}
     * @param callback gets the objects; none at the end or if the catalog is unavailable
     */
    void list(String after, int limit, Consumer<List<Known>> callback);

    /**
     * Reports which objects this edge has stored and removed. Reports may be repeated. A report
     * from before a PUT of the key has no effect.
     *
     * @param seenIndex the log index applied here before the edge looked the objects up
     * @param placed at most {@link #MAX_BATCH}
     * @param removed keys, at most {@link #MAX_BATCH}
     * @param callback gets whether the report was committed
     */
    void place(long seenIndex, List<Held> placed, List<String> removed, Consumer<Boolean> callback);

    /**
     * Replaces the objects of all edges under a key by an upload that is staged here. When the
     * outcome is {@code Done}, no edge serves an older one, and each finds this one in the catalog.
     *
     * @param others the members that have staged it, too
     */
    void supersede(
            Held held, long version, List<Integer> others, Consumer<Cluster.Outcome> callback);

    /**
     * Reports how often objects of this edge were requested since the last report.
     *
     * @param uses at most {@link #MAX_BATCH}
     * @param callback gets whether the report was committed
     */
    void touch(List<Use> uses, Consumer<Boolean> callback);

    /**
     * The properties of an object's body.
     *
     * @param size in bytes
     * @param expires when it becomes stale, in seconds since 1970; not negative
     */
    record Content(long size, ReprDigest digest, long expires) {}

    /** An object that this edge holds. */
    record Held(String key, Content content) {}

    /**
     * How often an object was requested.
     *
     * @param times at least 1
     */
    record Use(String key, long times) {}

    /**
     * An object in the catalog.
     *
     * @param holders the members whose edges hold it, in ascending order
     * @param isHere whether this edge is one of them
     * @param putIndex the index of the log entry of the client's PUT; 0 if it was fetched
     * @param version that of the upload; 0 if it was fetched
     */
    record Known(
            String key,
            Content content,
            List<Integer> holders,
            boolean isHere,
            long putIndex,
            long version) {
        /**
         * Returns whether it is an upload that has holders and has not expired. No origin replaces
         * it.
         */
        public boolean isUpload(long nowMillis) {
            // The expiry is rounded down twice.
            return putIndex > 0 && !holders.isEmpty() && nowMillis / 1000 <= content.expires() + 1;
        }
    }
}
