package io.neurocache.edge.cache;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.fill.StaleResponse;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.edge.insight.TextBody;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.slab.Slab;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the stored objects. */
public final class StoredObjectInspector implements CacheInspector {
    /** An object is prefetched again in the last tenth of its lifetime. */
    private static final int LAST_PART = 10;

    private final Cache cache;
    private final ResponseStore store;

    public StoredObjectInspector(Cache cache) {
        this.cache = cache;
        this.store = cache.store;
    }

    @Override
    public boolean isFresh(String name) {
        return test(acquire(name), head -> isFresh(name, head));
    }

    @Override
    public boolean mayPrefetch(String name) {
        Route route = Prefetcher.route(name, cache.routes.get());
        return !CacheKey.isConditional(name)
                && (route == null
                        || (route.mayPrefetch()
                                && !cache.upstreams.origins().isFailing(route.originGroup())));
    }

    @Override
    public @Nullable StoredObject find(String name) {
        long handle = acquire(name);
        if (handle == Slab.NONE) {
            return null;
        }
        Slab slab = store.slab();
        StoredHead head = StoredHead.read(slab.meta(handle));
        boolean isFresh = head != null && isFresh(name, head);
        StoredObject storedObject =
                new StoredObject(isFresh, slab.storedAtMillis(handle), store.bodyLength(handle));
        slab.release(handle);
        return storedObject;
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

    /** Returns whether an object is fresh and not in the last tenth of its lifetime. */
    boolean isYoung(CacheRequest request) {
        return test(
                acquire(request.key(), request.routeIdentity()),
                head -> {
                    Freshness freshness = head.freshness();
                    long left = freshness.ttlSeconds(cache.clock.millis());
                    long life = freshness.freshnessLifetimeMillis() / 1_000;
                    return isFresh(request.key(), head) && left > Math.max(1, life / LAST_PART);
                });
    }

    private boolean isFresh(String name, StoredHead head) {
        return head.freshness().isServable(cache.clock.millis())
                && head.verdict(cache.cluster.activePurges(), CacheKey.canonical(name))
                        == Verdict.CURRENT;
    }

    /** Tests the result of a lookup and releases it. */
    private boolean test(long handle, Predicate<StoredHead> condition) {
        if (handle == Slab.NONE) {
            return false;
        }
        StoredHead head = store.head(handle);
        boolean isMet = head != null && condition.test(head);
        store.slab().release(handle);
        return isMet;
    }

    /** Finds an object, fresh or not. Returns a handle with a reference or {@link Slab#NONE}. */
    private long acquire(String name) {
        return acquire(name, VariantSet.ANY_ROUTE);
    }

    private long acquire(String name, long route) {
        String key = CacheKey.canonical(name);
        return key.isEmpty() || key.length() > Slab.MAX_KEY_BYTES
                ? Slab.NONE
                : cache.variants.acquire(key, route, Fields.EMPTY);
    }

    /**
     * Finds a stored response to be validated; null if nothing is stored. It may have been purged.
     * End with {@link #release}.
     */
    @Nullable StaleResponse acquireStale(CacheRequest request) {
        long handle = acquire(request.key(), request.routeIdentity());
        StoredHead head = cache.headOrRelease(handle);
        return head == null
                ? null
                : new StaleResponse(handle, head, StaleResponse.Fallback.FORBIDDEN);
    }

    /** Releases the result of {@link #acquireStale}. */
    void release(@Nullable StaleResponse stale) {
        if (stale != null) {
            store.slab().release(stale.handle());
        }
    }

    @Override
    public void touch(String name) {
        long handle = acquire(name);
        if (handle != Slab.NONE) {
            store.touched(handle);
            store.slab().release(handle);
        }
    }

    @Override
    public byte @Nullable [] body(String name, int maxBytes) {
        long handle = isFresh(name) ? acquire(name) : Slab.NONE;
        if (handle == Slab.NONE) {
            return null;
        }
        Slab slab = store.slab();
        try {
            boolean isSmall = store.bodyLength(handle) <= maxBytes;
            if (!isSmall || !store.verify(handle)) {
                return null;
            }
            byte[] body = new byte[(int) store.bodyLength(handle)];
            copy(slab, handle, body);
            return body;
        } finally {
            slab.release(handle);
        }
    }

    @Override
    public @Nullable TextBody text(
            String name, int id, int maxBytes, Predicate<String> isWantedType) {
        Slab slab = store.slab();
        long handle = slab.acquireById(id);
        if (handle == Slab.NONE) {
            // Compression has given it another ID.
            handle = acquire(name);
        }
        if (handle == Slab.NONE) {
            return null;
        }
        try {
            StoredHead head = StoredHead.read(slab.meta(handle));
            String type = head == null ? null : head.fields().first("Content-Type");
            if (head == null
                    || type == null
                    || !isWantedType.test(type)
                    || !isUnder(slab.key(handle), CacheKey.canonical(name))) {
                return null;
            }
            int length = (int) Math.min(maxBytes, store.bodyLength(handle));
            byte[] body = new byte[length];
            copy(slab, handle, body);
            return new TextBody(type, head.fields().combined("Content-Encoding"), body);
        } finally {
            slab.release(handle);
        }
    }

    /** Returns whether a key in the slab is a cache key or belongs to one of its variants. */
    private static boolean isUnder(byte[] slabKey, String key) {
        return StoredKey.cacheKey(slabKey).equals(key);
    }

    private static void copy(Slab slab, long handle, byte[] to) {
        int copied = 0;
        for (int i = 0; copied < to.length; i++) {
            int length = Math.min(to.length - copied, slab.extentLength(handle, i));
            ByteBuffer extent = slab.buffer(slab.extentOffset(handle, i), length);
            extent.get(to, copied, length);
            copied += length;
        }
    }
}
