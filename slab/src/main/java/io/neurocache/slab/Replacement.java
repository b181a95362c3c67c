package io.neurocache.slab;

import io.neurocache.slab.ObjectStore.Description;
import org.jspecify.annotations.Nullable;

/**
 * Gives an object new meta bytes, for example after an HTTP 304, or a new key, without copying a
 * large body.
 *
 * <p>The result is a new object with a new head. A body in extents changes its owner: the old
 * object keeps a reference to the new one (its heir) until its own last reader is done. The body
 * therefore lives while either is referenced, and is freed once. A body in the head slot is copied;
 * it is at most an eighth of a page. A crash leaves the old or the new object, or for a moment
 * both. If the key is the same, recovery keeps the one with the higher sequence number before it
 * looks at slots. With two keys and a body in extents, it keeps the one whose slots it claims
 * first. Safe from any thread.
 */
record Replacement(ObjectStore store, EvictingAllocator space) {

    /** See {@link Slab#replaceMeta}, or {@link Slab#rename} if there is a new key. */
    long replace(long old, byte @Nullable [] newKey, byte[] meta, long millis) {
        return store.disk.guardedOrNone(() -> replaceIfLive(old, newKey, meta, millis));
    }

    private long replaceIfLive(long old, byte @Nullable [] newKey, byte[] meta, long millis) {
        Descriptors descriptors = store.descriptors;
        long from = descriptors.offset(old);
        if (meta.length > Slab.MAX_META_BYTES
                || store.disk.isFailed()
                || !descriptors.isLive(old)) {
            return Slab.NONE;
        }
        // A reader keeps all later versions alive. They may take as much space as the body.
        long headBytes = Descriptors.BYTES + (long) descriptors.keyLength(from) + meta.length;
        if (!store.isDescriptionIntact(old)
                || (descriptors.ancestors(from) - 1) * headBytes > descriptors.bodyLength(from)) {
            store.remove(old);
            return Slab.NONE;
        }
        long handle = space.allocateDescriptor();
        if (handle == Slab.NONE) {
            return Slab.NONE;
        }
        long renewed = Slab.NONE;
        try {
            byte[] key = newKey == null ? store.headSlots.key(from) : newKey;
            Extent[] table = store.headSlots.table(from);
            long length = descriptors.bodyLength(from);
            Description description =
                    new Description(key, meta, table, length, descriptors.bodyCrc(from), millis);
            renewed = renew(old, handle, description);
        } finally {
            if (renewed == Slab.NONE) {
                // Also if the reclaimer or a listener threw.
                store.release(handle);
            }
        }
        return renewed;
    }

    private long renew(long old, long handle, Description description) {
        long head = space.allocateHead(description.headBytes());
        if (head == PageAllocator.NONE) {
            return Slab.NONE;
        }
        Descriptors descriptors = store.descriptors;
        long from = descriptors.offset(old);
        long to = descriptors.offset(handle);
        if (description.table().length == 0) {
            long length = description.bodyLength();
            long end = head + SizeClasses.SLOT_HEADER_BYTES + description.headBytes();
            store.mappedMemory.copyWithin(store.headSlots.runOffset(from, 0), end - length, length);
        }
        descriptors.verifiedAtSeconds(to, descriptors.verifiedAtSeconds(from));
        int used = descriptors.lastAccessSeconds(from);
        descriptors.touch(to, used == 0 ? (int) (description.millis() / 1000) : used);
        store.describe(handle, head, description, 0);
        return publish(old, handle, head, description);
    }

    private long publish(long old, long handle, long head, Description description) {
        int id = Descriptors.id(handle);
        SizeClasses classes = store.geometry.classes;
        int sizeClass = classes.classFor((int) description.headBytes());
        long bytes = Descriptors.BYTES + (long) classes.slotBytes(sizeClass);
        for (Extent extent : description.table()) {
            bytes += classes.slotBytes(classes.classFor(extent.length()));
        }
        try {
            store.notifyAdded(id, store.hash.low(description.key()), bytes);
            if (store.publishInPlaceOf(
                    old, handle, description.key(), head, description.table().length > 0)) {
                return handle;
            }
            store.notifyRemoved(id);
            return Slab.NONE;
        } finally {
            if (store.descriptors.head(store.descriptors.offset(handle)) == 0) {
                // The object was not published, so the head does not belong to it.
                store.pages.free(head, sizeClass);
            }
        }
    }
}
