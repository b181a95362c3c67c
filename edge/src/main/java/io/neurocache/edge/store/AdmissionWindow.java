package io.neurocache.edge.store;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Hides objects that were read ahead from the eviction policy until their client has had time to
 * request them. In a full cache, the policy would otherwise reject or evict them first, because
 * they have never been used.
 *
 * <p>An object leaves the window once a fixed number of bytes have been stored after it. The policy
 * then judges it like a response to a single request, so a long scan cannot flush the cache. An
 * object that has had several hits stays instead, and the policy learns of those hits.
 *
 * <p>This class is thread-safe, and takes no lock for a hit or while the window is empty.
 */
final class AdmissionWindow {
    private static final int MAX_ENTRIES = 4_096;

    /** The number of hits that are counted for an entry, which is enough to mark it as popular. */
    private static final int MAX_HITS = 32;

    private final SequencedMap<Long, Entry> byKeyHash = new LinkedHashMap<>();
    private final Map<Integer, Entry> byId = new ConcurrentHashMap<>();
    private long storedBytes;

    /** The number of entries that have been opened but not closed. */
    private final AtomicInteger open = new AtomicInteger();

    /**
     * A key whose admission has been postponed.
     *
     * @param position the number of bytes that had been stored before it
     * @param slotBytes the sizes of its objects by ID. There are two while one replaces the other.
     */
    record Entry(
            long keyHash,
            long bytes,
            FetchCost cost,
            long position,
            Map<Integer, Long> slotBytes,
            AtomicInteger hits) {
        /**
         * Returns the number of hits after the first, which stands for the miss that was avoided.
         */
        int repeatedHits() {
            return Math.max(0, hits.get() - 1);
        }
    }

    /**
     * Adds a key to the window and reserves space for its object, which must be stored afterward.
     */
    synchronized void open(long keyHash, long bytes, FetchCost cost, EvictionPolicy policy) {
        Entry old = byKeyHash.get(keyHash);
        byKeyHash.putLast(
                keyHash,
                new Entry(
                        keyHash,
                        bytes,
                        cost,
                        storedBytes,
                        old == null ? new HashMap<>(2) : old.slotBytes,
                        old == null ? new AtomicInteger() : old.hits));
        if (old == null) {
            open.incrementAndGet();
        } else {
            policy.reserve(keyHash, -old.bytes);
        }
        policy.reserve(keyHash, bytes);
    }

    /** Counts a new object, and returns whether it belongs in the window. */
    boolean takes(int id, long keyHash, long bytes) {
        if (open.get() == 0) {
            return false;
        }
        synchronized (this) {
            storedBytes += bytes;
            Entry entry = byKeyHash.get(keyHash);
            if (entry != null) {
                entry.slotBytes.put(id, bytes);
                byId.put(id, entry);
            }
            return entry != null;
        }
    }

    /** Counts a hit if the object is in the window, and returns whether it is. */
    boolean takesHit(int id) {
        Entry entry = open.get() == 0 ? null : byId.get(id);
        if (entry != null && entry.hits.get() < MAX_HITS) {
            entry.hits.incrementAndGet();
        }
        return entry != null;
    }

    void removed(int id) {
        if (open.get() > 0) {
            synchronized (this) {
                Entry entry = byId.remove(id);
                if (entry != null) {
                    entry.slotBytes.remove(id);
                }
            }
        }
    }

    /**
     * Returns an entry that no longer fits in the window, or null. The caller must release its
     * reserved space and {@link #close} it.
     */
    @Nullable Entry pollOverdue(long windowBytes) {
        if (open.get() == 0) {
            return null;
        }
        synchronized (this) {
            Map.Entry<Long, Entry> oldest = byKeyHash.firstEntry();
            return oldest != null
                            && (byKeyHash.size() > MAX_ENTRIES
                                    || storedBytes - oldest.getValue().position > windowBytes)
                    ? byKeyHash.remove(oldest.getKey())
                    : null;
        }
    }

    /** Returns the IDs of an entry's objects. */
    synchronized List<Integer> ids(Entry entry) {
        return List.copyOf(entry.slotBytes.keySet());
    }

    /**
     * Passes an entry's remaining objects to the policy. The lock makes a concurrent removal reach
     * the policy afterward.
     */
    synchronized void close(Entry entry, EvictionPolicy policy) {
        entry.slotBytes.forEach((id, bytes) -> {
            byId.remove(id);
            policy.added(id, entry.keyHash, bytes);
            for (int left = entry.repeatedHits(); left > 0; left--) {
                policy.hit(id);
            }
        });
        open.decrementAndGet();
    }
}
