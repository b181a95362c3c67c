package io.neurocache.edge.store;

import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects purges that arrive while a response is being fetched, so that the fetch cannot restore
 * purged content. Create the guard before contacting the upstream, and close it when the fetch
 * ends. The guard captures the applied log index and the key's change count, and later compares
 * them with the current state.
 *
 * <p>This class is thread-safe.
 */
public final class PurgeGuard implements AutoCloseable {
    private final KeyChanges keyChanges;
    private final KeyChanges.Count count;
    private final long initialChanges;
    private final long initialInvalidations;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ActivePurges activePurges;
    private final String key;
    private final long startIndex;
    private volatile long index;
    private final long routeIdentity;

    /**
     * The tag hashes of the new response. Until its headers arrive, this field holds the tags of
     * the response being validated, if any.
     */
    private volatile long[] tags = {};

    /**
     * Creates a guard that captures the applied log index and the key's change count.
     *
     * @param routeIdentity the identity of the route that fetches the response
     */
    public PurgeGuard(Cluster cluster, Variants variants, String key, long routeIdentity) {
        this.key = key;
        this.routeIdentity = routeIdentity;
        this.keyChanges = variants.changes();
        this.count = keyChanges.begin(key);
        this.initialChanges = count.changes();
        this.initialInvalidations = count.invalidations();
        this.activePurges = cluster.activePurges();
        this.index = cluster.appliedIndex();
        this.startIndex = Math.max(index, 0);
        count.startedAt(startIndex);
    }

    /**
     * Lowers the guard's index to the index at which a peer originally requested the response, so
     * that all later purges apply to the response. The caller must already have checked the
     * response against the purges that preceded this call.
     */
    public void lowerIndex(long earlierIndex) {
        index = Math.min(index, earlierIndex);
    }

    /** Returns the log index that had been applied when the response was requested. */
    public long index() {
        return index;
    }

    /** Returns the identity of the route that fetches the response, directly or through a peer. */
    public long routeIdentity() {
        return routeIdentity;
    }

    /** Sets the response's tag hashes. Call this as soon as they are known. */
    public void setTags(long[] newTags) {
        tags = newTags;
    }

    /** Returns the response's tag hashes. The caller must not modify the array. */
    public long[] tags() {
        return tags;
    }

    /**
     * Returns the effect of the purges that have arrived since the response was requested. If in
     * doubt, the response is reported as purged.
     */
    public Verdict verdict() {
        Verdict verdict = activePurges.verdict(index, key, tags);
        if (verdict == Verdict.CURRENT && count.invalidations() != initialInvalidations) {
            verdict = Verdict.SOFT_PURGED;
        }
        // Hard purges and PUTs of individual keys may not appear in the active purges, so detect
        // them through the change count.
        return count.changes() == initialChanges && startIndex >= activePurges.droppedIndex()
                ? verdict
                : Verdict.PURGED;
    }

    /** Returns whether later requests may use the response. */
    public boolean isCurrent() {
        return verdict() == Verdict.CURRENT;
    }

    /**
     * Returns whether the response may be published. This is false once the guard is closed,
     * because further purges would go unnoticed.
     */
    boolean mayPublish() {
        return isCurrent() && !closed.get();
    }

    /** Stops tracking the key. Subsequent calls have no effect. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            keyChanges.end(key);
        }
    }

    ActivePurges activePurges() {
        return activePurges;
    }
}
