package io.neurocache.edge.store;

import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.slab.KeyListener;
import io.neurocache.slab.Slab;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Limits the space used by <i>copies</i>, which are stored responses whose keys are owned by other
 * nodes. Copies may use any free space but only a tenth of a full cache, so that the nodes in a
 * zone mostly store different objects. When copies exceed that share, the least recently used copy
 * in a small sample is evicted instead of the object that the eviction policy chose. This tracking
 * adds no work to cache hits.
 *
 * <p>A response is classified each time it is stored or validated. Responses recovered at startup
 * are treated as owned by this node until they are next validated.
 *
 * <p>This class is thread-safe.
 */
final class Copies implements KeyListener {
    private static final int SAMPLE = 16;

    private final ResponseStore store;
    private final Slab slab;
    private final Predicate<String> isOwnedByPeer;
    private final long maxBytes;

    /**
     * A sparse bit set of the copies' object IDs, in which each word is keyed by the ID of its
     * lowest bit. This map, {@code bytes} and {@code hand} are guarded by {@code this}.
     */
    private final TreeMap<Integer, Long> words = new TreeMap<>();

    private long bytes;

    /**
     * Whether any copy has ever been stored. While this is false, evictions skip the lock, so the
     * flag must be set before the lock is first acquired.
     */
    private volatile boolean hasAny;

    /** The key of the most recently sampled word. */
    private int hand;

    Copies(ResponseStore store, Predicate<String> isOwnedByPeer) {
        this.store = store;
        this.slab = store.slab();
        this.isOwnedByPeer = isOwnedByPeer;
        this.maxBytes = slab.stats().dataBytes() / 10;
    }

    @Override
    public void added(long handle) {
        // Skip objects without a body, so that variant lists (see Variants) are not treated as
        // copies.
        if (slab.bodyLength(handle) > 0 && !slab.isSpared(handle) && isCopy(handle)) {
            hasAny = true;
            add(handle);
        }
    }

    private boolean isCopy(long handle) {
        byte[] key = slab.key(handle);
        return !StoredKey.isPut(key) && isOwnedByPeer.test(StoredKey.cacheKey(key));
    }

    private synchronized void add(long handle) {
        // Check that the object still exists, because its removal may be reported before its
        // addition.
        if (store.isCurrent(handle)) {
            int id = slab.id(handle);
            words.merge(id & -Long.SIZE, 1L << id, (word, bit) -> word | bit);
            bytes += slab.slotBytes(handle);
        }
    }

    @Override
    public void removed(long handle) {
        if (hasAny) {
            remove(handle);
        }
    }

    private synchronized void remove(long handle) {
        int id = slab.id(handle);
        long bit = 1L << id;
        if ((words.getOrDefault(id & -Long.SIZE, 0L) & bit) != 0) {
            words.computeIfPresent(id & -Long.SIZE, (_, word) -> word == bit ? null : word ^ bit);
            bytes -= slab.slotBytes(handle);
        }
    }

    /**
     * Returns the ID of the object to evict. If copies exceed their share of the cache, a copy is
     * chosen. Otherwise, the eviction policy's choice is returned.
     */
    int victim(int named) {
        int oldest = EvictionPolicy.NONE;
        int oldestSeconds = Integer.MAX_VALUE;
        for (int id : hasAny ? sample() : List.<Integer>of()) {
            long handle = slab.acquireById(id);
            if (handle != Slab.NONE) {
                if (slab.lastAccessSeconds(handle) < oldestSeconds) {
                    oldestSeconds = slab.lastAccessSeconds(handle);
                    oldest = id;
                }
                slab.release(handle);
            }
        }
        return oldest == EvictionPolicy.NONE || isOwnedByNow(oldest) ? named : oldest;
    }

    /**
     * Returns the next batch of copy IDs in round-robin order, or an empty list if the copies are
     * within their share of the cache.
     */
    private synchronized List<Integer> sample() {
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; bytes > maxBytes && i < words.size() && ids.size() < SAMPLE; i++) {
            Map.Entry<Integer, Long> next =
                    Objects.requireNonNullElse(words.higherEntry(hand), words.firstEntry());
            hand = next.getKey();
            for (long word = next.getValue(); word != 0; word &= word - 1) {
                ids.add(hand + Long.numberOfTrailingZeros(word));
            }
        }
        return ids;
    }

    /**
     * Returns whether this node has become the owner of a copy's key since the copy was stored. If
     * so, stops tracking the object as a copy.
     */
    private boolean isOwnedByNow(int id) {
        slab.loadHead(id);
        return slab.testAndRelease(
                slab.acquireById(id),
                handle -> {
                    boolean isOwned = !isCopy(handle);
                    if (isOwned) {
                        remove(handle);
                    }
                    return isOwned;
                });
    }
}
