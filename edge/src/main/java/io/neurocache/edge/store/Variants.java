package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.http.rules.VariantSet;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.KeyPurges.KeyPurge;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.Volume;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up, publishes and purges stored responses by cache key, route and the request headers
 * listed in {@code Vary} (RFC 9111 §4.1). A lookup never returns a response that was fetched by a
 * different route.
 *
 * <p>A response without {@code Vary} is stored directly under its cache key. A response with {@code
 * Vary} is stored under a separate key, and the cache key instead holds a <i>variant list</i>,
 * which is an object without a body. Keys without variants therefore need only one lookup. Removing
 * the list is enough to purge a key, because unlisted variants cannot be found. A {@linkplain
 * CacheKey#conditional conditional} key always holds a list, because several routes share it. A
 * response without {@code Vary} is also listed if its key has variants for {@link KeyedFields}, so
 * that neither displaces the other.
 *
 * <p>This class is thread-safe. Changes to a key hold a striped per-volume lock and may block on
 * disk I/O, whereas lookups and purges do not take that lock. Instead, a purge remains {@linkplain
 * KeyPurges pending} until a disk thread or the next change to the key removes the affected
 * objects.
 */
public final class Variants {
    private static final int STRIPES = 64;

    /**
     * The first byte of a variant list's metadata, which distinguishes it from a {@link
     * StoredHead}.
     */
    private static final byte LIST = 2;

    private final ResponseStore store;
    private final Slab slab;
    private final int maxVariants;
    private final EdgeEnvironment environment;
    private final SteadyClock clock;
    private final Map<Volume, Object[]> stripes = new LinkedHashMap<>();
    private final KeyPurges pending = new KeyPurges();

    private final KeyChanges changes = new KeyChanges();

    Variants(ResponseStore store, int maxVariants, EdgeEnvironment environment, SteadyClock clock) {
        this.clock = clock;
        this.store = store;
        this.slab = store.slab();
        this.maxVariants = Math.min(maxVariants, VariantSet.MAX_VARIANTS);
        this.environment = environment;
        for (Volume volume : slab.volumes()) {
            stripes.put(volume, Stream.generate(Object::new).limit(STRIPES).toArray());
        }
    }

    /**
     * Describes where a response is to be stored.
     *
     * @param cacheKey the key that clients request
     * @param route the identity of the route that fetched the response
     * @param vary the names and values of the request headers that select the response
     * @param variantId the variant's ID, or 0 if the response is stored directly under the cache
     *     key
     */
    public record Placement(String cacheKey, long route, VaryKey vary, long variantId) {
        public byte[] key() {
            byte[] key = CacheKey.bytes(cacheKey);
            return variantId == 0 ? key : StoredKey.ofVariant(key, variantId);
        }

        /**
         * Returns whether a request selects this variant. Slices and uploaded objects have no
         * variants, so they match every request.
         */
        public boolean matches(StoredHead response, Fields request) {
            return vary.matches(request) || response.isUpload() || Slice.isKey(cacheKey);
        }
    }

    /**
     * Chooses where to store a response. Its {@code Vary} header must satisfy {@link
     * VaryKey#isUsable}.
     */
    public Placement place(String cacheKey, long route, Fields request, Fields response) {
        VaryKey vary = VaryKey.of(response, request);
        long id =
                vary.names().isEmpty()
                                && !CacheKey.isConditional(cacheKey)
                                && !hasKeyedVariant(cacheKey)
                        ? 0
                        : newVariantId();
        return new Placement(cacheKey, route, vary, id);
    }

    /**
     * Checks a key's variant list without blocking. The lookup that missed has just read the list,
     * so it is normally in memory.
     */
    private boolean hasKeyedVariant(String cacheKey) {
        long found = slab.tryAcquire(CacheKey.bytes(cacheKey));
        return found != Slab.COLD
                && slab.testAndRelease(
                        found,
                        handle ->
                                isList(handle)
                                        && read(handle).variants().stream()
                                                .anyMatch(each -> each.key().needsKeyedField()));
    }

    private long newVariantId() {
        return environment.random().nextLong() | Long.MIN_VALUE;
    }

    /**
     * Finds the stored response for a request. This method may block on disk I/O.
     *
     * @param route the identity of the request's route, 0 if it has none, or {@link
     *     VariantSet#ANY_ROUTE}
     * @return a reference that the caller must close, or null if no response is stored
     */
    public @Nullable ObjectRef acquire(String cacheKey, long route, Fields request) {
        return store.adopt(find(cacheKey, route, request, Slab::acquire));
    }

    /** Like {@link #acquire}, but never blocks, so it is safe to call on an event loop. */
    public Acquired tryAcquire(String cacheKey, long route, Fields request) {
        long handle = find(cacheKey, route, request, Slab::tryAcquire);
        // A pending invalidation hides the response only until load() has marked it.
        if (handle == Slab.COLD || (handle == Slab.NONE && isInvalidating(cacheKey))) {
            return Acquired.Nothing.ON_DISK;
        }
        ObjectRef object = store.adopt(handle);
        return object == null ? Acquired.Nothing.ABSENT : object;
    }

    /**
     * Loads a response into memory on a disk thread, and then runs {@code again} on the event loop
     * so that the caller can repeat its lookup.
     */
    public void load(String cacheKey, long route, Fields request, EventLoop loop, Runnable again) {
        Runnable read =
                () -> {
                    if (isInvalidating(cacheKey)) {
                        finishPurges(cacheKey);
                    }
                    slab.releaseIfAny(find(cacheKey, route, request, Slab::load));
                };
        store.disks().read(slab.volumeFor(CacheKey.bytes(cacheKey)), read, loop, again);
    }

    private long find(
            String cacheKey, long route, Fields request, ToLongBiFunction<Slab, byte[]> lookup) {
        byte[] key = CacheKey.bytes(cacheKey);
        // Read the pending purges before acquiring the object, because a purge stops being pending
        // as soon as its objects are removed.
        List<KeyPurge> purges = pending.of(cacheKey);
        long handle = store.ifIntact(lookup.applyAsLong(slab, key));
        if (handle == Slab.NONE || handle == Slab.COLD) {
            return handle;
        }
        MemorySegment meta = slab.meta(handle);
        boolean isList = isList(meta);
        if (!isList
                && (route == VariantSet.ANY_ROUTE
                        || (StoredHead.isOf(meta, route) && suits(cacheKey, meta, request)))) {
            return unlessPurged(handle, null, purges);
        }
        VariantSet.@Nullable Variant chosen = isList ? read(handle).match(route, request) : null;
        if (chosen != null) {
            // Record a hit on the variant list as well, so that it is not evicted before its
            // variants.
            store.served(handle);
        }
        slab.release(handle);
        if (chosen == null) {
            return Slab.NONE;
        }
        handle = lookup.applyAsLong(slab, StoredKey.ofVariant(key, chosen.variantId()));
        return unlessPurged(store.ifIntact(handle), chosen, purges);
    }

    /** Returns whether a response that is stored directly under its key may answer a request. */
    private static boolean suits(String cacheKey, MemorySegment meta, Fields request) {
        StoredHead head = KeyedFields.names(request).isEmpty() ? null : StoredHead.read(meta);
        return head == null
                || new Placement(
                                cacheKey,
                                head.routeIdentity(),
                                VaryKey.ofUnvaried(head.fields()),
                                0)
                        .matches(head, request);
    }

    /**
     * Returns the given lookup result, unless a pending purge matches it. In that case, releases
     * the handle and returns {@link Slab#NONE}.
     */
    private long unlessPurged(
            long handle, VariantSet.@Nullable Variant variant, List<KeyPurge> purges) {
        if (purges.isEmpty()
                || handle == Slab.NONE
                || handle == Slab.COLD
                || !isMatchedByPurge(handle, variant, purges)) {
            return handle;
        }
        slab.release(handle);
        return Slab.NONE;
    }

    private boolean isMatchedByPurge(
            long handle, VariantSet.@Nullable Variant variant, List<KeyPurge> purges) {
        return purges.stream().anyMatch(purge -> purge.covers(store.head(handle), variant));
    }

    /**
     * Finds any variant that is stored for the key and route, regardless of request headers.
     * Returns a reference that the caller must close, or null if there is none.
     */
    public @Nullable ObjectRef acquireAny(String cacheKey, long route) {
        byte[] key = CacheKey.bytes(cacheKey);
        List<KeyPurge> purges = pending.of(cacheKey);
        for (VariantSet.Variant variant : list(key).variants()) {
            if (variant.isOf(route)) {
                long handle = store.acquireIntact(StoredKey.ofVariant(key, variant.variantId()));
                return store.adopt(unlessPurged(handle, variant, purges));
            }
        }
        return acquire(cacheKey, route, Fields.EMPTY);
    }

    /** Returns the number of variants listed for a key, or 1 if the key has no variant list. */
    public int count(String cacheKey) {
        return Math.max(1, list(CacheKey.bytes(cacheKey)).variants().size());
    }

    /**
     * Returns the request headers that select the key's most recent variant, or {@link VaryKey#ANY}
     * if no variants are known.
     */
    public VaryKey vary(String cacheKey) {
        List<VariantSet.Variant> known = list(CacheKey.bytes(cacheKey)).variants();
        return known.isEmpty() ? VaryKey.ANY : known.getFirst().key();
    }

    /** Returns the Vary key of each variant stored for the key and route, most recent first. */
    public List<VaryKey> varyKeys(String cacheKey, long route) {
        return list(CacheKey.bytes(cacheKey)).variants().stream()
                .filter(variant -> variant.isOf(route))
                .map(VariantSet.Variant::key)
                .toList();
    }

    /**
     * Returns the Vary key of the variant that matches a request, or {@link VaryKey#ANY} if no
     * variant matches.
     */
    public VaryKey vary(String cacheKey, long route, Fields request) {
        VariantSet.Variant chosen = list(CacheKey.bytes(cacheKey)).match(route, request);
        return chosen == null ? VaryKey.ANY : chosen.key();
    }

    /**
     * Returns whether anything is stored under a key. This method never blocks, and returns true if
     * checking would require a disk read.
     */
    public boolean exists(byte[] key) {
        long handle = slab.tryAcquire(key);
        return handle == Slab.COLD || slab.releaseIfAny(handle);
    }

    /**
     * Returns whether the key has a pending hard purge whose responses may not have been removed
     * yet.
     */
    public boolean isPurging(String cacheKey) {
        return pending.of(cacheKey).stream().anyMatch(KeyPurge::isHard);
    }

    private boolean isInvalidating(String cacheKey) {
        return !pending.of(cacheKey).isEmpty() && !isPurging(cacheKey);
    }

    /** Returns whether an object is a variant list rather than a response. */
    boolean isList(long handle) {
        return isList(slab.meta(handle));
    }

    /**
     * Returns the change counters that fetches use to detect a concurrent purge or PUT of their
     * key.
     */
    KeyChanges changes() {
        return changes;
    }

    /**
     * Makes a fetched response visible to lookups, unless it has been purged or replaced by a PUT
     * since it was requested. This ensures that content fetched before a purge cannot reappear
     * after it. This method blocks.
     *
     * @return whether the response was published
     */
    public boolean publish(SlabWriter writer, Placement placement, PurgeGuard purgeGuard) {
        return change(
                placement.cacheKey(),
                () -> {
                    if (!purgeGuard.mayPublish()) {
                        return false;
                    }
                    long handle = writer.commit();
                    if (handle != Slab.NONE && placement.variantId() != 0) {
                        add(placement, purgeGuard.activePurges(), environment.clock().millis());
                    }
                    return slab.releaseIfAny(handle);
                });
    }

    /**
     * Publishes a replica of a peer's uploaded object if the purge guard allows it. Like all
     * uploaded objects, the replica is evicted last. This method blocks.
     *
     * @return whether the replica was published
     */
    public boolean publishUpload(
            SlabWriter writer, byte[] meta, String cacheKey, PurgeGuard purgeGuard) {
        byte[] key = CacheKey.bytes(cacheKey);
        writer.keep();
        return store.fits(key, meta, writer.written())
                && change(
                        cacheKey,
                        () ->
                                purgeGuard.mayPublish()
                                        && slab.releaseIfAny(writer.commit(key, meta)));
    }

    /**
     * Replaces the metadata of a validated response, unless the response has been purged or
     * replaced by a PUT since the validation began. This method blocks.
     *
     * @return a reference to the updated response, which the caller must close, or null if it was
     *     not updated
     */
    public @Nullable ObjectRef renew(
            ObjectRef object, byte[] meta, String cacheKey, PurgeGuard purgeGuard) {
        long handle = object.handle();
        // The lock ensures that a purge of the key finds either the old object or the new one.
        return store.adopt(
                change(
                        cacheKey,
                        () ->
                                purgeGuard.mayPublish()
                                        ? slab.replaceMeta(handle, meta)
                                        : Slab.NONE));
    }

    /**
     * Replaces a stored response's metadata and keeps its body. This method blocks.
     *
     * @return false if the response has been replaced, removed or purged, or if there is no space
     */
    public boolean replaceHead(
            ObjectRef object, byte[] meta, String cacheKey, ActivePurges activePurges) {
        long handle = object.handle();
        return replace(handle, cacheKey, activePurges, () -> slab.replaceMeta(handle, meta));
    }

    /**
     * Replaces a stored response with the writer's body and the given metadata. This method blocks.
     *
     * @return false if the response has been replaced, removed or purged, or if there is no space
     */
    public boolean replaceBody(
            ObjectRef object,
            SlabWriter writer,
            byte[] meta,
            String cacheKey,
            ActivePurges activePurges) {
        return replace(object.handle(), cacheKey, activePurges, () -> writer.commit(meta));
    }

    /**
     * Replaces a stored response with an updated version, such as one with compressed copies. Does
     * nothing if the response has already been replaced, removed or purged. This method blocks.
     *
     * @param publish publishes the new object and returns its handle, which this method releases,
     *     or {@link Slab#NONE} on failure
     * @return whether the response was replaced
     */
    private boolean replace(
            long handle, String cacheKey, ActivePurges activePurges, LongSupplier publish) {
        return change(
                cacheKey,
                () -> {
                    StoredHead head = store.head(handle);
                    return head != null
                            && head.verdict(activePurges, cacheKey) == Verdict.CURRENT
                            && store.isCurrent(handle)
                            && slab.releaseIfAny(publish.getAsLong());
                });
    }

    /**
     * Updates a response's metadata to record that a soft purge at or before the given log index
     * has made it stale. Returns false if the response has been removed or there is no space.
     */
    boolean markStale(long handle, StoredHead head, String cacheKey, long index, Freshness stale) {
        if (stale.equals(head.freshness())) {
            return true;
        }
        return change(
                cacheKey,
                () -> slab.releaseIfAny(slab.replaceMeta(handle, head.withIndex(stale, index))));
    }

    /**
     * Waits until all responses that are currently being published have become visible. Any
     * response published afterward is checked against all purges that are active now.
     */
    void awaitPublishers() {
        stripes.forEach((volume, locks) -> {
            for (int i = 0; i < STRIPES && volume.failure() == null; i++) {
                Object stripe = locks[i];
                Check.invariant(
                        !Thread.holdsLock(stripe),
                        "waiting for other threads while holding a key's lock could deadlock");
                synchronized (stripe) {
                    // Acquiring the lock is enough to wait for the current publisher.
                }
            }
        });
    }

    /**
     * Replaces everything stored under a key with an uploaded object, unless a later purge or
     * upload has superseded that object.
     *
     * @param staged the handle of the unpublished object. The caller retains ownership of its
     *     reference.
     * @param meta the object's metadata, which carries the index of its log entry
     * @param isCurrent checks that no later purge matches the object. A purge that arrives after
     *     this check removes the object in the usual way.
     */
    StagedPuts.Result put(long staged, byte[] meta, String cacheKey, BooleanSupplier isCurrent) {
        byte[] key = CacheKey.bytes(cacheKey);
        return change(
                cacheKey,
                () -> {
                    if (!isCurrent.getAsBoolean()
                            || hasUploadAfter(key, StoredHead.of(meta).asOfIndex())) {
                        return StagedPuts.Result.SUPERSEDED;
                    }
                    list(key).variants().forEach(variant -> remove(key, variant));
                    long handle = slab.rename(staged, key, meta);
                    if (handle == Slab.NONE) {
                        return StagedPuts.Result.STAGED;
                    }
                    changes.changed(cacheKey, /* isHard= */ true);
                    slab.release(handle);
                    return StagedPuts.Result.PUBLISHED;
                });
    }

    /**
     * Returns whether the key holds an uploaded object whose log entry follows the given index.
     * This node might not have applied that entry yet.
     */
    private boolean hasUploadAfter(byte[] key, long index) {
        return slab.testAndRelease(
                slab.acquire(key),
                handle -> {
                    StoredHead head = store.head(handle);
                    return head != null && head.isUpload() && head.asOfIndex() > index;
                });
    }

    /**
     * Runs a change while holding the key's lock, after first completing the key's pending purges.
     */
    private <T> T change(String cacheKey, Supplier<T> change) {
        byte[] key = CacheKey.bytes(cacheKey);
        Volume volume = slab.volumeFor(key);
        synchronized (
                Objects.requireNonNull(stripes.get(volume))[cacheKey.hashCode() & (STRIPES - 1)]) {
            var _ = changes.begin(cacheKey);
            try {
                List<KeyPurge> purges = pending.of(cacheKey);
                // If the volume failed while we waited for the lock, leave the purges pending for
                // the volume that has taken over the key.
                if (!purges.isEmpty() && volume.equals(slab.volumeFor(key))) {
                    volume.runUnlessFailed(() -> removeMatching(key, purges));
                    purges.forEach(pending::remove);
                }
                return change.get();
            } finally {
                changes.end(cacheKey);
            }
        }
    }

    /** Removes everything stored under a key, and returns whether anything was found. */
    public boolean remove(String cacheKey) {
        return purge(cacheKey, Long.MAX_VALUE);
    }

    /**
     * Purges the key's responses that were requested before the given log index, for all routes.
     * Newer responses are kept, because recent log entries are replayed after a restart.
     *
     * @param name a cache key, or a {@link VariantName} that selects a single variant
     * @param index the purge's log index, or {@link Long#MAX_VALUE} to remove everything
     * @return whether the purge matched any response
     */
    public boolean purge(String name, long index) {
        return purge(name, index, /* isHard= */ true);
    }

    /** Works like {@link #purge(String, long)}, but keeps the responses for an outage. */
    public boolean invalidate(String name, long index) {
        return purge(name, index, /* isHard= */ false);
    }

    private boolean purge(String name, long index, boolean isHard) {
        String cacheKey = VariantName.object(name);
        boolean hadConditional =
                purge(new KeyPurge(CacheKey.conditional(cacheKey), name, index, isHard));
        return purge(new KeyPurge(cacheKey, name, index, isHard)) || hadConditional;
    }

    private boolean purge(KeyPurge purge) {
        String cacheKey = purge.key();
        byte[] key = CacheKey.bytes(cacheKey);
        boolean isFound = slab.volumeFor(key).guard(() -> finds(purge, key, null));
        if (isFound && purge.isHard()) {
            store.removedKeys().purged(slab.keyHash(key));
        }
        // Count the change both before and after adding the purge, because a thread that publishes
        // a response may complete the purge as soon as it is pending.
        changes.changed(cacheKey, purge.isHard());
        boolean isFirst = pending.add(purge);
        // The order matters. A fetch that starts after this call will not notice that the change
        // count went up, but it will find the pending purge. If the key is not being tracked, any
        // concurrent write has either finished or has yet to check for purges.
        if (!changes.changed(cacheKey, purge.isHard()) && !exists(key)) {
            pending.remove(purge);
        } else if (pending.isFull(cacheKey)) {
            finishPurges(cacheKey);
        }
        if (isFirst) {
            finishPurgesSoon(cacheKey);
        }
        return isFound;
    }

    /**
     * Returns whether this purge matches a response that no earlier purge matched. Also returns
     * true if checking would require a disk read.
     */
    private boolean finds(KeyPurge purge, byte[] key, VariantSet.@Nullable Variant variant) {
        List<KeyPurge> earlier = pending.of(purge.key());
        long found =
                slab.tryAcquire(
                        variant == null ? key : StoredKey.ofVariant(key, variant.variantId()));
        return found == Slab.COLD
                || slab.testAndRelease(
                        found,
                        handle ->
                                isList(handle)
                                        ? read(handle).variants().stream()
                                                .anyMatch(each -> finds(purge, key, each))
                                        : purge.covers(store.head(handle), variant)
                                                && !isMatchedByPurge(handle, variant, earlier));
    }

    /**
     * Completes a key's pending purges on a disk thread. The task resubmits itself if more purges
     * arrive while it is running.
     */
    private void finishPurgesSoon(String cacheKey) {
        if (!pending.of(cacheKey).isEmpty()) {
            store.writers(CacheKey.bytes(cacheKey))
                    .execute(() -> {
                        finishPurges(cacheKey);
                        finishPurgesSoon(cacheKey);
                    });
        }
    }

    /** Removes all responses that match pending purges. This method blocks. */
    void finishPurges() {
        pending.keys().forEach(this::finishPurges);
    }

    private void finishPurges(String cacheKey) {
        change(cacheKey, () -> true);
    }

    /**
     * Removes entries for missing variants from the key's variant list, and removes the list itself
     * if it becomes empty.
     */
    void prune(byte[] key) {
        change(CacheKey.text(key), () -> removeMatching(key, List.of()));
    }

    // The methods below manage variant lists. Callers must hold the key's lock to modify a list.

    private static boolean isList(MemorySegment meta) {
        return meta.byteSize() > 0 && meta.get(ValueLayout.JAVA_BYTE, 0) == LIST;
    }

    private VariantSet read(long handle) {
        byte[] meta = slab.meta(handle).asSlice(1).toArray(ValueLayout.JAVA_BYTE);
        // Treat an unreadable list as empty, so that the next stored response replaces it.
        return Objects.requireNonNullElse(VariantSet.decode(meta), VariantSet.EMPTY);
    }

    /** Returns the key's variant list, or an empty list if it has none. */
    private VariantSet list(byte[] key) {
        long handle = slab.acquire(key);
        if (handle == Slab.NONE) {
            return VariantSet.EMPTY;
        }
        VariantSet set = isList(handle) ? read(handle) : VariantSet.EMPTY;
        slab.release(handle);
        return set;
    }

    /**
     * Adds a committed response to its key's variant list, removing the oldest variants if there
     * are too many.
     */
    private void add(Placement placement, ActivePurges activePurges, long nowMillis) {
        byte[] key = CacheKey.bytes(placement.cacheKey());
        VariantSet.Variant added =
                new VariantSet.Variant(
                        placement.vary(), placement.route(), placement.variantId(), nowMillis);
        VariantSet known =
                placement.vary().needsKeyedField()
                        ? convertToList(key, activePurges, nowMillis)
                        : list(key);
        VariantSet.Addition addition = known.with(added);
        addition.dropped().forEach(old -> remove(key, old));
        VariantSet set = addition.set();
        while (set.variants().size() > maxVariants) {
            VariantSet.Variant oldest = set.firstToDrop(added);
            remove(key, oldest);
            set = set.without(oldest.variantId());
        }
        write(key, set);
    }

    /**
     * Returns the key's variants. If the key holds a response, that response is moved to a
     * variant's key, and the caller must write the list.
     */
    private VariantSet convertToList(byte[] key, ActivePurges activePurges, long nowMillis) {
        long handle = store.acquireIntact(key);
        try {
            StoredHead head = handle == Slab.NONE ? null : store.head(handle);
            if (head == null || head.isUpload()) {
                return list(key);
            }
            if (head.verdict(activePurges, CacheKey.text(key)) != Verdict.CURRENT) {
                // A running sweep could miss the response if it moved.
                return VariantSet.EMPTY;
            }
            var variant =
                    new VariantSet.Variant(
                            VaryKey.ofUnvaried(head.fields()),
                            head.routeIdentity(),
                            newVariantId(),
                            nowMillis);
            byte[] meta = slab.meta(handle).toArray(ValueLayout.JAVA_BYTE);
            long moved = slab.rename(handle, StoredKey.ofVariant(key, variant.variantId()), meta);
            return slab.releaseIfAny(moved) ? new VariantSet(List.of(variant)) : VariantSet.EMPTY;
        } finally {
            slab.releaseIfAny(handle);
        }
    }

    private void write(byte[] key, VariantSet set) {
        byte[] encoded = set.encode();
        byte[] meta = ByteBuffer.allocate(1 + encoded.length).put(LIST).put(encoded).array();
        slab.releaseIfAny(slab.writer(key, meta, 0).commit());
    }

    private void remove(byte[] key, VariantSet.Variant variant) {
        slab.remove(StoredKey.ofVariant(key, variant.variantId()));
    }

    /**
     * Removes the key's responses that match any of the purges, and returns whether any were
     * removed.
     */
    private boolean removeMatching(byte[] key, List<KeyPurge> purges) {
        return slab.testAndRelease(
                slab.acquire(key),
                handle ->
                        isList(handle)
                                ? removeMatching(key, read(handle), purges)
                                : !tryKeep(handle, null, purges) && slab.remove(handle));
    }

    /**
     * Marks a response that only invalidations match. Returns false if the response has to be
     * removed instead, because it is hard-purged or cannot be marked.
     */
    private boolean tryKeep(
            long handle, VariantSet.@Nullable Variant variant, List<KeyPurge> purges) {
        if (!isMatchedByPurge(handle, variant, purges)) {
            return true;
        }
        StoredHead head = store.isIntact(handle) ? store.head(handle) : null;
        if (head == null
                || head.isUpload()
                || purges.stream()
                        .anyMatch(purge -> purge.isHard() && purge.covers(head, variant))) {
            return false;
        }
        Freshness stale = head.freshness().invalidatedAt(clock.millis());
        return slab.releaseIfAny(slab.replaceMeta(handle, head.withIndex(stale, head.asOfIndex())));
    }

    private boolean removeMatching(byte[] key, VariantSet set, List<KeyPurge> purges) {
        boolean removed = false;
        VariantSet kept = set;
        for (VariantSet.Variant variant : set.variants()) {
            long handle = slab.acquire(StoredKey.ofVariant(key, variant.variantId()));
            boolean lives = handle != Slab.NONE;
            if (!lives || !tryKeep(handle, variant, purges)) {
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
