package io.neurocache.edge.store;

import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects purges that arrive while a response is being fetched. Created before the upstream is
 * asked; it captures the applied log index and the number of changes of the key. Closed when the
 * fetch is over.
 */
public final class PurgeGuard implements AutoCloseable {
    private final KeyChanges keyChanges;
    private final KeyChanges.Count count;
    private final long initialChanges;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ActivePurges activePurges;
    private final String key;
    private final long startIndex;
    private volatile long index;
    private final long routeIdentity;

    /** The tags of the new response once its head is known, before that those of the stored one. */
    private volatile long[] tags = {};

    /**
     * Captures the applied log index and the state of the key.
     *
     * @param routeIdentity that of the route that fetches the response
     */
    public PurgeGuard(Cluster cluster, Variants variants, String key, long routeIdentity) {
        this.key = key;
        this.routeIdentity = routeIdentity;
        this.keyChanges = variants.changes();
        this.count = keyChanges.begin(key);
        this.initialChanges = count.changes();
        this.activePurges = cluster.activePurges();
        this.index = cluster.appliedIndex();
        this.startIndex = Math.max(index, 0);
        count.startedAt(startIndex);
    }

    /**
     * Lowers the index to that of a response from a peer, which requested it earlier. Purges since
     * then count. The caller must make sure that none before this call covers the response.
     */
    public void lowerIndex(long earlierIndex) {
        index = Math.min(index, earlierIndex);
    }

    /** Returns the log index as of which the response was requested. */
    public long index() {
        return index;
    }

    /** Returns the identity of the route that fetches the response, directly or through a peer. */
    public long routeIdentity() {
        return routeIdentity;
    }

    /** Sets the response's tags as soon as they are known. */
    public void setTags(long[] newTags) {
        tags = newTags;
    }

    /** Returns the tags; the caller must not change them. */
    public long[] tags() {
        return tags;
    }

    /** Returns whether a purge has covered the response since it was requested, or may have. */
    public Verdict verdict() {
        Verdict verdict = activePurges.verdict(index, key, tags);
        // Hard purges and PUTs of a key are not in the table, but they change its count.
        return count.changes() == initialChanges && startIndex >= activePurges.droppedIndex()
                ? verdict
                : Verdict.PURGED;
    }

    /** Returns whether later requests may use the response. */
    public boolean isCurrent() {
        return verdict() == Verdict.CURRENT;
    }

    /** Returns whether a disk thread may publish it. After the close, purges would go unnoticed. */
    boolean mayPublish() {
        return isCurrent() && !closed.get();
    }

    /** Stops tracking the key. Safe to call twice. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            keyChanges.end(key);
        }
    }
}
