package io.neurocache.edge.store;

import io.neurocache.edge.model.insight.EvictionPolicy;
import io.neurocache.slab.KeyListener;
import io.neurocache.slab.Slab;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The stored responses whose keys other edges own. They may use all free space, but only a tenth of
 * a full slab, so that the caches of a zone add up. Beyond that, the least recently used of a
 * sample is evicted in place of the policy's victim. A hit costs nothing here.
 *
 * <p>A response is classified whenever it is stored or validated. One from before the start counts
 * as owned until then.
 *
 * <p>Safe from any thread.
 */
final class Copies implements KeyListener {
    private static final int SAMPLE = 16;

    private final ResponseStore store;
    private final Slab slab;
    private final Predicate<String> isOwnedByPeer;
    private final long maxBytes;

    /** One bit for each ID, by the ID of the lowest bit. Guarded by this, like the next two. */
    private final TreeMap<Integer, Long> words = new TreeMap<>();

    private long bytes;

    /** Until then no eviction needs the lock. Set before it is first taken. */
    private volatile boolean hasAny;

    /** The last word that was sampled. */
    private int hand;

    Copies(ResponseStore store, Predicate<String> isOwnedByPeer) {
        this.store = store;
        this.slab = store.slab();
        this.isOwnedByPeer = isOwnedByPeer;
        this.maxBytes = slab.stats().dataBytes() / 10;
    }

    @Override
    public void added(long handle) {
        // Lists of variants have no body, and their use leaves no time in the slab.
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
        // Its removal may have been reported first.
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

    /** Returns the ID of the object to evict in place of the one that the policy has named. */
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

    /** Returns the next IDs in turn; none while the copies are within their share. */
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

    /** Forgets a copy whose key this edge has taken over. */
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
