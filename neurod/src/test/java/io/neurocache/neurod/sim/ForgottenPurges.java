package io.neurocache.neurod.sim;

import io.neurocache.edge.model.coherence.LocalCache;
import io.neurocache.edge.model.coherence.Purge;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Watches what the cluster tells one node's cache, in order to know which uploads the node was
 * right to discard.
 *
 * <p>A node whose last checkpoint is older than the cluster's purge history must discard every
 * object that predates the history. The simulation provokes this by shrinking the history from 256
 * MiB to a few hundred bytes. More recent uploads must survive.
 */
final class ForgottenPurges implements LocalCache {
    private final LocalCache cache;
    private final LongConsumer onDiscard;

    /** Wraps a cache, and reports each log index before which it discards its objects. */
    ForgottenPurges(LocalCache cache, LongConsumer onDiscard) {
        this.cache = cache;
        this.onDiscard = onDiscard;
    }

    @Override
    public void discardBefore(long index) {
        if (cache.objectCount() > 0) {
            onDiscard.accept(index);
        }
        cache.discardBefore(index);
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
