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
 * Publishes, replaces, removes and frees the objects in one {@link Volume}.
 *
 * <p>Writers of the same key synchronize on one of {@value #STRIPES} striped locks. A lock is held
 * only for a few small writes, and never while a body is being copied or a listener is running.
 * Readers do not take locks. The steps of each operation are ordered so that the slab survives a
 * crash at any point:
 *
 * <pre>
 *   publish:  write the data, descriptor, commit word and index entry, then unlink any old object
 *   unlink:   remove the index entry, clear the commit word, notify listeners, drop the index's reference
 *   free:     once the last reference is dropped, free the slots and then the descriptor
 * </pre>
 *
 * <p>As a result, a slot is reused only after the commit word of its previous owner has been
 * cleared (see {@link Descriptors}). This class is thread-safe.
 */
final class ObjectStore {
    private static final int STRIPES = 256;

    /**
     * The hash function that assigns keys to volumes. Its seed is fixed because all volumes must
     * agree on it. The assignment is still unpredictable, since it also depends on each volume's
     * random {@link #identity}.
     */
    private static final SipHash PLACEMENT = SipHash.oneThree(0, 0);

    final MappedMemory mappedMemory;
    final MappedMemory tables;
    final DiskAccess disk;
    final Geometry geometry;

    /** A random number that identifies this volume for the lifetime of its file. */
    final long identity;

    /** The upper bits of an object ID, which identify this volume within the slab. */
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
        // Use a different seed than the index does, so that neither hash reveals anything about the
        // other.
        SipHash stateHash = SipHash.oneThree(~superblock.seed1(), ~superblock.seed0());

        this.identity = stateHash.low(new byte[0]);

        this.pages = new PageAllocator(mappedMemory, tables, disk, geometry);
        this.descriptors =
                new Descriptors(mappedMemory, tables, geometry, pages, stateHash, volume);
        this.headSlots = new HeadSlots(mappedMemory, descriptors, geometry.classes);
        this.index = new Index(tables, geometry, descriptors, headSlots, this::release);
    }

    /**
     * Updates the total size of the {@linkplain SlabWriter#keep kept} objects.
     *
     * @param sign 1 if the object was added, or -1 if it was removed
     */
    void count(long descriptor, int sign) {
        if (descriptors.isKept(descriptor)) {
            long head =
                    descriptors.keyLength(descriptor) + (long) descriptors.metaLength(descriptor);
            keptBytes.add(sign * (Descriptors.BYTES + head + descriptors.bodyLength(descriptor)));
        }
    }

    /**
     * Returns whether an object is protected from eviction, as described in {@link Slab#isSpared}.
     */
    boolean isSpared(long handle) {
        return descriptors.isKept(descriptors.offset(handle)) && canSpare(0);
    }

    boolean canSpare(long moreBytes) {
        return keptBytes.sum() + moreBytes <= geometry.dataBytes() / 2;
    }

    long nextGeneration() {
        return generation.incrementAndGet();
    }

    /**
     * Looks up and retains the object with the given key, as described in {@link
     * Index#acquire(byte[], long, IntPredicate)}.
     */
    long acquire(byte[] key, IntPredicate isLoaded) {
        return index.acquire(key, hash.low(key), isLoaded);
    }

    /**
     * Returns the hash that selects a key's volume. Only the part of the key before the first zero
     * byte is hashed.
     */
    static int placement(byte[] key) {
        int length = 0;
        while (length < key.length && key[length] != 0) {
            length++;
        }
        return (int) PLACEMENT.low(length == key.length ? key : Arrays.copyOf(key, length));
    }

    /**
     * Drops a reference. The thread that drops the last reference frees the object and then
     * releases its heir, if it has one. The heir is the {@linkplain Replacement replacement} object
     * that took over the body.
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

    /**
     * Applies a predicate to a handle and then releases the handle. Returns false if the handle is
     * {@link Slab#NONE}.
     */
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

    /**
     * Frees an object's slots and then its descriptor. Returns the object's heir, which the caller
     * must release, or {@link Slab#NONE}.
     */
    private long free(long handle) {
        long descriptor = Descriptors.offset(Descriptors.id(handle));
        Check.invariant(
                !descriptors.isCommitted(descriptor),
                "attempted to free an object that is still committed");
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
     * Frees the slots of an object's body. If the extent table is corrupt, the slots stay allocated
     * until the file is reopened, because the table may point to slots of other objects.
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
     * Releases a slot that an object under construction no longer needs. The slot is freed
     * immediately if the writer holds the only reference, and otherwise once the readers have
     * finished. The caller must already have published the new location of the bytes, so that later
     * readers cannot find the old slot.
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
     * Writes an object's descriptor and {@linkplain HeadSlots head slot}, except for the commit
     * word and any inline body.
     *
     * @param headWord the result of {@link Descriptors#headWord}, or 0 if the caller keeps
     *     ownership of the head slot for now
     */
    void describe(long handle, long head, Description description, long headWord) {
        int headCrc = headSlots.write(head, Descriptors.id(handle), description);
        descriptors.describe(descriptors.offset(handle), description, hash, headCrc, headWord);
    }

    /**
     * Makes a fully written object visible under its key, replacing any previous object. Returns
     * false if the index is full. The caller keeps its reference either way.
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
     * Notifies the listeners of a new object and of the objects that it displaced. The displaced
     * objects are cleaned up even if a listener throws.
     *
     * @param old a displaced object to which the caller keeps its reference, or {@link Slab#NONE}
     * @param replaced a displaced object that was acquired under the key's lock, or {@link
     *     Slab#NONE}. This method releases it.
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
     * Publishes a new object in place of {@code old}, provided that {@code old} is still current.
     * Any other object under the new key is replaced as well. If {@code sharesBody} is true, the
     * new object takes ownership of the body and stays allocated at least as long as the old
     * object. The caller must hold a reference to {@code old}.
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

    /**
     * Adds a committed object to the index, replacing the key's previous object if there is one.
     * The caller must hold the key's lock.
     */
    private boolean insert(long low, long handle, long replaced) {
        if (replaced == Slab.NONE) {
            return index.insert(low, Descriptors.id(handle));
        }
        index.replace(low, Descriptors.id(replaced), Descriptors.id(handle));
        descriptors.unlink(replaced);
        return true;
    }

    /**
     * Returns whether an object's descriptor, extent table, key and metadata are intact, which
     * means that the slots they point to really belong to the object.
     */
    boolean isDescriptionIntact(long handle) {
        return descriptors.isPersistentPartIntact(handle)
                && headSlots.isHeadIntact(descriptors.offset(handle));
    }

    /**
     * Repairs an object's slot headers with {@link HeadSlots#repairOwners} in the rare case that
     * they are wrong. The repair holds the key's lock, because a replacement object could otherwise
     * take over the slots concurrently.
     */
    void repairOwners(long handle) {
        long descriptor = descriptors.offset(handle);
        if (headSlots.ownsItsSlots(descriptor)) {
            return;
        }
        synchronized (stripe(descriptors.hashLow(descriptor))) {
            if (descriptors.isLive(handle)) {
                headSlots.repairOwners(descriptor);
            }
        }
    }

    private void commitAndPublish(long handle) {
        // The sequence number is assigned under the key's lock, so a later commit for the same key
        // always has a higher number.
        descriptors.commit(descriptors.offset(handle), sequence.incrementAndGet());
        descriptors.publish(handle);
    }

    /** Removes the object with the given key. Returns false if the key is absent. */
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

    /**
     * Removes an object to which the caller holds a reference. Returns false if the object has
     * already been removed or replaced.
     */
    boolean remove(long handle) {
        long low = hashLow(handle);
        synchronized (stripe(low)) {
            if (!descriptors.isLive(handle)) {
                return false;
            }
            try {
                index.remove(low, Descriptors.id(handle));
            } catch (InvariantViolation noEntry) {
                // Both the hash and the key are corrupt, so the index entry cannot be found. Fail
                // the volume, because the object could never be removed.
                disk.fail("an object descriptor is corrupt");
                return false;
            }
            descriptors.unlink(handle);
        }
        return afterUnlink(handle);
    }

    /**
     * Returns the hash under which an object is indexed. If the descriptor is corrupt, the hash is
     * recomputed from the key.
     */
    private long hashLow(long handle) {
        long descriptor = descriptors.offset(handle);
        if (!descriptors.isPersistentPartIntact(handle) && headSlots.isHeadIntact(descriptor)) {
            return hash.low(headSlots.key(descriptor));
        }
        return descriptors.hashLow(descriptor);
    }

    /** Returns the number of objects that are currently being read or written. */
    int heldObjects() {
        int[] held = {0};
        for (int page = geometry.firstDataPage; page < geometry.pages; page++) {
            if (pages.classOfPage(page) == SizeClasses.DESCRIPTOR) {
                pages.forEachUsed(page, slot -> held[0] += descriptors.isHeld(slot) ? 1 : 0);
            }
        }
        return held[0];
    }

    /** Visits a batch of objects in ID order, as described in {@link Slab#visit}. */
    int visit(int from, int count, LongConsumer visitor) {
        int left = count;
        int first = geometry.pageOf(Descriptors.offset(from));
        for (int page = Math.max(first, geometry.firstDataPage);
                page < geometry.descriptorPages;
                page++) {
            if (pages.classOfPage(page) != SizeClasses.DESCRIPTOR) {
                continue;
            }
            long at = pages.nextUsedDescriptor(page, Descriptors.offset(from));
            while (at != PageAllocator.NONE && !disk.isFailed()) {
                if (left == 0) {
                    return Descriptors.idAt(at);
                }
                left -= visit(at, visitor) ? 1 : 0;
                at = pages.nextUsedDescriptor(page, at + Descriptors.BYTES);
            }
        }
        return 0;
    }

    /**
     * Returns whether an object's descriptor, its head slot and the given extent all match their
     * checksums.
     */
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

    /**
     * Notifies the listeners that an object was unlinked, and drops the index's reference to it.
     * Returns false if the handle is {@link Slab#NONE}.
     */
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
     * The values to be written to an object's head slot and descriptor. The arrays must not be
     * modified after construction.
     *
     * @param table the body's extents, or an empty array if the body is stored in the head slot
     * @param bodyLength the length of the body in bytes
     * @param bodyCrc the CRC-32C of the whole body
     * @param millis when the object was written, in milliseconds since the epoch
     */
    // The array components are harmless because descriptions are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    record Description(
            byte[] key, byte[] meta, Extent[] table, long bodyLength, int bodyCrc, long millis) {
        /** Returns the number of bytes needed in the head slot, excluding the slot header. */
        long headBytes() {
            return HeadSlots.tableBytes(table.length)
                    + (long) key.length
                    + meta.length
                    + (table.length == 0 ? bodyLength : 0);
        }
    }
}
