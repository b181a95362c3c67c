package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.VariantName;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.rules.VaryKey;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    /** The first byte of a list's metadata. Stored heads start with another one. */
    private static final byte LIST = 2;

    private final ResponseStore store;
    private final Slab slab;
    private final int maxVariants;
    private final EdgeEnvironment environment;
    private final Object[] stripes = Stream.generate(Object::new).limit(STRIPES).toArray();

    private final KeyChanges changes = new KeyChanges();

    Variants(ResponseStore store, int maxVariants, EdgeEnvironment environment) {
        this.store = store;
        this.slab = store.slab();
        this.maxVariants = Math.min(maxVariants, VariantSet.MAX_VARIANTS);
        this.environment = environment;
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
        public byte[] key() {
            byte[] key = CacheKey.bytes(cacheKey);
            return variantId == 0 ? key : StoredKey.ofVariant(key, variantId);
        }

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
        return find(cacheKey, route, request, Slab::acquire);
    }

    /**
     * Does the same for an event loop: returns {@link Slab#COLD} instead of waiting for a disk.
     * Then call {@link #load}.
     */
    public long tryAcquire(String cacheKey, long route, Fields request) {
        return find(cacheKey, route, request, Slab::tryAcquire);
    }

    /** Reads a response on another thread. Runs {@code again} on the loop, to repeat the lookup. */
    public void load(String cacheKey, long route, Fields request, EventLoop loop, Runnable again) {
        Runnable read = () -> slab.releaseIfAny(find(cacheKey, route, request, Slab::load));
        store.disks().read(slab.volumeFor(CacheKey.bytes(cacheKey)), read, loop, again);
    }

    private long find(
            String cacheKey, long route, Fields request, ToLongBiFunction<Slab, byte[]> lookup) {
        byte[] key = CacheKey.bytes(cacheKey);
        long handle = store.ifIntact(lookup.applyAsLong(slab, key));
        if (handle == Slab.NONE || handle == Slab.COLD) {
            return handle;
        }
        MemorySegment meta = slab.meta(handle);
        boolean isList = isList(meta);
        if (!isList && (route == VariantSet.ANY_ROUTE || StoredHead.isOf(meta, route))) {
            return handle;
        }
        VariantSet.@Nullable Variant chosen = isList ? read(handle).match(route, request) : null;
        if (chosen != null) {
            // Using a variant counts as using its list.
            store.served(handle);
        }
        slab.release(handle);
        return chosen == null
                ? Slab.NONE
                : store.ifIntact(
                        lookup.applyAsLong(slab, StoredKey.ofVariant(key, chosen.variantId())));
    }

    /**
     * Finds a response of a route that is stored under a key, whatever request it is for. Returns a
     * handle with a reference or {@link Slab#NONE}.
     */
    public long acquireAny(String cacheKey, long route) {
        byte[] key = CacheKey.bytes(cacheKey);
        for (VariantSet.Variant variant : list(key).variants()) {
            if (variant.isOf(route)) {
                return store.acquireIntact(StoredKey.ofVariant(key, variant.variantId()));
            }
        }
        return acquire(cacheKey, route, Fields.EMPTY);
    }

    /** Returns how many responses are stored under a key, as far as known. */
    public int count(String cacheKey) {
        return Math.max(1, list(CacheKey.bytes(cacheKey)).variants().size());
    }

    /** Returns by which fields the responses under a key are selected, as far as known. */
    public VaryKey vary(String cacheKey) {
        List<VariantSet.Variant> known = list(CacheKey.bytes(cacheKey)).variants();
        return known.isEmpty() ? VaryKey.ANY : known.getFirst().key();
    }

    /** Returns what selects each variant of a route under a key, the most recent first. */
    public List<VaryKey> varyKeys(String cacheKey, long route) {
        return list(CacheKey.bytes(cacheKey)).variants().stream()
                .filter(variant -> variant.isOf(route))
                .map(VariantSet.Variant::key)
                .toList();
    }

    /** Returns what selects the stored response for a request. */
    public VaryKey vary(String cacheKey, long route, Fields request) {
        VariantSet.Variant chosen = list(CacheKey.bytes(cacheKey)).match(route, request);
        return chosen == null ? VaryKey.ANY : chosen.key();
    }

    /** Returns whether anything is stored under a key. */
    public boolean exists(byte[] key) {
        return slab.releaseIfAny(slab.acquire(key));
    }

    /** Returns whether an object is a list of variants and not a response. */
    boolean isList(long handle) {
        return isList(slab.meta(handle));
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
    public long publish(SlabWriter writer, Placement placement, PurgeGuard purgeGuard) {
        synchronized (lock(placement.cacheKey())) {
            if (!purgeGuard.isCurrent()) {
                return Slab.NONE;
            }
            long handle = writer.commit();
            if (handle != Slab.NONE && placement.variantId() != 0) {
                add(placement, environment.clock().millis());
            }
            return handle;
        }
    }

    /**
     * Replaces the head of a stored response, under the same condition.
     *
     * @return the updated object with a reference; {@link Slab#NONE} if it was not updated
     */
    public long renew(long handle, byte[] meta, String cacheKey, PurgeGuard purgeGuard) {
        // Under the lock, so that a purge of the key finds the old object or the new one.
        synchronized (lock(cacheKey)) {
            return purgeGuard.isCurrent() ? slab.replaceMeta(handle, meta) : Slab.NONE;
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
        synchronized (lock(cacheKey)) {
            StoredHead head = store.head(handle);
            return head != null
                    && head.verdict(activePurges, cacheKey) == Verdict.CURRENT
                    && store.isCurrent(handle)
                    && slab.releaseIfAny(publish.getAsLong());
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
        synchronized (lock(cacheKey)) {
            return slab.releaseIfAny(slab.replaceMeta(handle, head.withIndex(stale, index)));
        }
    }

    /**
     * Waits until responses that are being published are visible. Anything published later has been
     * checked against all purges that are active now.
     */
    void awaitPublishers() {
        for (Object stripe : stripes) {
            Check.invariant(!Thread.holdsLock(stripe), "a publisher would wait for itself");
            synchronized (stripe) {
                // Getting the lock is all that is needed.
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
        synchronized (lock(cacheKey)) {
            if (!isCurrent.getAsBoolean() || hasUploadAfter(key, StoredHead.of(meta).asOfIndex())) {
                return StagedPuts.Result.SUPERSEDED;
            }
            list(key).variants().forEach(variant -> remove(key, variant));
            long handle = slab.rename(staged, key, meta);
            if (handle == Slab.NONE) {
                return StagedPuts.Result.STAGED;
            }
            changes.changed(cacheKey);
            slab.release(handle);
            return StagedPuts.Result.PUBLISHED;
        }
    }

    /** Returns whether an upload of a later log entry is stored, which may not be applied yet. */
    private boolean hasUploadAfter(byte[] key, long index) {
        return slab.testAndRelease(
                slab.acquire(key),
                handle -> {
                    StoredHead head = store.head(handle);
                    return head != null && head.isUpload() && head.asOfIndex() > index;
                });
    }

    private Object lock(String cacheKey) {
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
     * @param name a cache key, which may select one response as a {@link VariantName} does
     * @param index of the purge; {@link Long#MAX_VALUE} to remove everything
     * @return whether anything was removed
     */
    public boolean purge(String name, long index) {
        String cacheKey = VariantName.object(name);
        boolean hadConditional = purgeOne(CacheKey.conditional(cacheKey), name, index);
        return purgeOne(cacheKey, name, index) || hadConditional;
    }

    private boolean purgeOne(String cacheKey, String name, long index) {
        byte[] key = CacheKey.bytes(cacheKey);
        ToLongBiFunction<Long, VaryKey> before =
                (route, vary) ->
                        VariantName.covers(name, cacheKey, route, vary) ? index : Long.MIN_VALUE;
        synchronized (lock(cacheKey)) {
            boolean isRemoved =
                    slab.volumeFor(key)
                            .guard(() -> !isSpared(key, name) && removeOlder(key, before));
            // After the removal: a fetch that does not see this change sees that the object is
            // gone.
            changes.changed(cacheKey);
            if (isRemoved) {
                store.removedKeys().purged(slab.keyHash(key));
            }
            return isRemoved;
        }
    }

    /** Returns whether an upload has replaced the origin's response that a purge names. */
    private boolean isSpared(byte[] key, String name) {
        return VariantName.isOne(name) && hasUploadAfter(key, Long.MIN_VALUE);
    }

    /** Removes variants from a list that are no longer stored, and the list if it is empty. */
    void prune(byte[] key) {
        synchronized (lock(CacheKey.text(key))) {
            // No object is older than the start of the log, so only missing variants are removed.
            slab.testAndRelease(
                    slab.acquire(key),
                    handle ->
                            isList(handle)
                                    && removeOlder(key, read(handle), (_, _) -> Long.MIN_VALUE));
        }
    }

    // ---- Lists. Changes require the lock of the key.

    private static boolean isList(MemorySegment meta) {
        return meta.byteSize() > 0 && meta.get(ValueLayout.JAVA_BYTE, 0) == LIST;
    }

    private VariantSet read(long handle) {
        byte[] meta = slab.meta(handle).asSlice(1).toArray(ValueLayout.JAVA_BYTE);
        // An unreadable list counts as empty: the next response replaces it.
        return Objects.requireNonNullElse(VariantSet.decode(meta), VariantSet.EMPTY);
    }

    /** Returns the list under a key; empty if the key has no list. */
    private VariantSet list(byte[] key) {
        long handle = slab.acquire(key);
        if (handle == Slab.NONE) {
            return VariantSet.EMPTY;
        }
        VariantSet set = isList(handle) ? read(handle) : VariantSet.EMPTY;
        slab.release(handle);
        return set;
    }

    /** Adds a committed response to the list of its key. */
    private void add(Placement placement, long nowMillis) {
        byte[] key = CacheKey.bytes(placement.cacheKey());
        VariantSet.Variant added =
                new VariantSet.Variant(
                        placement.vary(), placement.route(), placement.variantId(), nowMillis);
        VariantSet.Addition addition = list(key).with(added);
        addition.dropped().forEach(old -> remove(key, old));
        VariantSet set = addition.set();
        while (set.variants().size() > maxVariants) {
            VariantSet.Variant oldest = set.variants().getLast();
            remove(key, oldest);
            set = set.without(oldest.variantId());
        }
        write(key, set);
    }

    private void write(byte[] key, VariantSet set) {
        byte[] encoded = set.encode();
        byte[] meta = ByteBuffer.allocate(1 + encoded.length).put(LIST).put(encoded).array();
        slab.releaseIfAny(slab.writer(key, meta, 0).commit());
    }

    private void remove(byte[] key, VariantSet.Variant variant) {
        slab.remove(StoredKey.ofVariant(key, variant.variantId()));
    }

    /** Removes each response under a key that is older than its index. Returns false for none. */
    private boolean removeOlder(byte[] key, ToLongBiFunction<Long, VaryKey> index) {
        return slab.testAndRelease(
                slab.acquire(key),
                handle ->
                        isList(handle)
                                ? removeOlder(key, read(handle), index)
                                : isOlder(
                                                handle,
                                                index.applyAsLong(
                                                        VariantSet.ANY_ROUTE, VaryKey.ANY))
                                        && slab.remove(handle));
    }

    private boolean isOlder(long handle, long index) {
        StoredHead head = store.head(handle);
        return head == null || head.asOfIndex() < index;
    }

    private boolean removeOlder(byte[] key, VariantSet set, ToLongBiFunction<Long, VaryKey> index) {
        boolean removed = false;
        VariantSet kept = set;
        for (VariantSet.Variant variant : set.variants()) {
            long handle = slab.acquire(StoredKey.ofVariant(key, variant.variantId()));
            boolean lives = handle != Slab.NONE;
            if (!lives || isOlder(handle, index.applyAsLong(variant.route(), variant.key()))) {
                kept = kept.without(variant.variantId());
                removed |= lives && slab.remove(handle);
            }
            slab.releaseIfAny(handle);
        }
        if (kept.variants().isEmpty()) {
            slab.remove(key);
        } else if (kept.variants().size() < set.variants().size()) {
            write(key, kept);
        }
        return removed;
    }
}
