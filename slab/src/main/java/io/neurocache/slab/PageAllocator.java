package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import java.util.function.LongConsumer;

/**
 * A lock-free allocator of slots.
 *
 * <p>The state of a page is one word {class, used slots}. To allocate, a thread first
 * <em>reserves</em> a slot by a CAS of that word from {c, n} to {c, n+1}, with n less than the
 * page's capacity. Then it claims a free bit of the page's occupancy bitmap by CAS. To free a slot,
 * it clears the bit and then decrements the count. The thread that frees the last slot makes the
 * page unassigned in the same CAS.
 *
 * <p><b>No ABA problem.</b> A CAS that succeeds although its word changed and changed back is
 * harmful if the word refers to something whose content has changed, like the next pointer of a
 * free list. Here both words are the complete state. {c, n} with n less than the capacity means
 * that the page has class c now and a free slot. A zero bit in a bitmap word means that this slot
 * is free now. Whatever happened between the read and the CAS, the condition holds at the moment of
 * the CAS.
 *
 * <p><b>Every reservation finds a bit.</b> Bits are cleared before the count is decremented and set
 * after it is incremented. The number of set bits therefore never exceeds the count minus the
 * pending reservations, and there is always a free bit for each reservation. A scan can miss it
 * only if other threads claim and free bits concurrently, so retrying is lock-free.
 *
 * <p><b>No lost page.</b> The hint rows record which pages may have free slots. {@link PageHints}
 * explains why a set hint may be wrong and a missing one is repaired.
 *
 * <p>Descriptor pages keep their type until the next open, even if they are empty. A reader may
 * hold the id of a descriptor that is freed before the reader's CAS on its reference count. Because
 * the memory is still a descriptor, that CAS operates on a reference count and never on the bytes
 * of a body.
 *
 * <p>Safe from any thread.
 */
final class PageAllocator {
    /** Represents no slot. Offset 0 is the superblock. */
    static final long NONE = 0;

    /** The state of a page that is being zeroed for descriptors. */
    private static final int FORMATTING = 255;

    /**
     * The number of bitmap words to read before the bitmap counts as corrupt. Contention alone
     * never needs that many.
     */
    private static final int MAX_LOOKS = 1 << 24;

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

    /** Returns the file offset of a slot of this class; {@link #NONE} if the slab is full. */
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
        int capacity = classes.slots(sizeClass);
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
        // The lowest page first, so that a file that is not full loses little if it shrinks.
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
     * Clears the hint and then checks the page again, because a concurrent free may have set the
     * hint before it was cleared.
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
        return classOf(state) == row && usedOf(state) < classes.slots(row);
    }

    private long claim(int page, int sizeClass) {
        int slots = classes.slots(sizeClass);
        int words = (slots + Long.SIZE - 1) / Long.SIZE;
        int word = Math.floorMod((int) tables.getLong(entry(page) + 8), words);
        for (int look = 0; look < MAX_LOOKS; look++) {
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
        throw new InvariantViolation("a page with room has no free slot: " + page);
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
                    classOf(state) == sizeClass, "the page has a different class, offset", offset);
            Check.invariant(usedOf(state) > 0, "the page has no used slots, offset", offset);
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
        Check.invariant(inPage % slotBytes == 0, "not the start of a slot at offset", offset);
        int slot = (int) (inPage / slotBytes);
        Check.invariant(
                slot < classes.slots(sizeClass), "no slot at the end of a page, offset", offset);
        return slot;
    }

    /** Visits the offsets of the page's slots that are in use now. */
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
     * Returns the current class of a page; {@link #FORMATTING} while the page is being formatted.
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

    /** Excludes a page from allocation before it is drained. {@link #show} must follow. */
    void hide(int page, int sizeClass) {
        hints.clear(sizeClass, page);
    }

    /**
     * Ends {@link #hide}. The page is available again if it has free slots, whatever its class is
     * now.
     */
    void show(int page) {
        int row = classOfPage(page);
        if (row != FORMATTING && hasRoom(page, row)) {
            hints.set(row, page);
        }
    }

    /** Records in the file whether a page has descriptors (1) or not (0). */
    private synchronized void mark(int page, long bit) {
        long others = mappedMemory.getLong(markWord(page)) & ~(1L << page);
        mappedMemory.putLong(markWord(page), others | bit << page);
    }

    // Recovery: single-threaded, before the slab is in use.

    /** Assigns the pages that the file marks as having descriptors. All their slots are free. */
    void readMarks() {
        for (int page = geometry.firstDataPage; page < geometry.descriptorPages; page++) {
            if ((mappedMemory.getLong(markWord(page)) >>> page & 1) != 0) {
                tables.putLong(entry(page), word(SizeClasses.DESCRIPTOR, 0));
            }
        }
    }

    /** Marks a slot as used; returns false if this class has no such slot or it is already used. */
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

    /** Completes recovery: unassigns empty descriptor pages and sets the hints. */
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

    /** Returns the offset in the file of the word that says whether a page has descriptors. */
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
     * A bitmap of pages for each size class, with the pages that may have free slots. Row 0 has the
     * unassigned pages.
     *
     * <p>A set bit may be wrong: a thread that finds it checks the state word of the page and
     * clears the bit. A missing bit of a page with free slots is always about to be set. A free
     * changes the state word, then reads the bit and sets it if it is clear. A withdrawal clears
     * the bit, then reads the state word and sets the bit again if there are free slots. All four
     * accesses are sequentially consistent, so at least one thread sees the other's write.
     *
     * <p>Threads start to search at different positions, so that they spread over the available
     * pages. Safe from any thread.
     */
    private static final class PageHints {
        private static final int STRIPES = 4;

        private final MappedMemory tables;
        private final Geometry geometry;
        private final int words;

        /** Starts at the first page, so that a replay has the same layout on any thread. */
        private final long opener = Thread.currentThread().threadId();

        PageHints(MappedMemory tables, Geometry geometry) {
            this.tables = tables;
            this.geometry = geometry;
            this.words = (geometry.pages + Long.SIZE - 1) / Long.SIZE;
        }

        /** Returns the first page of this thread's pass through the row, or -1. */
        int first(int row) {
            int start = startWord();
            int page = scan(row, start, words, -1L);
            return page >= 0 ? page : scan(row, 0, start, -1L);
        }

        /** Returns the next page of this thread's pass, or -1 at its end. */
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

        /** Returns the first page from this one on, or -1. */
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
