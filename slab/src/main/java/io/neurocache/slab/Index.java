package io.neurocache.slab;

import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * Maps keys to {@link Descriptors}, in anonymous memory.
 *
 * <p>The index has room for a slab full of tiny objects, but most caches hold far fewer. A single
 * hash table would spread them over all of its pages, which the kernel would then have to allocate.
 * The index therefore consists of two {@linkplain IndexTable tables}, and leaves the large one
 * untouched until the small one is full.
 *
 * <p>A key has an entry in at most one table, and entries never move, so a lookup always finds a
 * key that is present throughout the lookup. Lookups are lock-free. The caller must serialize
 * writes to the same key.
 */
final class Index {
    /**
     * The small table has one in this many buckets, which is enough for a slab whose objects
     * average 7 KiB.
     */
    private static final int SMALL_PART = 8;

    /**
     * New keys keep the small table at its limit. After many replacements, a search for an absent
     * key examines fewer than two buckets at this load, but about twenty at 80%.
     */
    private static final int SMALL_LOAD_PERCENT = 60;

    private static final int LARGE_LOAD_PERCENT = 80;

    private final IndexTable small;
    private final IndexTable large;

    /** The number of entries at which the index is considered full. */
    final long capacity;

    /**
     * Creates an empty index.
     *
     * @param release a function that releases an object if a lookup retains it and then finds that
     *     the key does not match
     */
    Index(
            MappedMemory tables,
            Geometry geometry,
            Descriptors descriptors,
            HeadSlots headSlots,
            LongConsumer release) {
        long smallBuckets = geometry.buckets / SMALL_PART;
        long largeBuckets = geometry.buckets - smallBuckets;
        long largeStart = geometry.index + smallBuckets * Geometry.BUCKET_BYTES;
        small =
                new IndexTable(
                        tables,
                        geometry.index,
                        smallBuckets,
                        SMALL_LOAD_PERCENT,
                        descriptors,
                        headSlots,
                        release);
        large =
                new IndexTable(
                        tables,
                        largeStart,
                        largeBuckets,
                        LARGE_LOAD_PERCENT,
                        descriptors,
                        headSlots,
                        release);
        capacity = small.capacity + large.capacity;
    }

    long size() {
        return small.size() + large.size();
    }

    /**
     * Retains the object with the given key and returns its handle, or returns {@link Slab#NONE} if
     * the key is absent.
     */
    long acquire(byte[] key, long hashLow) {
        return acquire(key, hashLow, _ -> true);
    }

    /**
     * Retains the object with the given key, but returns {@link Slab#COLD} instead of accessing an
     * object that is not in memory.
     */
    long acquire(byte[] key, long hashLow, IntPredicate isLoaded) {
        // The large table comes first, because a search that fails takes longest in a full table.
        long handle = large.size() == 0 ? Slab.NONE : large.acquire(key, hashLow, isLoaded);
        return handle != Slab.NONE ? handle : small.acquire(key, hashLow, isLoaded);
    }

    /** Adds an entry for a new key. Returns false if neither table has room for it. */
    boolean insert(long hashLow, int id) {
        return small.insert(hashLow, id) || large.insert(hashLow, id);
    }

    /**
     * Atomically points a key's entry at a new object, so that readers always find either the old
     * or the new object.
     */
    void replace(long hashLow, int oldId, int newId) {
        tableOf(hashLow, oldId).replace(hashLow, oldId, newId);
    }

    /** Removes the entry of a live object. */
    void remove(long hashLow, int id) {
        tableOf(hashLow, id).remove(hashLow, id);
    }

    /**
     * Returns the ID of the object with the given 128-bit key hash, or 0 if there is no such
     * object. Used during recovery.
     */
    int findByHash(long hashLow, long hashHigh) {
        int id = large.size() == 0 ? 0 : large.findByHash(hashLow, hashHigh);
        return id != 0 ? id : small.findByHash(hashLow, hashHigh);
    }

    private IndexTable tableOf(long hashLow, int id) {
        return large.size() > 0 && large.contains(hashLow, id) ? large : small;
    }
}
