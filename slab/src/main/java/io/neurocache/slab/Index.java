package io.neurocache.slab;

import io.neurocache.base.Check;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * The hash table from keys to descriptors, in anonymous memory. A 64-byte bucket has 7 entries {tag
 * 32, id 32} and a control word.
 *
 * <p>The entry of a key is in its home bucket or, if that was full, in one of the next {@value
 * #MAX_PROBES}. The control word of a bucket counts the entries that were placed further on. A
 * lookup therefore stops at the first bucket with a count of zero, and a deletion needs no
 * tombstone: it clears the entry and decrements the counts on its path.
 *
 * <p>Lookups are lock-free and write only a reference count. An entry is a hint: the lookup retains
 * the descriptor if it is live and then compares hash and key. If that fails and the entry has
 * changed in the meantime, it may have been replaced by an overwrite of the same key, so it is read
 * again. An entry never moves, so a lookup finds every key that is present throughout.
 *
 * <p>The caller serializes writers of one key. Writers of different keys synchronize through CAS. A
 * count is incremented before the entry beyond the bucket appears, and decremented after it is
 * gone.
 */
final class Index {
    private static final int MAX_PROBES = 64;
    private static final int CONTROL = Geometry.BUCKET_ENTRIES * 8;
    private static final int LOAD_NUMERATOR = 4;
    private static final int LOAD_DENOMINATOR = 5;
    private static final int MAX_REREADS = 64;

    private final MappedMemory tables;
    private final Geometry geometry;
    private final Descriptors descriptors;
    private final HeadSlots headSlots;
    private final LongConsumer release;
    private final AtomicLong entries = new AtomicLong();

    /** The number of entries at which it counts as full. */
    final long capacity;

    /** {@code release} drops a reference that a lookup took on an object with a different key. */
    Index(
            MappedMemory tables,
            Geometry geometry,
            Descriptors descriptors,
            HeadSlots headSlots,
            LongConsumer release) {
        this.release = release;
        this.tables = tables;
        this.geometry = geometry;
        this.descriptors = descriptors;
        this.headSlots = headSlots;
        this.capacity =
                geometry.buckets * Geometry.BUCKET_ENTRIES / LOAD_DENOMINATOR * LOAD_NUMERATOR;
    }

    long size() {
        return entries.get();
    }

    /** Finds and retains the object of a key; returns {@link Slab#NONE} if it is absent. */
    long acquire(byte[] key, long hashLow) {
        return acquire(key, hashLow, _ -> true);
    }

    /**
     * Does the same, but returns {@link Slab#COLD} before it touches an object that is not loaded.
     */
    long acquire(byte[] key, long hashLow, IntPredicate isLoaded) {
        int tag = tag(hashLow);
        long bucket = home(hashLow);
        for (int probe = 0; probe < MAX_PROBES; probe++) {
            long address = address(bucket);
            for (int i = 0; i < Geometry.BUCKET_ENTRIES; i++) {
                long entry = tables.getLongAcquire(address + 8L * i);
                if ((int) (entry >>> 32) == tag && entry != 0) {
                    long handle =
                            isLoaded.test((int) entry)
                                    ? tryMatch(address + 8L * i, entry, key, hashLow)
                                    : Slab.COLD;
                    if (handle != Slab.NONE) {
                        return handle;
                    }
                }
            }
            if (tables.getLongAcquire(address + CONTROL) == 0) {
                return Slab.NONE;
            }
            bucket = after(bucket);
        }
        return Slab.NONE;
    }

    private long tryMatch(long address, long first, byte[] key, long hashLow) {
        long entry = first;
        for (int i = 0; i < MAX_REREADS; i++) {
            long handle = descriptors.tryRetainLive((int) entry);
            if (handle != Slab.NONE && matches(handle, key, hashLow)) {
                return handle;
            }
            long now = tables.getLongAcquire(address);
            if (handle != Slab.NONE) {
                release.accept(handle);
                if (now == entry) {
                    // The reference kept the descriptor from being reused, so it has another key.
                    return Slab.NONE;
                }
            }
            if (now == 0 || (int) (now >>> 32) != (int) (entry >>> 32)) {
                return Slab.NONE;
            }
            entry = now;
        }
        return Slab.NONE;
    }

    private boolean matches(long handle, byte[] key, long hashLow) {
        long descriptor = Descriptors.offset(Descriptors.id(handle));
        return descriptors.hashLow(descriptor) == hashLow && headSlots.hasKey(descriptor, key);
    }

    /**
     * Adds the entry of a new key; returns false if the load limit or the probe limit is reached.
     */
    boolean insert(long hashLow, int id) {
        if (entries.incrementAndGet() > capacity) {
            entries.decrementAndGet();
            return false;
        }
        long entry = entry(hashLow, id);
        long bucket = home(hashLow);
        for (int probe = 0; probe < MAX_PROBES; probe++) {
            if (place(address(bucket), entry)) {
                return true;
            }
            tables.getAndAddLong(address(bucket) + CONTROL, 1);
            bucket = after(bucket);
        }
        decrementCounts(hashLow, MAX_PROBES);
        entries.decrementAndGet();
        return false;
    }

    private boolean place(long address, long entry) {
        for (int i = 0; i < Geometry.BUCKET_ENTRIES; i++) {
            long at = address + 8L * i;
            if (tables.getLongAcquire(at) == 0 && tables.casLong(at, 0, entry)) {
                return true;
            }
        }
        return false;
    }

    /** Replaces an object of a key atomically, so that readers always find one of the two. */
    void replace(long hashLow, int oldId, int newId) {
        exchange(hashLow, oldId, entry(hashLow, newId));
    }

    /** Removes the entry of a live object. */
    void remove(long hashLow, int id) {
        decrementCounts(hashLow, exchange(hashLow, id, 0));
        entries.decrementAndGet();
    }

    /** Overwrites the entry of a live object, and returns its bucket's distance from home. */
    private int exchange(long hashLow, int id, long replacement) {
        long at = find(hashLow, each -> each == id);
        Check.invariant(at >= 0, "a live object has no index entry");
        Check.invariant(
                tables.casLong(at, entry(hashLow, id), replacement), "two writers of one key");
        long bucket = (at - geometry.index) / Geometry.BUCKET_BYTES;
        return (int) Math.floorMod(bucket - home(hashLow), geometry.buckets);
    }

    private void decrementCounts(long hashLow, int buckets) {
        long bucket = home(hashLow);
        for (int i = 0; i < buckets; i++) {
            long before = tables.getAndAddLong(address(bucket) + CONTROL, -1);
            Check.invariant(before > 0, "the counter of a bucket is negative");
            bucket = after(bucket);
        }
    }

    /** Recovery: returns the id of the object with this 128-bit hash, or 0. */
    int findByHash(long hashLow, long hashHigh) {
        long at =
                find(
                        hashLow,
                        id ->
                                descriptors.hashLow(Descriptors.offset(id)) == hashLow
                                        && descriptors.hashHigh(Descriptors.offset(id))
                                                == hashHigh);
        return at < 0 ? 0 : (int) tables.getLong(at);
    }

    /** Returns the address of the entry with a hash's tag and a wanted id, or -1. */
    private long find(long hashLow, IntPredicate isWanted) {
        long bucket = home(hashLow);
        for (int probe = 0; probe < MAX_PROBES; probe++) {
            long address = address(bucket);
            for (long at = address; at < address + CONTROL; at += Long.BYTES) {
                long entry = tables.getLongAcquire(at);
                if (entry != 0
                        && (int) (entry >>> 32) == tag(hashLow)
                        && isWanted.test((int) entry)) {
                    return at;
                }
            }
            if (tables.getLongAcquire(address + CONTROL) == 0) {
                return -1;
            }
            bucket = after(bucket);
        }
        return -1;
    }

    private static long entry(long hashLow, int id) {
        return (long) tag(hashLow) << 32 | id;
    }

    private static int tag(long hashLow) {
        return (int) hashLow;
    }

    private long home(long hashLow) {
        return Math.unsignedMultiplyHigh(hashLow, geometry.buckets);
    }

    private long after(long bucket) {
        return bucket + 1 == geometry.buckets ? 0 : bucket + 1;
    }

    private long address(long bucket) {
        return geometry.index + bucket * Geometry.BUCKET_BYTES;
    }
}
