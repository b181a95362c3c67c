package io.neurocache.edge.store;

import io.neurocache.base.Check;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.rules.VaryKey;
import io.neurocache.slab.Slab;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Stored responses by cache key, route and selecting fields (RFC 9111 §4.1). A lookup never finds
 * the response of another route.
 *
 * <p>A response without Vary is stored under the cache key. One with Vary is stored under a key of
 * its own, and the cache key holds a list of these variants, which is an object without a body.
 * Keys without variants therefore cost one lookup, and a purge removes one object: a variant that
 * is not on a list cannot be found. A {@linkplain CacheKey#conditional conditional} key always
 * holds a list, because several routes use it at the same time.
 *
 * <p>Changes to a key hold one of a few striped locks, for a lookup and an insertion; lookups take
 * no lock.
 */
public final class Variants {

    private static final int STRIPES = 64;

    private final ResponseStore store;
    private final VariantLists lists;
    private final EdgeEnvironment environment;
    private final ReentrantLock[] stripes = new ReentrantLock[STRIPES];

    private final KeyChanges changes = new KeyChanges();

    Variants(ResponseStore store, int maxVariants, EdgeEnvironment environment) {
        this.store = store;
        this.lists = new VariantLists(store, maxVariants);
        this.environment = environment;
        for (int i = 0; i < STRIPES; i++) {
            stripes[i] = new ReentrantLock();
        }
    }

    /**
     * Where to store a response.
     *
     * @param cacheKey the key that clients request
     * @param route the identity of the route that fetched it
     * @param vary the selecting request fields and their values
     * @param variantId identifies the variant; 0 if the response is stored under the cache key
     */
    public record Placement(String cacheKey, long route, VaryKey vary, long variantId) {
        /** Returns the key in the slab. */
        public byte[] key() {
            byte[] key = CacheKey.bytes(cacheKey);
            return variantId == 0 ? key : StoredKey.ofVariant(key, variantId);
        }

        /** Returns whether the response matches a request with these fields. */
        public boolean matches(Fields request) {
            return vary.matches(request);
        }
    }

    /** Chooses where to store a response, whose Vary must be usable. */
    public Placement place(String cacheKey, long route, Fields request, Fields response) {
        VaryKey vary = VaryKey.of(response, request);
        long id =
                vary.names().isEmpty() && !CacheKey.isConditional(cacheKey)
                        ? 0
                        : environment.random().nextLong() | Long.MIN_VALUE;
        return new Placement(cacheKey, route, vary, id);
    }

    /**
     * Finds the response for a request. Returns a handle with a reference or {@link Slab#NONE}.
     *
     * @param route the identity of its route, 0 if it has none; or {@link VariantSet#ANY_ROUTE}
     */
    public long acquire(String cacheKey, long route, Fields request) {
        return lists.acquire(CacheKey.bytes(cacheKey), route, request);
    }

    /**
     * Finds a response of a route that is stored under a key, whatever request it is for. Returns a
     * handle with a reference or {@link Slab#NONE}.
     */
    public long acquireAny(String cacheKey, long route) {
        return lists.acquireAny(CacheKey.bytes(cacheKey), route);
    }

    /** Returns how many responses are stored under a key, as far as known. */
    public int count(String cacheKey) {
        return Math.max(1, lists.of(CacheKey.bytes(cacheKey)).variants().size());
    }

    /** Returns by which fields the responses under a key are selected, as far as known. */
    public VaryKey vary(String cacheKey) {
        List<VariantSet.Variant> known = lists.of(CacheKey.bytes(cacheKey)).variants();
        return known.isEmpty() ? VaryKey.ANY : known.getFirst().key();
    }

    /** Returns whether anything is stored under a key. */
    public boolean exists(byte[] key) {
        return lists.exists(key);
    }

    /** Returns whether an object is a list of variants and not a response. */
    boolean isList(long handle) {
        return lists.isList(handle);
    }

    /** Returns the counts of changes by which fetches detect a purge or PUT of their key. */
    KeyChanges changes() {
        return changes;
    }

    /**
     * Publishes a fetched response, unless a purge or PUT has covered it since it was requested:
     * what the origin sent before a purge must not be found after it.
     *
     * @return a handle with a reference; {@link Slab#NONE} if it was not published
     */
    public long publish(ObjectWriter writer, Placement placement, PurgeGuard purgeGuard) {
        ReentrantLock lock = lock(placement.cacheKey());
        lock.lock();
        try {
            if (!purgeGuard.isCurrent()) {
                return Slab.NONE;
            }
            long handle = writer.commit();
            if (handle != Slab.NONE && placement.variantId() != 0) {
                lists.add(placement, environment.clock().millis());
            }
            return handle;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Replaces the head of a stored response, under the same condition.
     *
     * @return the updated object with a reference; {@link Slab#NONE} if it was not updated
     */
    public long renew(long handle, byte[] meta, String cacheKey, PurgeGuard purgeGuard) {
        // Under the lock, so that a purge of the key finds the old object or the new one.
        ReentrantLock lock = lock(cacheKey);
        lock.lock();
        try {
            return purgeGuard.isCurrent() ? store.slab().replaceMeta(handle, meta) : Slab.NONE;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Replaces a stored response by the same one with compressed copies, unless it has been
     * replaced, removed or purged.
     *
     * @param publish returns the new object with a reference, or {@link Slab#NONE}
     * @return whether it was replaced
     */
    public boolean replace(
            long handle, String cacheKey, ActivePurges activePurges, LongSupplier publish) {
        ReentrantLock lock = lock(cacheKey);
        lock.lock();
        try {
            StoredHead head = StoredHead.read(store.slab().meta(handle));
            if (head == null
                    || head.verdict(activePurges, cacheKey) != Verdict.CURRENT
                    || !store.isCurrent(handle)) {
                return false;
            }
            long replaced = publish.getAsLong();
            if (replaced == Slab.NONE) {
                return false;
            }
            store.slab().release(replaced);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes into a response that the purges up to an index have made it stale. Returns false if it
     * is gone or there is no space.
     */
    boolean markStale(long handle, StoredHead head, String cacheKey, long index, long sinceMillis) {
        Freshness stale = head.freshness().staleFrom(sinceMillis);
        if (stale.equals(head.freshness())) {
            return true;
        }
        ReentrantLock lock = lock(cacheKey);
        lock.lock();
        try {
            long renewed = store.slab().replaceMeta(handle, head.withIndex(stale, index));
            if (renewed == Slab.NONE) {
                return false;
            }
            store.slab().release(renewed);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until responses that are being published are visible. Anything published later has been
     * checked against all purges that are active now.
     */
    void awaitPublishers() {
        for (ReentrantLock stripe : stripes) {
            stripe.lock();
            try {
                Check.invariant(stripe.getHoldCount() == 1, "a publisher would wait for itself");
            } finally {
                stripe.unlock();
            }
        }
    }

    // ---- PUT.

    /**
     * Replaces everything under a key with an upload, unless something later has replaced that.
     *
     * @param staged the staged object, with a reference that remains the caller's
     * @param meta its head, as of its log entry
     * @param isCurrent whether no later purge covers it; called while no purge of the key can run
     */
    StagedPuts.Result put(long staged, byte[] meta, String cacheKey, BooleanSupplier isCurrent) {
        byte[] key = CacheKey.bytes(cacheKey);
        ReentrantLock lock = lock(cacheKey);
        lock.lock();
        try {
            if (!isCurrent.getAsBoolean() || hasUploadAfter(key, StoredHead.of(meta).asOfIndex())) {
                return StagedPuts.Result.SUPERSEDED;
            }
            lists.removeVariants(key);
            long handle = store.slab().rename(staged, key, meta);
            if (handle == Slab.NONE) {
                return StagedPuts.Result.STAGED;
            }
            changes.changed(cacheKey);
            store.slab().release(handle);
            return StagedPuts.Result.PUBLISHED;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether an upload of a later log entry is stored, which may not be applied yet. */
    private boolean hasUploadAfter(byte[] key, long index) {
        long handle = store.acquire(key);
        if (handle == Slab.NONE) {
            return false;
        }
        StoredHead head = StoredHead.read(store.slab().meta(handle));
        boolean isLater =
                head != null
                        && head.provenance() == StoredHead.Provenance.UPLOAD
                        && head.asOfIndex() > index;
        store.slab().release(handle);
        return isLater;
    }

    private ReentrantLock lock(String cacheKey) {
        return stripes[cacheKey.hashCode() & (STRIPES - 1)];
    }

    // ---- Purge.

    /** Removes everything stored under a key. Returns whether there was anything. */
    public boolean remove(String cacheKey) {
        return purge(cacheKey, Long.MAX_VALUE);
    }

    /**
     * Removes what any route has stored for a key as of before a purge. Newer objects stay, because
     * the last entries of the log are applied again after a restart.
     *
     * @param index of the purge; {@link Long#MAX_VALUE} to remove everything
     * @return whether anything was removed
     */
    public boolean purge(String cacheKey, long index) {
        boolean hadConditional = purgeOne(CacheKey.conditional(cacheKey), index);
        return purgeOne(cacheKey, index) || hadConditional;
    }

    private boolean purgeOne(String cacheKey, long index) {
        byte[] key = CacheKey.bytes(cacheKey);
        ReentrantLock lock = lock(cacheKey);
        lock.lock();
        try {
            boolean isRemoved = lists.removeOlder(key, index);
            // After the removal: a fetch that does not see this change sees that the object is
            // gone.
            changes.changed(cacheKey);
            if (isRemoved) {
                store.removedKeys().purged(store.slab().keyHash(key));
            }
            return isRemoved;
        } finally {
            lock.unlock();
        }
    }

    /** Removes variants from a list that are no longer stored, and the list if it is empty. */
    void prune(byte[] key) {
        ReentrantLock lock = lock(CacheKey.text(key));
        lock.lock();
        try {
            lists.prune(key);
        } finally {
            lock.unlock();
        }
    }
}
