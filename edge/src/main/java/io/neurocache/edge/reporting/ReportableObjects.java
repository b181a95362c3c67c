package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.slab.Slab;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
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
    long acquire(String key) {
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
        long size = size(handle);
        release(handle);
        return size;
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

    /** Like {@link Slab#visit}, but visits only reportable objects. */
    int visit(int from, int count, Visitor visitor) {
        return slab.visit(
                from,
                count,
                handle -> {
                    String key = key(handle);
                    if (key != null && isHeld(key, handle)) {
                        visitor.visit(key, store.bodyLength(handle));
                    }
                });
    }

    interface Visitor {
        /**
         * Receives an object.
         *
         * @param size of its body in bytes
         */
        void visit(String key, long size);
    }

    /** Returns whether a referenced object can still be found by its key. */
    boolean isCurrent(long handle) {
        return store.isCurrent(handle);
    }

    /** Returns whether a body has its first checksum. If not, the object is verified in full. */
    boolean isIntact(long handle, int actualChecksum) {
        StoredHead head = StoredHead.read(slab.meta(handle));
        return (head != null && store.checksum(handle, head) == actualChecksum)
                || store.verify(handle);
    }

    /** Returns the length of a referenced object's body in bytes. */
    long size(long handle) {
        return store.bodyLength(handle);
    }

    /** Returns when a referenced object becomes stale, in seconds since 1970; not negative. */
    long expires(long handle) {
        StoredHead head = StoredHead.read(slab.meta(handle));
        long now = clock.millis();
        return head == null
                ? 0
                : Math.max(0, now / 1000 + head.freshness().ttlSeconds(now / 1000 * 1000));
    }

    /**
     * Returns a piece of a body that is not empty. Valid while the reference is held. The last one
     * may be longer than the body.
     */
    ByteBuffer piece(long handle, int i) {
        return slab.buffer(slab.extentOffset(handle, i), slab.extentLength(handle, i));
    }

    void release(long handle) {
        slab.release(handle);
    }
}
