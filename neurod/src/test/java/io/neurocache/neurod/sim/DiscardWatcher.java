package io.neurocache.neurod.sim;

import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.edge.coherence.LocalCache;
import io.neurocache.edge.coherence.Purge;
import java.util.List;

/**
 * Passes the calls of the cluster on to a cache, and tells the run when the cache discards objects
 * because the cluster has forgotten purges that might cover them. Uploads are discarded too, as
 * docs/reference/http.md says, so the rule {@code UploadsStay} has to allow for that.
 *
 * <p>Only a run with a shortened purge history gets this excuse, because no run can fill a history
 * of the size that production uses.
 */
record DiscardWatcher(LocalCache cache, NodeLife life) implements LocalCache {
    @Override
    public void discardBefore(long index) {
        long objectsBefore = cache.objectCount();
        cache.discardBefore(index);
        boolean hasShortHistory = life.tuning().purgeHistoryBytes() < PurgeHistory.MAX_BYTES;
        if (hasShortHistory && cache.objectCount() < objectsBefore) {
            life.mayLoseUploads();
        }
    }

    @Override
    public long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {
        return cache.attach(owner, appliedIndex, lastIndex, droppedIndex);
    }

    @Override
    public void applied(long index) {
        cache.applied(index);
    }

    @Override
    public long objectCount() {
        return cache.objectCount();
    }

    @Override
    public int apply(long index, Purge purge) {
        return cache.apply(index, purge);
    }

    @Override
    public void prefetch(List<String> names) {
        cache.prefetch(names);
    }
}
