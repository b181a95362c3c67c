package io.neurocache.slab;

import io.neurocache.base.Check;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * One of the two hash tables of the {@link Index}. Each 64-byte bucket contains a control word and
 * 7 entries, each consisting of a 32-bit hash tag and a 32-bit descriptor ID.
 *
 * <p>A key's entry is stored in its home bucket or, if that bucket was full, in one of the
 * following buckets. At most {@value #MAX_PROBES} buckets are probed. A bucket's control word
 * counts the entries that overflowed past it, so a lookup can stop at the first bucket whose count
 * is zero. Deletion needs no tombstones, because it clears the entry and decrements the counts
 * along the probe path.
 *
 * <p>Lookups are lock-free, and the only thing that they modify is a reference count. An entry is
 * only a hint, so a lookup first retains the descriptor and then compares the hash and the key. If
 * the comparison fails and the entry has changed since it was read, the lookup rereads the entry,
 * because the same key may have just been overwritten. Entries never move, so a lookup always finds
 * a key that is present throughout the lookup.
 *
 * <p>The caller must serialize writes to the same key. Writes to different keys synchronize through
 * CAS. An overflow count is incremented before the overflowing entry becomes visible, and
 * decremented after that entry has been removed.
 */
final class IndexTable {
    /**
     * The maximum number of buckets that a lookup or an insertion examines. It must be far greater
     * than the number of consecutive buckets that can fill up by chance, which occasionally exceeds
     * 64 in the full index of a 1 GiB slab.
     */
    private static final int MAX_PROBES = 256;

    private static final int CONTROL = Geometry.BUCKET_ENTRIES * 8;
    private static final int MAX_REREADS = 64;

    private final MappedMemory tables;
    private final long start;
    private final long buckets;
    private final Descriptors descriptors;
    private final HeadSlots headSlots;
    private final LongConsumer release;
    private final AtomicLong entries = new AtomicLong();

    /** The number of entries at which the table is considered full. */
    final long capacity;

    /**
     * Creates an empty table.
     *
     * @param start the offset of the first bucket in {@code tables}
     * @param loadPercent the share of the entries that may be used
     * @param release a function that releases an object if a lookup retains it and then finds that
     *     the key does not match
     */
    IndexTable(
            MappedMemory tables,
            long start,
            long buckets,
            int loadPercent,
            Descriptors descriptors,
            HeadSlots headSlots,
            LongConsumer release) {
        this.release = release;
        this.tables = tables;
        this.start = start;
        this.buckets = buckets;
        this.descriptors = descriptors;
        this.headSlots = headSlots;
        this.capacity = buckets * Geometry.BUCKET_ENTRIES * loadPercent / 100;
    }

    long size() {
        return entries.get();
    }

    /**
     * Retains the object with the given key and returns its handle. Returns {@link Slab#NONE} if
     * the key is absent, and {@link Slab#COLD} instead of accessing an object that is not in
     * memory.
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
                    // The entry is unchanged and our reference prevented the descriptor from being
                    // reused, so the entry really belongs to a different key.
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
     * Adds an entry for a new key. Returns false if the table is full or the probe limit is
     * reached.
     */
    boolean insert(long hashLow, int id) {
        // The entry is counted before it is visible, because lookups skip a table whose size is 0.
        if (entries.getAndUpdate(count -> Math.min(count + 1, capacity)) == capacity) {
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

    /**
     * Atomically points a key's entry at a new object, so that readers always find either the old
     * or the new object.
     */
    void replace(long hashLow, int oldId, int newId) {
        exchange(hashLow, oldId, entry(hashLow, newId));
    }

    boolean contains(long hashLow, int id) {
        return find(hashLow, each -> each == id) >= 0;
    }

    /** Removes the entry of a live object. */
    void remove(long hashLow, int id) {
        decrementCounts(hashLow, exchange(hashLow, id, 0));
        entries.decrementAndGet();
    }

    /**
     * Overwrites the entry of a live object, and returns the entry's distance from its home bucket.
     */
    private int exchange(long hashLow, int id, long replacement) {
        long at = find(hashLow, each -> each == id);
        Check.invariant(at >= 0, "a live object has no index entry");
        Check.invariant(
                tables.casLong(at, entry(hashLow, id), replacement),
                "two threads modified the same key concurrently");
        long bucket = (at - start) / Geometry.BUCKET_BYTES;
        return (int) Math.floorMod(bucket - home(hashLow), buckets);
    }

    private void decrementCounts(long hashLow, int distance) {
        long bucket = home(hashLow);
        for (int i = 0; i < distance; i++) {
            long before = tables.getAndAddLong(address(bucket) + CONTROL, -1);
            Check.invariant(before > 0, "a bucket's counter is negative");
            bucket = after(bucket);
        }
    }

    /**
     * Returns the ID of the object with the given 128-bit key hash, or 0 if there is no such
     * object. Used during recovery.
     */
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

    /**
     * Returns the address of the first entry whose tag matches the hash and whose ID satisfies the
     * predicate, or -1 if there is no such entry.
     */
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
        return Math.unsignedMultiplyHigh(hashLow, buckets);
    }

    private long after(long bucket) {
        return bucket + 1 == buckets ? 0 : bucket + 1;
    }

    private long address(long bucket) {
        return start + bucket * Geometry.BUCKET_BYTES;
    }
}
