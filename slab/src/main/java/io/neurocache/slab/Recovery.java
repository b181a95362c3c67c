package io.neurocache.slab;

import io.neurocache.base.Check;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Finds the objects in a slab file and rebuilds all derived state.
 *
 * <p>It makes two passes over the descriptor pages, which are dense, and does not read bodies. The
 * first pass keeps descriptors with a valid commit word; of two objects with the same key hash it
 * keeps the later one. The second pass claims the slots of these objects and drops an object if its
 * slots are taken. The heads of large objects are verified here, because their extents are claimed.
 * All other heads and all bodies are verified at first use.
 *
 * <p>A crash during recovery loses nothing: commit words are cleared only for dropped objects, and
 * descriptor pages stay marked as such. Confined to the thread that opens the slab.
 */
final class Recovery {
    private final ObjectStore store;
    private final PageAllocator pages;
    private final Descriptors descriptors;
    private final HeadSlots headSlots;
    private final SizeClasses classes;

    private long torn;
    private long superseded;
    private long overlapping;

    Recovery(ObjectStore store) {
        this.store = store;
        this.pages = store.pages;
        this.descriptors = store.descriptors;
        this.headSlots = store.headSlots;
        this.classes = store.geometry.classes;
    }

    /** Also raises the store's sequence number to the highest one of a complete object. */
    RecoveryReport run(RecoveryReport.Outcome outcome, String detail) {
        long start = System.nanoTime();
        pages.readMarks();
        forEachDescriptor(this::index);
        forEachDescriptor(this::claim);
        pages.rebuildHints();
        return new RecoveryReport(
                outcome,
                detail,
                store.index.size(),
                torn,
                superseded,
                overlapping,
                Duration.ofNanos(System.nanoTime() - start));
    }

    private void forEachDescriptor(LongConsumer visitor) {
        Geometry geometry = store.geometry;
        for (int page = geometry.firstDataPage; page < geometry.pages; page++) {
            if (pages.classOfPage(page) == SizeClasses.DESCRIPTOR) {
                long start = geometry.pageStart(page);
                boolean isRead = store.disk.load(start, geometry.pageBytes);
                for (int at = 0; isRead && at < geometry.pageBytes; at += Descriptors.BYTES) {
                    visitor.accept(start + at);
                }
            }
        }
    }

    private void index(long descriptor) {
        if (!descriptors.isCommitted(descriptor)) {
            return;
        }
        if (!descriptors.isIntact(descriptor) || !fitsASlot(headSlots.headBytes(descriptor))) {
            torn++;
            descriptors.bury(descriptor);
            return;
        }
        long sequence = descriptors.sequence(descriptor);
        store.sequence.accumulateAndGet(sequence, Math::max);
        long low = descriptors.hashLow(descriptor);
        int other = store.index.findByHash(low, descriptors.hashHigh(descriptor));
        if (other != 0) {
            superseded++;
            long otherDescriptor = Descriptors.offset(other);
            if (descriptors.sequence(otherDescriptor) >= sequence) {
                descriptors.bury(descriptor);
                return;
            }
            store.index.remove(low, other);
            descriptors.bury(otherDescriptor);
        }
        if (!store.index.insert(low, Descriptors.idAt(descriptor))) {
            overlapping++;
            descriptors.bury(descriptor);
            return;
        }
        descriptors.revive(descriptor, store.nextGeneration());
    }

    private void claim(long descriptor) {
        if (!descriptors.isCommitted(descriptor)) {
            return;
        }
        boolean claimed = pages.tryClaim(descriptor, SizeClasses.DESCRIPTOR);
        Check.invariant(claimed, "a descriptor was claimed twice", descriptor);
        long head = descriptors.head(descriptor);
        int headClass = headSlots.headClass(descriptor);
        if (!pages.tryClaim(head, headClass)) {
            overlapping++;
            drop(descriptor);
        } else if (descriptors.extents(descriptor) > 0 && !claimExtents(descriptor)) {
            pages.free(head, headClass);
            drop(descriptor);
        } else {
            store.count(descriptor, 1);
        }
    }

    private boolean claimExtents(long descriptor) {
        if (!headSlots.isHeadIntact(descriptor)) {
            torn++;
            return false;
        }
        Extent[] table = headSlots.table(descriptor);
        if (!isTableOf(descriptor, table)) {
            torn++;
            return false;
        }
        for (int i = 0; i < table.length; i++) {
            if (!pages.tryClaim(table[i].slot(), classes.classFor(table[i].length()))) {
                overlapping++;
                for (int j = 0; j < i; j++) {
                    pages.free(table[j].slot(), classes.classFor(table[j].length()));
                }
                return false;
            }
        }
        return true;
    }

    /** Returns whether each extent fits a slot, and their lengths add up to that of the body. */
    private boolean isTableOf(long descriptor, Extent[] table) {
        long bodyBytes = 0;
        for (Extent extent : table) {
            if (!fitsASlot(extent.length())) {
                return false;
            }
            bodyBytes += extent.length();
        }
        return bodyBytes == descriptors.bodyLength(descriptor);
    }

    private boolean fitsASlot(long bytes) {
        return bytes <= classes.capacity(classes.wholePage());
    }

    private void drop(long descriptor) {
        store.index.remove(descriptors.hashLow(descriptor), Descriptors.idAt(descriptor));
        descriptors.bury(descriptor);
        pages.free(descriptor, SizeClasses.DESCRIPTOR);
    }
}
