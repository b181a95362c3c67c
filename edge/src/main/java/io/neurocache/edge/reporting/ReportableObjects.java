package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.slab.Slab;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects of this edge that are listed in the catalog: responses without variants. Variants,
 * their lists, and purged objects that have not been freed are excluded.
 *
 * <p>Safe from any thread.
 */
final class ReportableObjects {
    private final ResponseStore store;
    private final Slab slab;
    private final ActivePurges activePurges;
    private final InstantSource clock;

    ReportableObjects(ResponseStore store, ActivePurges activePurges, InstantSource clock) {
        this.store = store;
        this.slab = store.slab();
        this.activePurges = activePurges;
        this.clock = clock;
    }

    /** Finds an object. Returns a handle with a reference or {@link Slab#NONE}. */
    private long acquire(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
        if (bytes.length == 0 || bytes.length > Slab.MAX_KEY_BYTES) {
            return Slab.NONE;
        }
        long handle = slab.acquire(bytes);
        if (handle != Slab.NONE && !isHeld(key, handle)) {
            slab.release(handle);
            return Slab.NONE;
        }
        return handle;
    }

    /** Returns the length of the body of an object in bytes; -1 if there is none. */
    long size(String key) {
        long handle = acquire(key);
        if (handle == Slab.NONE) {
            return -1;
        }
        long size = store.bodyLength(handle);
        slab.release(handle);
        return size;
    }

    /** Starts to hash an object; null if there is none. */
    @Nullable BodyHasher hash(String key) {
        long handle = acquire(key);
        return handle == Slab.NONE ? null : new BodyHasher(store, clock, key, handle);
    }

    private boolean isHeld(String key, long handle) {
        StoredHead head = StoredHead.read(slab.meta(handle));
        return head != null && head.verdict(activePurges, key) != Verdict.PURGED;
    }

    /**
     * Returns the cache key of a referenced object, purged or not; null if it is not reportable.
     */
    @Nullable String key(long handle) {
        byte[] slabKey = slab.key(handle);
        return StoredKey.isVariant(slabKey) || StoredHead.read(slab.meta(handle)) == null
                ? null
                : StoredKey.cacheKey(slabKey);
    }

    /** Returns the cache key of a referenced object if it is a staged upload, otherwise null. */
    @Nullable String stagedKey(long handle) {
        byte[] slabKey = slab.key(handle);
        return StoredKey.isPut(slabKey) ? StoredKey.cacheKey(slabKey) : null;
    }

    /** Returns the key of an object by ID; null if it has left or is not reportable. */
    @Nullable String keyOf(int id) {
        long handle = slab.acquireById(id);
        if (handle == Slab.NONE) {
            return null;
        }
        String key = key(handle);
        slab.release(handle);
        return key;
    }

    /** Like {@link Slab#visit}, but with the key and size of reportable objects only. */
    int visit(int from, int count, ObjLongConsumer<String> visitor) {
        return slab.visit(
                from,
                count,
                handle -> {
                    String key = key(handle);
                    if (key != null && isHeld(key, handle)) {
                        visitor.accept(key, store.bodyLength(handle));
                    }
                });
    }
}
