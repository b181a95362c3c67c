package io.neurocache.edge.store;

import io.neurocache.edge.model.exchange.MissReason;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers why recently removed objects are no longer stored, to explain the misses that follow.
 *
 * <p>A fixed table in which newer keys overwrite older ones.
 */
public final class RemovedKeys {
    private static final int SLOTS = 1 << 15;

    /** The lowest bit says whether the object was purged; the others are those of the hash. */
    private static final long PURGED = 1;

    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    RemovedKeys() {}

    void evicted(long keyHash) {
        slots.setOpaque(slot(keyHash), keyHash & ~PURGED);
    }

    void purged(long keyHash) {
        slots.setOpaque(slot(keyHash), keyHash | PURGED);
    }

    /**
     * Returns why an object is no longer stored, or null if that is not known.
     *
     * @param keyHash of its cache key, by {@link io.neurocache.slab.Slab#keyHash(byte[])}
     */
    public @Nullable MissReason reason(long keyHash) {
        long found = slots.getOpaque(slot(keyHash));
        if ((found & ~PURGED) != (keyHash & ~PURGED) || found == 0) {
            return null;
        }
        return (found & PURGED) == 0 ? MissReason.EVICTED : MissReason.PURGED;
    }

    private static int slot(long keyHash) {
        return (int) (keyHash >>> 1) & (SLOTS - 1);
    }
}
