package io.neurocache.slab;

import io.neurocache.base.Hashes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Empties a page of a {@link Slab} by removing its objects, so that another size class can use the
 * page.
 *
 * <p>This class samples {@value #SAMPLES} random pages and picks the page with the fewest used
 * bytes. It skips a page if any of its objects is being read or written, because removing the
 * remaining objects would not free the page. The emptiest pages may all contain parts of a large
 * body that is still being written. To give fuller pages a chance, the sample size is therefore
 * halved after every second failure.
 *
 * <p>This class is thread-safe. If another thread reads from or allocates in the page while the
 * page is being drained, the page is not freed and the caller tries again.
 */
final class PageDrain {
    private static final int SAMPLES = 16;
    private static final int MAX_CANDIDATES = 64;

    /**
     * The number of attempts during which pages with {@linkplain Slab#isSpared spared} objects are
     * skipped. Later attempts accept such pages, because spared objects could otherwise block every
     * page.
     */
    private static final int MAX_SPARING_CANDIDATES = 48;

    /**
     * The number of extra attempts at the start that may remove no more bytes than two pages hold.
     * A page that looks almost empty may contain the metadata of dozens of large objects. A limit
     * of one page would exclude full pages, because their objects also have descriptors elsewhere.
     */
    private static final int MAX_CHEAP_CANDIDATES = 4;

    private final ObjectStore store;
    private final IntPredicate loadHead;
    private final PageAllocator pages;
    private final Descriptors descriptors;

    /**
     * The counter from which pseudorandom samples are derived, so that replaying the same requests
     * always drains the same pages.
     */
    private final AtomicLong draws = new AtomicLong();

    PageDrain(ObjectStore store, IntPredicate loadHead) {
        this.loadHead = loadHead;
        this.store = store;
        this.pages = store.pages;
        this.descriptors = store.descriptors;
    }

    /** Drains one page. Returns false if none of the sampled pages could be drained. */
    boolean drainOne() {
        for (int i = 0; i < MAX_CHEAP_CANDIDATES; i++) {
            int page = emptiest(SAMPLES);
            if (page >= 0 && isDrainable(page, /* spares= */ true, 2L * store.geometry.pageBytes)) {
                drain(page);
                return true;
            }
        }
        for (int i = 0; i < MAX_CANDIDATES; i++) {
            int page = emptiest(Math.max(1, SAMPLES >> Math.min(i / 2, Integer.SIZE - 1)));
            if (page >= 0 && isDrainable(page, i < MAX_SPARING_CANDIDATES, Long.MAX_VALUE)) {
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
     * Returns whether a page holds object data. Descriptor pages are excluded because they never
     * change their size class (see {@link PageAllocator}).
     */
    private boolean isDataClass(int page) {
        return pages.isAssigned(page) && pages.classOfPage(page) != SizeClasses.DESCRIPTOR;
    }

    private boolean isDrainable(int page, boolean spares, long maxLostBytes) {
        long[] lostBytes = {0};
        // An object without readers has exactly two references: the index's and the one taken for
        // this check.
        LongPredicate mayRemove =
                handle -> {
                    lostBytes[0] += store.headSlots.slotBytes(descriptors.offset(handle));
                    return descriptors.references(handle) <= 2
                            && !(spares && store.isSpared(handle))
                            && lostBytes[0] <= maxLostBytes;
                };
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
            // Always unhide the page, because another thread may have emptied and reassigned it
            // before this thread hid it.
            pages.show(page);
        }
    }

    /**
     * Retains the published object that owns a slot and returns its handle, or returns {@link
     * Slab#NONE} if there is no such object.
     */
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
