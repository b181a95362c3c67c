package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import java.util.function.LongConsumer;

/**
 * A lock-free allocator that divides the pages of a slab file into equally sized slots (see {@link
 * SizeClasses}).
 *
 * <p>The state of each page is a single word {size class, used slots}. To allocate, a thread first
 * <em>reserves</em> a slot with a CAS from {c, n} to {c, n+1}, where n is less than the page's
 * capacity. It then claims a free bit in the page's occupancy bitmap with a second CAS. To free a
 * slot, a thread clears the bit and then decrements the count. When the last slot is freed, the
 * same CAS marks the page as unassigned.
 *
 * <p><b>There is no ABA problem.</b> A word that changes and then changes back is harmful only if
 * it refers to other data that has changed, as the next pointer of a free list does. Here, each
 * word contains the complete state. The value {c, n} with n below the capacity means that the page
 * currently has class c and a free slot, and a zero bit in the bitmap means that the slot is
 * currently free. These conditions hold at the moment of the CAS, no matter what happened since the
 * word was read.
 *
 * <p><b>Every reservation finds a free bit.</b> Bits are cleared before the count is decremented,
 * and set after it is incremented. The number of set bits therefore never exceeds the count minus
 * the pending reservations, which leaves a free bit for each reservation. A scan can miss that bit
 * only if other threads are making progress, so the retry loop is lock-free.
 *
 * <p><b>No page is lost.</b> The allocator finds pages with free slots through hint bitmaps. {@link
 * PageHints} explains why stale hints are harmless and why a missing hint is always restored.
 *
 * <p>A page that holds {@link Descriptors} is not reassigned until the file is reopened, even if it
 * becomes empty. This is necessary because a descriptor may be freed between a reader's index
 * lookup and its CAS on the reference count. Since the slot is still a descriptor slot, the reader
 * can never mistake body bytes for a descriptor.
 *
 * <p>This class is thread-safe.
 */
final class PageAllocator {
    /**
     * The offset that means "no slot". Offset 0 is never allocated because it holds the superblock.
     */
    static final long NONE = 0;

    /** A special size class that marks a page while it is being zeroed for use by descriptors. */
    private static final int FORMATTING = 255;

    /**
     * The number of bitmap words that a search may read before the bitmap is considered corrupt.
     * Contention alone never requires that many reads.
     */
    private static final int MAX_SCANNED_WORDS = 1 << 24;

    private static final int CLASS_SHIFT = 56;
    private static final long USED_MASK = 0xffff_ffffL;

    private final MappedMemory tables;
    private final Geometry geometry;
    private final SizeClasses classes;
    private final PageHints hints;
    private final MappedMemory mappedMemory;
    private final DiskAccess disk;

    PageAllocator(
            MappedMemory mappedMemory, MappedMemory tables, DiskAccess disk, Geometry geometry) {
        this.mappedMemory = mappedMemory;
        this.disk = disk;
        this.tables = tables;
        this.geometry = geometry;
        this.classes = geometry.classes;
        this.hints = new PageHints(tables, geometry);
    }

    /**
     * Allocates a slot of the given size class and returns its file offset, or returns {@link
     * #NONE} if no slot is available.
     */
    long allocate(int sizeClass) {
        int page = reserveInAssigned(sizeClass);
        if (page < 0) {
            page = reserveUnassigned(sizeClass);
        }
        return page < 0 ? NONE : claim(page, sizeClass);
    }

    private int reserveInAssigned(int sizeClass) {
        for (int page = hints.first(sizeClass); page >= 0; page = hints.next(sizeClass, page)) {
            if (tryReserve(page, sizeClass)) {
                return page;
            }
        }
        return -1;
    }

    private boolean tryReserve(int page, int sizeClass) {
        int capacity = capacity(page, sizeClass);
        while (true) {
            long state = state(page);
            if (classOf(state) != sizeClass || usedOf(state) >= capacity) {
                withdrawHint(page, sizeClass);
                return false;
            }
            if (tables.casLong(entry(page), state, state + 1)) {
                if (usedOf(state) + 1 == capacity) {
                    withdrawHint(page, sizeClass);
                }
                return true;
            }
        }
    }

    private int reserveUnassigned(int sizeClass) {
        int row = SizeClasses.UNASSIGNED;
        boolean format = sizeClass == SizeClasses.DESCRIPTOR;
        int end = format ? geometry.descriptorPages : geometry.pages;
        // Prefer the lowest pages, so that few objects are lost if a partly filled file is later
        // shrunk.
        for (int page = hints.from(row, format ? 0 : geometry.reservedPages);
                page >= 0 && page < end;
                page = hints.from(row, page + 1)) {
            boolean won = tables.casLong(entry(page), 0, word(format ? FORMATTING : sizeClass, 1));
            withdrawHint(page, row);
            if (won) {
                if (format) {
                    if (!disk.erase(geometry.pageStart(page), geometry.pageBytes)) {
                        return -1;
                    }
                    mark(page, 1);
                    tables.putLongVolatile(entry(page), word(sizeClass, 1));
                }
                if (classes.slots(sizeClass) > 1) {
                    hints.set(sizeClass, page);
                    if (!hasRoom(page, sizeClass)) {
                        withdrawHint(page, sizeClass);
                    }
                }
                return page;
            }
        }
        return -1;
    }

    /**
     * Clears a page's hint, then restores the hint if the page has room after all. The second check
     * is needed because another thread may have freed a slot just before the hint was cleared.
     */
    private void withdrawHint(int page, int row) {
        hints.clear(row, page);
        if (hasRoom(page, row)) {
            hints.set(row, page);
        }
    }

    private boolean hasRoom(int page, int row) {
        long state = state(page);
        if (row == SizeClasses.UNASSIGNED) {
            return state == 0;
        }
        return classOf(state) == row && usedOf(state) < capacity(page, row);
    }

    /**
     * Returns how many of a page's slots may be used. After a file has grown, pages that are now
     * reserved for descriptors may still hold data. They accept no new data, so that evictions
     * eventually empty them.
     */
    private int capacity(int page, int sizeClass) {
        return page < geometry.reservedPages && sizeClass != SizeClasses.DESCRIPTOR
                ? 0
                : classes.slots(sizeClass);
    }

    private long claim(int page, int sizeClass) {
        int slots = classes.slots(sizeClass);
        int words = (slots + Long.SIZE - 1) / Long.SIZE;
        int word = Math.floorMod((int) tables.getLong(entry(page) + 8), words);
        for (int look = 0; look < MAX_SCANNED_WORDS; look++) {
            long address = geometry.bitmapWord(page, word);
            long bits = tables.getLongVolatile(address);
            long free = ~bits & validBits(slots, word);
            if (free == 0) {
                word = word + 1 == words ? 0 : word + 1;
            } else if (tables.casLong(address, bits, bits | Long.lowestOneBit(free))) {
                tables.putLong(entry(page) + 8, word);
                int slot = word * Long.SIZE + Long.numberOfTrailingZeros(free);
                return geometry.pageStart(page) + (long) slot * classes.slotBytes(sizeClass);
            }
        }
        throw new InvariantViolation("a page that is not marked as full has no free slot: " + page);
    }

    private static long validBits(int slots, int word) {
        int left = slots - word * Long.SIZE;
        return left >= Long.SIZE ? -1L : (1L << left) - 1;
    }

    /** Frees a slot. Its bytes may be reused immediately. */
    void free(long offset, int sizeClass) {
        int page = geometry.pageOf(offset);
        Check.invariant(
                geometry.isDataPage(page), "the freed offset is outside the data pages", offset);
        int slot = slotIndex(offset, sizeClass);
        long bit = 1L << slot;
        long before = tables.getAndClearBits(geometry.bitmapWord(page, slot / Long.SIZE), bit);
        Check.invariant((before & bit) != 0, "slot freed twice, at offset", offset);
        tables.putLong(entry(page) + 8, slot / Long.SIZE);
        while (true) {
            long state = state(page);
            Check.invariant(
                    classOf(state) == sizeClass,
                    "the page's size class does not match the slot freed at offset",
                    offset);
            Check.invariant(
                    usedOf(state) > 0,
                    "the page is already empty, but a slot was freed at offset",
                    offset);
            boolean last = usedOf(state) == 1 && sizeClass != SizeClasses.DESCRIPTOR;
            if (tables.casLong(entry(page), state, last ? 0 : state - 1)) {
                if (last) {
                    withdrawHint(page, sizeClass);
                    hints.set(SizeClasses.UNASSIGNED, page);
                } else {
                    hints.set(sizeClass, page);
                }
                return;
            }
        }
    }

    private int slotIndex(long offset, int sizeClass) {
        long inPage = offset & (geometry.pageBytes - 1);
        int slotBytes = classes.slotBytes(sizeClass);
        Check.invariant(inPage % slotBytes == 0, "no slot starts at offset", offset);
        int slot = (int) (inPage / slotBytes);
        Check.invariant(
                slot < classes.slots(sizeClass),
                "the offset is past the last slot of its page",
                offset);
        return slot;
    }

    /**
     * Returns the offset of the first descriptor slot at or after {@code from} that is in use, or
     * {@link #NONE} if the rest of the page is free.
     */
    long nextUsedDescriptor(int page, long from) {
        long start = geometry.pageStart(page);
        int slot = (int) (Math.max(0, from - start) / Descriptors.BYTES);
        int slots = classes.slots(SizeClasses.DESCRIPTOR);
        while (slot < slots) {
            int word = slot / Long.SIZE;
            long bits =
                    tables.getLongVolatile(geometry.bitmapWord(page, word)) >>> (slot % Long.SIZE);
            if (bits != 0) {
                return start + (long) (slot + Long.numberOfTrailingZeros(bits)) * Descriptors.BYTES;
            }
            slot = (word + 1) * Long.SIZE;
        }
        return NONE;
    }

    /** Passes the offset of each slot that is currently in use in the page to the visitor. */
    void forEachUsed(int page, LongConsumer visitor) {
        int sizeClass = classOfPage(page);
        if (sizeClass == SizeClasses.UNASSIGNED || sizeClass == FORMATTING) {
            return;
        }
        int slots = classes.slots(sizeClass);
        for (int word = 0; word * Long.SIZE < slots; word++) {
            long bits = tables.getLongVolatile(geometry.bitmapWord(page, word));
            for (; bits != 0; bits &= bits - 1) {
                int slot = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                visitor.accept(
                        geometry.pageStart(page) + (long) slot * classes.slotBytes(sizeClass));
            }
        }
    }

    /**
     * Returns the current size class of a page, or {@link #FORMATTING} while the page is being
     * zeroed.
     */
    int classOfPage(int page) {
        return classOf(state(page));
    }

    int classOfSlot(long offset) {
        return classOfPage(geometry.pageOf(offset));
    }

    int usedSlots(int page) {
        return usedOf(state(page));
    }

    boolean isAssigned(int page) {
        int sizeClass = classOfPage(page);
        return sizeClass != SizeClasses.UNASSIGNED && sizeClass != FORMATTING;
    }

    /** Returns the size of the page's used slots in bytes. */
    long usedBytes(int page) {
        long state = state(page);
        int sizeClass = classOf(state);
        if (sizeClass == FORMATTING) {
            return geometry.pageBytes;
        }
        return (long) usedOf(state) * classes.slotBytes(sizeClass);
    }

    /**
     * Hides a page from the allocator while it is being emptied. The caller must call {@link #show}
     * afterward.
     */
    void hide(int page, int sizeClass) {
        hints.clear(sizeClass, page);
    }

    /**
     * Makes a hidden page available again if it has free slots, even if its size class changed
     * while it was hidden.
     */
    void show(int page) {
        int row = classOfPage(page);
        if (row != FORMATTING && hasRoom(page, row)) {
            hints.set(row, page);
        }
    }

    /**
     * Records in the file whether a page holds descriptors.
     *
     * @param bit 1 if the page holds descriptors, or 0 if it does not
     */
    private synchronized void mark(int page, long bit) {
        long others = mappedMemory.getLong(markWord(page)) & ~(1L << page);
        mappedMemory.putLong(markWord(page), others | bit << page);
    }

    // The following methods are used by recovery, which runs on a single thread before the slab is
    // in use.

    /**
     * Restores the descriptor pages from the bitmap in the file. All of their slots start out free.
     */
    void readMarks() {
        for (int page = geometry.firstDataPage; page < geometry.descriptorPages; page++) {
            if ((mappedMemory.getLong(markWord(page)) >>> page & 1) != 0) {
                tables.putLong(entry(page), word(SizeClasses.DESCRIPTOR, 0));
            }
        }
    }

    /**
     * Marks a slot as used. Returns false if the offset is not a valid slot of this size class or
     * if the slot is already in use.
     */
    boolean tryClaim(long offset, int sizeClass) {
        int page = geometry.pageOf(offset);
        int slotBytes = classes.slotBytes(sizeClass);
        long inPage = offset & (geometry.pageBytes - 1);
        if (!geometry.isDataPage(page)
                || inPage % slotBytes != 0
                || inPage / slotBytes >= classes.slots(sizeClass)) {
            return false;
        }
        long state = state(page);
        if (state != 0 && classOf(state) != sizeClass) {
            return false;
        }
        int slot = (int) (inPage / slotBytes);
        long address = geometry.bitmapWord(page, slot / Long.SIZE);
        long bits = tables.getLong(address);
        if ((bits >>> slot & 1) != 0) {
            return false;
        }
        tables.putLong(address, bits | 1L << slot);
        tables.putLong(entry(page), word(sizeClass, usedOf(state) + 1));
        return true;
    }

    /** Completes recovery by releasing empty descriptor pages and rebuilding the hints. */
    void rebuildHints() {
        for (int page = geometry.firstDataPage; page < geometry.pages; page++) {
            if (state(page) == word(SizeClasses.DESCRIPTOR, 0)) {
                mark(page, 0);
                tables.putLong(entry(page), 0);
            }
            show(page);
        }
    }

    private long state(int page) {
        return tables.getLongVolatile(entry(page));
    }

    private long entry(int page) {
        return geometry.pageTable + (long) page * Geometry.PAGE_ENTRY_BYTES;
    }

    /** Returns the file offset of the bitmap word that records whether a page holds descriptors. */
    private static long markWord(int page) {
        return Geometry.SUPERBLOCK_BYTES + 8L * (page / Long.SIZE);
    }

    private static long word(int sizeClass, int used) {
        return (long) sizeClass << CLASS_SHIFT | used;
    }

    private static int classOf(long state) {
        return (int) (state >>> CLASS_SHIFT);
    }

    private static int usedOf(long state) {
        return (int) (state & USED_MASK);
    }

    /**
     * Tracks which pages may have free slots, using one bitmap row per size class. Row 0 tracks the
     * unassigned pages.
     *
     * <p>A set bit is only a hint, so a thread that finds one checks the page's state word and
     * clears the bit if it is stale. Conversely, a page with free slots always ends up with its
     * hint set. A thread that frees a slot updates the state word, then reads the bit and sets it
     * if necessary. A thread that withdraws a hint clears the bit, then reads the state word and
     * sets the bit again if there are free slots. All four accesses are sequentially consistent, so
     * at least one of the two threads sees the other's write.
     *
     * <p>Different threads start searching at different positions, which spreads them over the
     * available pages. This class is thread-safe.
     */
    private static final class PageHints {
        private static final int STRIPES = 4;

        private final MappedMemory tables;
        private final Geometry geometry;
        private final int words;

        /**
         * The ID of the thread that opened the slab. That thread always starts searching at the
         * first page, so a single-threaded simulation produces the same layout on any thread.
         */
        private final long opener = Thread.currentThread().threadId();

        PageHints(MappedMemory tables, Geometry geometry) {
            this.tables = tables;
            this.geometry = geometry;
            this.words = (geometry.pages + Long.SIZE - 1) / Long.SIZE;
        }

        /**
         * Returns the first hinted page in this thread's search order, or -1 if the row is empty.
         */
        int first(int row) {
            int start = startWord();
            int page = scan(row, start, words, -1L);
            return page >= 0 ? page : scan(row, 0, start, -1L);
        }

        /**
         * Returns the next hinted page in this thread's search order, or -1 if the whole row has
         * been searched.
         */
        int next(int row, int page) {
            int start = startWord();
            int word = page / Long.SIZE;
            long above = page % Long.SIZE == Long.SIZE - 1 ? 0 : -1L << (page + 1);
            int found = scan(row, word, word < start ? start : words, above);
            if (found >= 0 || word < start) {
                return found;
            }
            return scan(row, 0, start, -1L);
        }

        /** Returns the first hinted page at or after the given page, or -1 if there is none. */
        int from(int row, int page) {
            return scan(row, page / Long.SIZE, words, -1L << page);
        }

        private int scan(int row, int from, int to, long maskOfFirst) {
            long mask = maskOfFirst;
            for (int word = from; word < to; word++) {
                long bits = tables.getLongVolatile(row(row) + 8L * word) & mask;
                if (bits != 0) {
                    return word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                }
                mask = -1L;
            }
            return -1;
        }

        private int startWord() {
            int stripe = (int) (Thread.currentThread().threadId() - opener) & (STRIPES - 1);
            return stripe * (words / STRIPES);
        }

        void set(int row, int page) {
            long address = row(row) + 8L * (page / Long.SIZE);
            long bit = 1L << page;
            if ((tables.getLongVolatile(address) & bit) == 0) {
                tables.getAndSetBits(address, bit);
            }
        }

        void clear(int row, int page) {
            tables.getAndClearBits(row(row) + 8L * (page / Long.SIZE), 1L << page);
        }

        private long row(int row) {
            return geometry.hints + (long) row * geometry.hintRowBytes;
        }
    }
}
