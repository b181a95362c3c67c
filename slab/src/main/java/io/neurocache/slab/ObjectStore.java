package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Publishes, replaces, removes and frees objects.
 *
 * <p>Writers of one key synchronize on one of {@value #STRIPES} locks. It is held for a few small
 * writes, and never while bodies are copied or listeners run. Readers take no lock. The steps are
 * ordered so that the slab survives a crash at any point:
 *
 * <pre>
 *   publish:  bytes, line 1, commit word, index entry; then, on an overwrite, unlink the old one
 *   unlink:   remove the index entry, clear the commit word, notify listeners, drop the index's reference
 *   free:     slots, then the descriptor, when the last reference is dropped
 * </pre>
 *
 * <p>Slots are therefore reused only after the commit word that claimed them has been cleared. Safe
 * from any thread.
 */
final class ObjectStore {
    private static final int STRIPES = 256;

    /** The same for all files. The identities of the volumes keep the resulting choice secret. */
    private static final SipHash PLACEMENT = SipHash.oneThree(0, 0);

    final MappedMemory mappedMemory;
    final MappedMemory tables;
    final DiskAccess disk;
    final Geometry geometry;

    /** A random number that stays the same as long as the file exists. */
    final long identity;

    /** The part of an id in the slab that names this volume. */
    final int idBits;

    final PageAllocator pages;
    final Descriptors descriptors;
    final HeadSlots headSlots;
    final Index index;
    final SipHash hash;
    final List<ObjectListener> listeners = new CopyOnWriteArrayList<>();
    final List<KeyListener> keyListeners = new CopyOnWriteArrayList<>();
    final AtomicLong sequence = new AtomicLong();

    private final Object[] stripes = Stream.generate(Object::new).limit(STRIPES).toArray();
    private final AtomicLong generation = new AtomicLong();
    private final LongAdder keptBytes = new LongAdder();

    ObjectStore(
            MappedMemory mappedMemory,
            MappedMemory tables,
            DiskAccess disk,
            Superblock superblock,
            int volume) {
        this.mappedMemory = mappedMemory;
        this.tables = tables;
        this.disk = disk;
        this.geometry = superblock.geometry();
        this.idBits = volume << Geometry.ID_BITS;
        this.hash = SipHash.oneThree(superblock.seed0(), superblock.seed1());
        // A different seed than the index uses, so that neither hash reveals the other.
        SipHash stateHash = SipHash.oneThree(~superblock.seed1(), ~superblock.seed0());

        this.identity = stateHash.low(new byte[0]);

        this.pages = new PageAllocator(mappedMemory, tables, disk, geometry);
        this.descriptors =
                new Descriptors(mappedMemory, tables, geometry, pages, stateHash, volume);
        this.headSlots = new HeadSlots(mappedMemory, descriptors, geometry.classes);
        this.index = new Index(tables, geometry, descriptors, headSlots, this::release);
    }

    /** Counts an object that was added (1) or removed (-1). */
    void count(long descriptor, int sign) {
        if (descriptors.isKept(descriptor)) {
            long head =
                    descriptors.keyLength(descriptor) + (long) descriptors.metaLength(descriptor);
            keptBytes.add(sign * (Descriptors.BYTES + head + descriptors.bodyLength(descriptor)));
        }
    }

    /** See {@link Slab#isSpared}. */
    boolean isSpared(long handle) {
        return descriptors.isKept(descriptors.offset(handle)) && canSpare(0);
    }

    boolean canSpare(long moreBytes) {
        return keptBytes.sum() + moreBytes <= geometry.dataBytes() / 2;
    }

    long nextGeneration() {
        return generation.incrementAndGet();
    }

    /** See {@link Index#acquire(byte[], long, IntPredicate)}. */
    long acquire(byte[] key, IntPredicate isLoaded) {
        return index.acquire(key, hash.low(key), isLoaded);
    }

    /**
     * Returns the hash that selects the volume of a key. It covers the bytes before the first 0.
     */
    static int placement(byte[] key) {
        int length = 0;
        while (length < key.length && key[length] != 0) {
            length++;
        }
        return (int) PLACEMENT.low(length == key.length ? key : Arrays.copyOf(key, length));
    }

    /**
     * Drops a reference. The thread that drops the last one frees the object, and then its heir if
     * needed.
     */
    void release(long handle) {
        long descriptor = descriptors.offset(handle);
        if (descriptors.retired(descriptor) != 0 && descriptors.isOnlyReader(descriptor)) {
            freeRetired(descriptor);
        }
        long next = handle;
        while (next != Slab.NONE && descriptors.release(next)) {
            next = free(next);
        }
    }

    /** See {@link Slab#testAndRelease}. */
    boolean testAndRelease(long handle, LongPredicate test) {
        if (handle == Slab.NONE) {
            return false;
        }
        try {
            return test.test(handle);
        } finally {
            release(handle);
        }
    }

    /** Frees the slots of an object, then its descriptor. Returns the heir to release, if any. */
    private long free(long handle) {
        long descriptor = Descriptors.offset(Descriptors.id(handle));
        Check.invariant(!descriptors.isCommitted(descriptor), "a committed object is freed");
        long heir = descriptors.heir(descriptor);
        if (heir != Slab.NONE) {
            descriptors.ancestors(descriptors.offset(heir), 0);
        }
        long head = descriptors.head(descriptor);
        if (head != 0) {
            if (heir == Slab.NONE && descriptors.extents(descriptor) > 0) {
                freeExtents(descriptor);
            }
            pages.free(head, headSlots.headClass(descriptor));
        }
        freeRetired(descriptor);
        pages.free(descriptor, SizeClasses.DESCRIPTOR);
        return heir;
    }

    /**
     * Frees the slots of the body. A corrupt table may name slots of other objects, so in that case
     * the slots stay allocated until the next open.
     */
    private void freeExtents(long descriptor) {
        if (!headSlots.isHeadIntact(descriptor)) {
            return;
        }
        for (int i = 0; i < descriptors.extents(descriptor); i++) {
            long slot = headSlots.runOffset(descriptor, i) - SizeClasses.SLOT_HEADER_BYTES;
            pages.free(slot, geometry.classes.classFor(headSlots.runLength(descriptor, i)));
        }
    }

    private void freeRetired(long descriptor) {
        long slot = descriptors.takeRetired(descriptor);
        while (slot != 0) {
            long next = headSlots.nextInChain(slot);
            pages.free(slot, headSlots.classInChain(slot));
            slot = next;
        }
    }

    /**
     * Frees a slot that an object no longer uses after a write or a commit. If only the writer
     * references the object, the slot is freed immediately, otherwise together with the object. The
     * caller has already published the new position of the bytes, so a reader that retains the
     * object later cannot find this slot.
     */
    void retire(long handle, long slot) {
        int sizeClass = pages.classOfSlot(slot);
        if (descriptors.references(handle) == 1) {
            pages.free(slot, sizeClass);
            return;
        }
        long descriptor = descriptors.offset(handle);
        headSlots.chain(slot, sizeClass, descriptors.retired(descriptor));
        descriptors.retired(descriptor, slot);
    }

    /**
     * Writes line 1 without the commit word, and the head slot without an inline body.
     *
     * @param headWord see {@link Descriptors#headWord}; 0 while the caller owns the slot
     */
    void describe(long handle, long head, Description description, long headWord) {
        int headCrc = headSlots.write(head, Descriptors.id(handle), description);
        descriptors.describe(descriptors.offset(handle), description, hash, headCrc, headWord);
    }

    /**
     * Makes a described object the current one of its key; returns false if the index is full. The
     * caller keeps its reference.
     */
    boolean publish(long handle, byte[] key) {
        long low = hash.low(key);
        long old;
        synchronized (stripe(low)) {
            commitAndPublish(handle);
            old = index.acquire(key, low);
            if (!insert(low, handle, old)) {
                descriptors.withdraw(handle);
                return false;
            }
        }
        afterPublish(handle, Slab.NONE, old);
        return true;
    }

    /**
     * Reports a new object and those that it has unlinked, even if a listener throws.
     *
     * @param old one that the caller references, or {@link Slab#NONE}
     * @param replaced the same for one that was acquired under the lock, and is released here
     */
    private void afterPublish(long handle, long old, long replaced) {
        count(descriptors.offset(handle), 1);
        try {
            keyListeners.forEach(listener -> listener.added(handle));
        } finally {
            try {
                afterUnlink(old);
            } finally {
                testAndRelease(replaced, this::afterUnlink);
            }
        }
    }

    /**
     * Replaces an object that the caller references, if it is still current, and also any other
     * object under the new key. With {@code sharesBody}, the new object takes over the body and
     * lives at least as long as the old one.
     */
    boolean publishInPlaceOf(long old, long handle, byte[] key, long head, boolean sharesBody) {
        long oldDescriptor = descriptors.offset(old);
        long descriptor = descriptors.offset(handle);
        long low = descriptors.hashLow(oldDescriptor);
        boolean keepsKey = headSlots.hasKey(oldDescriptor, key);
        long newLow = keepsKey ? low : hash.low(key);
        long replaced = Slab.NONE;
        synchronized (stripes[Math.min(stripeOf(low), stripeOf(newLow))]) {
            synchronized (stripes[Math.max(stripeOf(low), stripeOf(newLow))]) {
                if (!descriptors.isLive(old) || descriptors.isDiscarded(old)) {
                    return false;
                }
                int extents = sharesBody ? descriptors.extents(oldDescriptor) : 0;
                boolean isKept = descriptors.isKept(oldDescriptor);
                descriptors.writeHead(descriptor, Descriptors.headWord(head, extents, isKept));
                commitAndPublish(handle);
                if (keepsKey) {
                    index.replace(low, Descriptors.id(old), Descriptors.id(handle));
                } else {
                    replaced = index.acquire(key, newLow);
                    if (!insert(newLow, handle, replaced)) {
                        descriptors.withdraw(handle);
                        descriptors.writeHead(descriptor, 0);
                        return false;
                    }
                    index.remove(low, Descriptors.id(old));
                }
                if (sharesBody) {
                    descriptors.retain(handle);
                    descriptors.ancestors(descriptor, descriptors.ancestors(oldDescriptor) + 1);
                    descriptors.heir(oldDescriptor, handle);
                }
                descriptors.unlink(old);
                if (sharesBody) {
                    headSlots.repairOwners(descriptor);
                }
            }
        }
        afterPublish(handle, old, replaced);
        return true;
    }

    /** Inserts a committed object or replaces another one. The caller holds the key's lock. */
    private boolean insert(long low, long handle, long replaced) {
        if (replaced == Slab.NONE) {
            return index.insert(low, Descriptors.id(handle));
        }
        index.replace(low, Descriptors.id(replaced), Descriptors.id(handle));
        descriptors.unlink(replaced);
        return true;
    }

    /**
     * Returns whether line 1, table, key and meta bytes are intact, so that the slots they name are
     * the object's.
     */
    boolean isDescriptionIntact(long handle) {
        return descriptors.isLineIntact(handle)
                && headSlots.isHeadIntact(descriptors.offset(handle));
    }

    /**
     * Calls {@link HeadSlots#repairOwners} under the key's lock, because an heir takes over slots.
     * It almost never finds anything to repair.
     */
    void repairOwners(long handle) {
        long descriptor = descriptors.offset(handle);
        if (headSlots.isNamedByItsSlots(descriptor)) {
            return;
        }
        synchronized (stripe(descriptors.hashLow(descriptor))) {
            if (descriptors.isLive(handle)) {
                headSlots.repairOwners(descriptor);
            }
        }
    }

    private void commitAndPublish(long handle) {
        // The sequence number is taken under the key's lock, so a later commit has a higher one.
        descriptors.commit(descriptors.offset(handle), sequence.incrementAndGet());
        descriptors.publish(handle);
    }

    /** Removes the current object of a key; returns false if it is absent. */
    boolean remove(byte[] key) {
        long low = hash.low(key);
        long old;
        synchronized (stripe(low)) {
            old = index.acquire(key, low);
            if (old == Slab.NONE) {
                return false;
            }
            index.remove(low, Descriptors.id(old));
            descriptors.unlink(old);
        }
        return testAndRelease(old, this::afterUnlink);
    }

    /** Removes an object that the caller references; returns false if it is no longer current. */
    boolean remove(long handle) {
        long low = hashLow(handle);
        synchronized (stripe(low)) {
            if (!descriptors.isLive(handle)) {
                return false;
            }
            try {
                index.remove(low, Descriptors.id(handle));
            } catch (InvariantViolation noEntry) {
                // The file has lost both the hash and the key, so nothing can remove the object.
                disk.fail("a descriptor is damaged");
                return false;
            }
            descriptors.unlink(handle);
        }
        return afterUnlink(handle);
    }

    /**
     * Returns the hash under which the index has the object. If line 1 is corrupt, it is computed
     * from the key.
     */
    private long hashLow(long handle) {
        long descriptor = descriptors.offset(handle);
        if (!descriptors.isLineIntact(handle) && headSlots.isHeadIntact(descriptor)) {
            return hash.low(headSlots.key(descriptor));
        }
        return descriptors.hashLow(descriptor);
    }

    /** See {@link Slab#heldObjects}. */
    int heldObjects() {
        int[] held = {0};
        for (int page = geometry.firstDataPage; page < geometry.pages; page++) {
            if (pages.classOfPage(page) == SizeClasses.DESCRIPTOR) {
                pages.forEachUsed(page, slot -> held[0] += descriptors.isHeld(slot) ? 1 : 0);
            }
        }
        return held[0];
    }

    /** See {@link Slab#visit}. */
    int visit(int from, int count, LongConsumer visitor) {
        int left = count;
        int first = geometry.pageOf(Descriptors.offset(from));
        for (int page = Math.max(first, geometry.firstDataPage);
                page < geometry.descriptorPages;
                page++) {
            if (pages.classOfPage(page) != SizeClasses.DESCRIPTOR) {
                continue;
            }
            long start = geometry.pageStart(page);
            long end = start + geometry.pageBytes;
            long at = Math.max(start, Descriptors.offset(from));
            for (; at < end && !disk.isFailed(); at += Descriptors.BYTES) {
                if (left == 0) {
                    return Descriptors.idAt(at);
                }
                left -= visit(at, visitor) ? 1 : 0;
            }
        }
        return 0;
    }

    /** See {@link Slab#verifyExtent}. */
    boolean verifyExtent(long handle, int i) {
        long descriptor = descriptors.offset(handle);
        return isDescriptionIntact(handle)
                && disk.load(headSlots.runOffset(descriptor, i), headSlots.runLength(descriptor, i))
                && headSlots.isRunIntact(descriptor, i);
    }

    private boolean visit(long descriptor, LongConsumer visitor) {
        return testAndRelease(
                descriptors.tryRetainLive(Descriptors.idAt(descriptor)),
                handle -> {
                    visitor.accept(handle);
                    return true;
                });
    }

    /** Reports an unlinked object, and drops the index's reference. Returns false for none. */
    private boolean afterUnlink(long unlinked) {
        return testAndRelease(
                unlinked,
                handle -> {
                    count(descriptors.offset(handle), -1);
                    keyListeners.forEach(listener -> listener.removed(handle));
                    notifyRemoved(Descriptors.id(handle));
                    return true;
                });
    }

    void notifyAdded(int id, long keyHash, long bytes) {
        listeners.forEach(listener -> listener.added(idBits | id, keyHash, bytes));
    }

    void notifyRemoved(int id) {
        listeners.forEach(listener -> listener.removed(idBits | id));
    }

    private Object stripe(long hashLow) {
        return stripes[stripeOf(hashLow)];
    }

    private static int stripeOf(long hashLow) {
        return (int) (hashLow >>> 32) & (STRIPES - 1);
    }

    /**
     * The content of an object's head slot and descriptor. Its arrays are not modified after
     * construction, and instances are compared only by identity.
     *
     * @param key the key
     * @param meta the meta bytes
     * @param table the extents of the body; empty if the body is in the head slot
     * @param bodyLength the length of the body in bytes
     * @param bodyCrc the CRC-32C of the whole body
     * @param millis when it was written
     */
    // A record for its brevity; descriptions are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    record Description(
            byte[] key, byte[] meta, Extent[] table, long bodyLength, int bodyCrc, long millis) {
        /** Returns the number of bytes in the head slot after its header. */
        long headBytes() {
            return HeadSlots.tableBytes(table.length)
                    + (long) key.length
                    + meta.length
                    + (table.length == 0 ? bodyLength : 0);
        }
    }
}
