package io.neurocache.edge.store;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.slab.Slab;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The lists of variants that are stored under cache keys, and the variants themselves.
 *
 * <p>Lookups are safe from any thread. Changes require the key's lock in {@link Variants}.
 */
final class VariantLists {
    /** The first byte of a list's metadata. Stored heads start with another one. */
    private static final byte LIST = 2;

    private final ResponseStore store;
    private final int maxVariants;

    VariantLists(ResponseStore store, int maxVariants) {
        this.store = store;
        this.maxVariants = Math.min(maxVariants, VariantSet.MAX_VARIANTS);
    }

    /** Finds the response for a request. Returns a handle with a reference or {@link Slab#NONE}. */
    long acquire(byte[] key, long route, Fields request) {
        long handle = store.acquireIntact(key);
        if (handle == Slab.NONE) {
            return handle;
        }
        MemorySegment meta = store.slab().meta(handle);
        boolean isList = isList(meta);
        if (!isList && (route == VariantSet.ANY_ROUTE || StoredHead.isOf(meta, route))) {
            return handle;
        }
        VariantSet.@Nullable Variant chosen = isList ? read(handle).match(route, request) : null;
        if (chosen != null) {
            // Using a variant counts as using its list.
            store.served(handle);
        }
        store.slab().release(handle);
        return chosen == null
                ? Slab.NONE
                : store.acquireIntact(StoredKey.ofVariant(key, chosen.variantId()));
    }

    /** Finds the latest response of a route under a key, whatever request it is for. */
    long acquireAny(byte[] key, long route) {
        for (VariantSet.Variant variant : of(key).variants()) {
            if (variant.isOf(route)) {
                return store.acquireIntact(StoredKey.ofVariant(key, variant.variantId()));
            }
        }
        return acquire(key, route, Fields.EMPTY);
    }

    /** Returns whether anything is stored under a key. */
    boolean exists(byte[] key) {
        long handle = store.acquire(key);
        if (handle == Slab.NONE) {
            return false;
        }
        store.slab().release(handle);
        return true;
    }

    /** Returns whether an object is a list of variants. */
    boolean isList(long handle) {
        return isList(store.slab().meta(handle));
    }

    private static boolean isList(MemorySegment meta) {
        return meta.byteSize() > 0 && meta.get(ValueLayout.JAVA_BYTE, 0) == LIST;
    }

    private VariantSet read(long handle) {
        byte[] meta = store.slab().meta(handle).asSlice(1).toArray(ValueLayout.JAVA_BYTE);
        // An unreadable list counts as empty: the next response replaces it.
        return Objects.requireNonNullElse(VariantSet.decode(meta), VariantSet.EMPTY);
    }

    /** Returns the list under a key; empty if the key has no list. */
    VariantSet of(byte[] key) {
        long handle = store.acquire(key);
        if (handle == Slab.NONE) {
            return VariantSet.EMPTY;
        }
        VariantSet set = isList(handle) ? read(handle) : VariantSet.EMPTY;
        store.slab().release(handle);
        return set;
    }

    /** Adds a committed response to the list of its key. */
    void add(Variants.Placement placement, long nowMillis) {
        byte[] key = CacheKey.bytes(placement.cacheKey());
        VariantSet.Variant added =
                new VariantSet.Variant(
                        placement.vary(), placement.route(), placement.variantId(), nowMillis);
        VariantSet.Addition addition = of(key).with(added);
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
        ObjectWriter writer = store.writer(key, meta, 0);
        long handle = writer.commit();
        if (handle != Slab.NONE) {
            store.slab().release(handle);
        }
    }

    /** Removes the variants of a key but not their list. */
    void removeVariants(byte[] key) {
        of(key).variants().forEach(variant -> remove(key, variant));
    }

    private void remove(byte[] key, VariantSet.Variant variant) {
        store.slab().remove(StoredKey.ofVariant(key, variant.variantId()));
    }

    /** Removes what is stored under a key as of before an index. Returns whether there was any. */
    boolean removeOlder(byte[] key, long index) {
        long handle = store.acquire(key);
        if (handle == Slab.NONE) {
            return false;
        }
        boolean removed =
                isList(handle)
                        ? removeOlder(key, read(handle), index)
                        : isOlder(handle, index) && store.slab().remove(handle);
        store.slab().release(handle);
        return removed;
    }

    /** Removes variants from a list that are no longer stored, and the list if it is empty. */
    void prune(byte[] key) {
        long handle = store.acquire(key);
        if (handle == Slab.NONE) {
            return;
        }
        if (isList(handle)) {
            // No object is older than the start of the log, so only missing variants are removed.
            removeOlder(key, read(handle), Long.MIN_VALUE);
        }
        store.slab().release(handle);
    }

    private boolean isOlder(long handle, long index) {
        StoredHead head = StoredHead.read(store.slab().meta(handle));
        return head == null || head.asOfIndex() < index;
    }

    private boolean removeOlder(byte[] key, VariantSet set, long index) {
        boolean removed = false;
        VariantSet kept = set;
        for (VariantSet.Variant variant : set.variants()) {
            long handle = store.acquire(StoredKey.ofVariant(key, variant.variantId()));
            boolean lives = handle != Slab.NONE;
            if (!lives || isOlder(handle, index)) {
                kept = kept.without(variant.variantId());
                removed |= lives && store.slab().remove(handle);
            }
            if (lives) {
                store.slab().release(handle);
            }
        }
        if (kept.variants().isEmpty()) {
            store.slab().remove(key);
        } else if (kept.variants().size() < set.variants().size()) {
            write(key, kept);
        }
        return removed;
    }
}
