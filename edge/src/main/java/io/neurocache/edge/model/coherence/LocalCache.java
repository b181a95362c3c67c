package io.neurocache.edge.model.coherence;

import java.util.List;

/**
 * The interface through which the cluster applies purges and prefetches to one node's cache. Its
 * methods are called in log order by one thread at a time. They block only when they have to scan
 * all stored objects.
 */
public interface LocalCache {
    /**
     * Associates the cache with a cluster log. This must be called before any other method.
     *
     * <p>This method removes any object that a purge in this log might fail to match. If the cache
     * was filled under a different log, all objects are removed. If it was filled under the same
     * log, the method removes the objects whose index lies beyond the end of the log.
     *
     * @param owner the ID of the log
     * @param appliedIndex the index after which log entries will be applied
     * @param lastIndex the index of the last entry in the log
     * @param droppedIndex the index of the latest purge that has been dropped from the purge
     *     history
     * @return the index up to which all purges are already reflected in the cache, which is at most
     *     {@code appliedIndex}
     */
    long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex);

    /**
     * Records that the log has been applied up to the given index. This must be called before any
     * object is stored with that index.
     */
    void applied(long index);

    long objectCount();

    /**
     * Removes all objects that were fetched before the given log index, as a substitute for
     * applying the individual purges up to that index.
     */
    void discardBefore(long index);

    /**
     * Applies a purge to every key under which this node may have stored the purged content.
     * Applying the same purge twice is harmless, because it matches only objects that are older
     * than its log entry.
     *
     * @param index the index of the purge's log entry
     * @return the number of purged keys that were in the cache, or 0 if the purge is not by key
     */
    int apply(long index, Purge purge);

    /**
     * Asks the node to prefetch objects that it has not cached yet. This is only a hint and may be
     * ignored.
     *
     * @param names keys under /cache/, or URLs of the form {@code https://host/path?query}
     */
    void prefetch(List<String> names);
}
