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
        return Boolean.TRUE.equals(cache.read(acquire(name), (_, head) -> isFresh(name, head)));
    }

    @Override
    public boolean mayPrefetch(String name) {
        CacheRequest request = Prefetcher.request(name, cache.routes.get());
        Route route = request == null ? null : request.route();
        return !CacheKey.isConditional(name)
                && (route == null
                        || (route.mayPrefetch()
                                && !cache.upstreams.origins().isFailing(route.originGroup())));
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

    /** Returns whether an object is fresh and not in the last tenth of its lifetime. */
    boolean isYoung(CacheRequest request) {
        return Boolean.TRUE.equals(
                cache.read(
                        acquire(request.key(), request.routeIdentity()),
                        (_, head) -> {
                            Freshness freshness = head.freshness();
                            long left = freshness.ttlSeconds(cache.clock.millis());
                            long life = freshness.freshnessLifetimeMillis() / 1_000;
                            return isFresh(request.key(), head)
                                    && left > Math.max(1, life / LAST_PART);
                        }));
    }

    private boolean isFresh(String name, StoredHead head) {
        return head.freshness().isServable(cache.clock.millis())
                && head.verdict(cache.cluster.activePurges(), CacheKey.canonical(name))
                        == Verdict.CURRENT;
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
    public @Nullable TextBody text(
            String name, int id, int maxBytes, Predicate<String> isWantedType) {
        long byId = store.slab().acquireById(id);
        // Compression may have given it another ID.
        return cache.read(
                byId == Slab.NONE ? acquire(name) : byId,
                (handle, head) -> {
                    String type = head.fields().first("Content-Type");
                    boolean isWanted =
                            type != null
                                    && isWantedType.test(type)
                                    && StoredKey.cacheKey(store.slab().key(handle))
                                            .equals(CacheKey.canonical(name));
                    return type != null && isWanted
                            ? new TextBody(
                                    type,
                                    head.fields().combined("Content-Encoding"),
                                    start(handle, maxBytes))
                            : null;
                });
    }

    /** Returns the start of a body, without its compressed copies. */
    private byte[] start(long handle, int maxBytes) {
        byte[] to = new byte[(int) Math.min(maxBytes, store.bodyLength(handle))];
        Slab slab = store.slab();
        int copied = 0;
        for (int i = 0; copied < to.length; i++) {
            int length = Math.min(to.length - copied, slab.extentLength(handle, i));
            slab.buffer(slab.extentOffset(handle, i), length).get(to, copied, length);
            copied += length;
        }
        return to;
    }
}
