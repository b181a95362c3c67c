package io.neurocache.edge.model.coherence;

import java.util.List;

/**
 * The cache of one edge, as the cluster changes it. Called by one thread at a time, in the order of
 * the cluster's log. A method blocks only if it has to visit all objects.
 */
public interface LocalCache {
    /**
     * Ties the stored objects to a log, before any other call. Removes those that its purges could
     * miss: all if they were stored with another log, and those that are newer than this one.
     *
     * @param owner identifies the log
     * @param appliedIndex the index after which the log will be applied
     * @param lastIndex the index of its last entry
     * @param droppedIndex the last purge that it no longer remembers
     * @return the index up to which no object needs a purge, at most {@code appliedIndex}
     */
    long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex);

    /** Records that the log is applied up to an index, before objects are stored as of it. */
    void applied(long index);

    long objectCount();

    /** Removes all objects as of before an index, in place of the purges up to there. */
    void discardBefore(long index);

    /**
     * Applies a purge to all keys under which this edge may have stored what it names. Applying it
     * again is harmless: it only covers older objects.
     *
     * @param index of its entry in the log
     * @return how many of the named keys were found; 0 for other purges
     */
    int apply(long index, Purge purge);

    /**
     * Prefetches objects that are not stored here. Only a hint.
     *
     * @param names each a key under /cache/ or {@code https://host/path?query}
     */
    void prefetch(List<String> names);
}
