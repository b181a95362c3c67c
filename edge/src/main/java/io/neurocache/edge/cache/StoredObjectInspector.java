package io.neurocache.edge.cache;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.slab.Slab;
import org.jspecify.annotations.Nullable;

/** Reads the stored objects. */
public final class StoredObjectInspector implements CacheInspector {

    private final Cache cache;
    private final ResponseStore store;

    public StoredObjectInspector(Cache cache) {
        this.cache = cache;
        this.store = cache.store;
    }

    @Override
    public @Nullable StoredObject find(String name) {
        return cache.read(
                acquire(name),
                (handle, head) ->
                        new StoredObject(
                                isFresh(name, head),
                                store.slab().storedAtMillis(handle),
                                store.bodyLength(handle)));
    }

    @Override
    public InUse inUse() {
        return new InUse(
                cache.fills.running(),
                cache.fills.unattended(),
                cache.fills.waiting(),
                store.slab().heldObjects(),
                store.pins().pinnedBytes());
    }

    private boolean isFresh(String name, StoredHead head) {
        return head.freshness().isServable(cache.clock.millis())
                && head.verdict(cache.cluster.activePurges(), CacheKey.canonical(name))
                        == Verdict.CURRENT;
    }

    /** Finds an object, fresh or not. Returns a handle with a reference or {@link Slab#NONE}. */
    private long acquire(String name) {
        String key = CacheKey.canonical(name);
        return key.isEmpty() || key.length() > Slab.MAX_KEY_BYTES
                ? Slab.NONE
                : cache.variants.acquire(key, VariantSet.ANY_ROUTE, Fields.EMPTY);
    }
}
