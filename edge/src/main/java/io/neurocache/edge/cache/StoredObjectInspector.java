package io.neurocache.edge.cache;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Slice;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.slab.KeyListener;
import io.neurocache.slab.Slab;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
        String key = CacheKey.canonical(name);
        return key.isEmpty() || key.length() > Slab.MAX_KEY_BYTES
                ? null
                : cache.read(
                        cache.variants.acquireAny(key, VariantSet.ANY_ROUTE),
                        (handle, head) -> describe(key, handle, head));
    }

    @Override
    public int visit(
            int from, int count, Predicate<String> wanted, Consumer<StoredObject> visitor) {
        return store.slab()
                .visit(
                        from,
                        count,
                        handle -> {
                            byte[] slabKey = store.slab().key(handle);
                            String key = StoredKey.cacheKey(slabKey);
                            StoredHead head =
                                    wanted.test(key) && !StoredKey.isPut(slabKey)
                                            ? store.head(handle)
                                            : null;
                            StoredObject object = head == null ? null : describe(key, handle, head);
                            if (object != null) {
                                visitor.accept(object);
                            }
                        });
    }

    private @Nullable StoredObject describe(String key, long handle, StoredHead head) {
        Verdict verdict = head.verdict(cache.cluster.activePurges(), key);
        if (verdict == Verdict.PURGED || Slice.isKey(key)) {
            return null;
        }
        long now = cache.clock.millis();
        return new StoredObject(
                key,
                store.objectLength(handle),
                store.checksum(handle, head),
                head.provenance() == StoredHead.Provenance.UPLOAD,
                verdict == Verdict.CURRENT && head.freshness().isServable(now),
                store.slab().storedAtMillis(handle),
                Math.max(0, now + head.freshness().ttlSeconds(now) * 1000));
    }

    @Override
    public boolean isStaged(String key) {
        return cache.stagedPuts.mayBeListed(key);
    }

    @Override
    public void watchUploads(Consumer<String> listener) {
        store.slab()
                .addKeyListener(
                        new KeyListener() {
                            @Override
                            public void added(long handle) {
                                StoredHead head = store.head(handle);
                                if (head != null
                                        && head.provenance() == StoredHead.Provenance.UPLOAD) {
                                    listener.accept(StoredKey.cacheKey(store.slab().key(handle)));
                                }
                            }

                            @Override
                            public void removed(long handle) {
                                added(handle);
                            }
                        });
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
}
