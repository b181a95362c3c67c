package io.neurocache.slab;

import io.neurocache.base.Hashes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Empties a page by removing its objects, so that another size class can use it.
 *
 * <p>It takes the page with the fewest used bytes from {@value #SAMPLES} random ones. Pages with a
 * slot of an object that is being read or written are skipped, because removing the others would
 * not free the page. The emptiest pages may be the ones from which a large body in progress has
 * taken slots, so after every second failure only half as many pages are sampled. Safe from any
 * thread. If the page is pinned or allocated from in the meantime, draining it has no effect, and
 * the caller tries another one.
 */
final class PageDrain {
    private static final int SAMPLES = 16;
    private static final int MAX_CANDIDATES = 64;

    /** Only further ones may have spared objects, which could otherwise block every page. */
    private static final int MAX_SPARING_CANDIDATES = 48;

    private final ObjectStore store;
    private final IntPredicate loadHead;
    private final PageAllocator pages;
    private final Descriptors descriptors;

    /** Selects the samples, so that the same requests drain the same pages in each replay. */
    private final AtomicLong draws = new AtomicLong();

    PageDrain(ObjectStore store, IntPredicate loadHead) {
        this.loadHead = loadHead;
        this.store = store;
        this.pages = store.pages;
        this.descriptors = store.descriptors;
    }

    /** Drains a page; returns false if none of the sampled pages could be drained. */
    boolean drainOne() {
        for (int i = 0; i < MAX_CANDIDATES; i++) {
            int page = emptiest(Math.max(1, SAMPLES >> Math.min(i / 2, Integer.SIZE - 1)));
            if (page >= 0 && isDrainable(page, i < MAX_SPARING_CANDIDATES)) {
                drain(page);
                return true;
            }
        }
        return false;
    }

    private int emptiest(int samples) {
        Geometry geometry = store.geometry;
        int dataPages = geometry.pages - geometry.firstDataPage;
        int best = -1;
        long least = Long.MAX_VALUE;
        for (int i = 0; i < samples; i++) {
            int page =
                    geometry.firstDataPage
                            + Math.floorMod(Hashes.mix(draws.incrementAndGet()), dataPages);
            long used = pages.usedBytes(page);
            if (isDataClass(page) && used < least) {
                best = page;
                least = used;
            }
        }
        return best;
    }

    /**
     * Descriptor pages are excluded because they never change their class, see {@link
     * PageAllocator}.
     */
    private boolean isDataClass(int page) {
        return pages.isAssigned(page) && pages.classOfPage(page) != SizeClasses.DESCRIPTOR;
    }

    private boolean isDrainable(int page, boolean spares) {
        // An object that is not being read has only the index's reference and this one.
        LongPredicate mayRemove =
                handle ->
                        descriptors.references(handle) <= 2 && !(spares && store.isSpared(handle));
        boolean[] drainable = {true};
        pages.forEachUsed(
                page,
                slot ->
                        drainable[0] =
                                drainable[0] && store.testAndRelease(retainOwner(slot), mayRemove));
        return drainable[0];
    }

    private void drain(int page) {
        pages.hide(page, pages.classOfPage(page));
        try {
            pages.forEachUsed(page, slot -> store.testAndRelease(retainOwner(slot), store::remove));
        } finally {
            // The page may have been emptied and reassigned before it was hidden.
            pages.show(page);
        }
    }

    /** Returns the live object that owns this slot, with a reference, or {@link Slab#NONE}. */
    private long retainOwner(long slot) {
        int id =
                store.disk.load(slot, SizeClasses.SLOT_HEADER_BYTES)
                        ? store.headSlots.owner(slot)
                        : 0;
        if (!descriptors.isDescriptor(id) || !loadHead.test(id)) {
            return Slab.NONE;
        }
        long handle = descriptors.tryRetainLive(id);
        if (handle != Slab.NONE
                && store.headSlots.allSlots(descriptors.offset(handle), each -> each != slot)) {
            store.release(handle);
            return Slab.NONE;
        }
        return handle;
    }
}
