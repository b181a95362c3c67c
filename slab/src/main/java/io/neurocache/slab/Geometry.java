package io.neurocache.slab;

import org.jspecify.annotations.Nullable;

/**
 * The layout of a slab of a given size.
 *
 * <p>The first page of the file has the superblock and a bit for each page of descriptors; all
 * others are data pages. So a file can grow or shrink at its end. Page table, occupancy bitmaps,
 * page hints, index and the state of descriptors are <em>tables</em> in anonymous memory, which are
 * rebuilt at open and never wait for a disk. Immutable; safe from any thread.
 */
final class Geometry {
    static final int SUPERBLOCK_BYTES = 4096;
    static final int PAGE_ENTRY_BYTES = 16;
    static final int BUCKET_BYTES = 64;
    static final int BUCKET_ENTRIES = 7;

    /** Descriptors are within the first 8 GiB, so that an id has room for the volume's number. */
    static final int ID_BITS = 26;

    private static final long DESCRIPTOR_SPAN = (long) Descriptors.BYTES << ID_BITS;
    private static final int MIN_PAGE_BYTES = 64 << 10;
    private static final int MAX_PAGE_BYTES = 4 << 20;
    private static final int PAGES_WANTED = 2048;
    private static final int SLAB_BYTES_PER_ENTRY = 512;

    /** Beyond the first 8 GiB. Otherwise the index of a terabyte would take 18 GB of memory. */
    private static final int LARGE_SLAB_BYTES_PER_ENTRY = 32 << 10;

    /** At most this part of what is beyond them is reserved for descriptors. */
    private static final int RESERVED_PART = 32;

    /**
     * A file keeps its layout while its size stays within this factor, and its pages below a limit.
     */
    private static final int MAX_RESIZE_FACTOR = 16;

    private static final int MAX_PAGES = (int) (SlabConfig.MAX_SIZE_BYTES / MAX_PAGE_BYTES);

    final long sizeBytes;
    final int pageShift;
    final int pageBytes;
    final int pages;
    final int firstDataPage = 1;

    /** The size for which pages and classes were chosen, in MiB. */
    final int layoutMib;

    /** Only pages before this one can have descriptors. */
    final int descriptorPages;

    /** Pages before this one can have only descriptors. */
    final int reservedPages;

    final SizeClasses classes;
    final long pageTable;
    private final long occupancy;
    final long hints;
    final int hintRowBytes;
    final long index;
    final long buckets;

    /** Line 2 of all possible descriptors. Only that of existing ones takes memory. */
    final long descriptorStates;

    final long tablesBytes;

    private Geometry(long wantedBytes, int layoutMib) {
        this.layoutMib = layoutMib;
        long layoutBytes = (long) layoutMib << 20;
        pageBytes = pageSize(layoutBytes);
        pageShift = Integer.numberOfTrailingZeros(pageBytes);
        sizeBytes = wantedBytes & -pageBytes;
        pages = Math.toIntExact(sizeBytes >>> pageShift);
        classes = new SizeClasses(pageBytes, (int) (layoutBytes >>> pageShift));
        pageTable = 0;
        occupancy = align(pageTable + (long) pages * PAGE_ENTRY_BYTES, BUCKET_BYTES);
        int occupancyBytes = pageBytes / SizeClasses.MIN_SLOT_BYTES / Byte.SIZE;
        hints = align(occupancy + (long) pages * occupancyBytes, BUCKET_BYTES);
        hintRowBytes = (int) align((pages + Byte.SIZE - 1) / Byte.SIZE, BUCKET_BYTES);
        index = hints + (long) classes.count() * hintRowBytes;
        long span = Math.min(sizeBytes, DESCRIPTOR_SPAN);
        long entries =
                span / SLAB_BYTES_PER_ENTRY + (sizeBytes - span) / LARGE_SLAB_BYTES_PER_ENTRY;
        buckets = Math.min(entries, 1L << ID_BITS) / BUCKET_ENTRIES;
        descriptorStates = index + buckets * BUCKET_BYTES;
        tablesBytes = descriptorStates + span / Descriptors.BYTES * Descriptors.LINE2_BYTES;
        descriptorPages = pageOf(span);
        long reserved = Math.min(entries * Descriptors.BYTES, (sizeBytes - span) / RESERVED_PART);
        reservedPages = pageOf(Math.min(span, reserved));
    }

    /** Returns the layout of a new file. */
    static Geometry of(long wantedBytes) {
        return new Geometry(wantedBytes, layoutMib(wantedBytes));
    }

    /**
     * Returns the layout of an existing file at some size; null if that does not suit its pages.
     */
    static @Nullable Geometry of(long wantedBytes, int layoutMib) {
        long best = layoutMib(wantedBytes);
        boolean suits =
                best <= (long) layoutMib * MAX_RESIZE_FACTOR
                        && layoutMib <= best * MAX_RESIZE_FACTOR
                        && wantedBytes / pageSize((long) layoutMib << 20) <= MAX_PAGES;
        return suits ? new Geometry(wantedBytes, layoutMib) : null;
    }

    /** From 8 GiB on, all files have the same pages and classes. */
    private static int layoutMib(long bytes) {
        return (int) (Math.min(bytes, (long) MAX_PAGE_BYTES * PAGES_WANTED) >>> 20);
    }

    /**
     * Returns the offset of a word of a page's bitmap. The first cache lines of all bitmaps come
     * first, so pages with large slots leave the rest of the table untouched.
     */
    long bitmapWord(int page, int word) {
        return occupancy
                + ((long) (word / Long.BYTES) * pages + page) * BUCKET_BYTES
                + word % Long.BYTES * 8L;
    }

    private static int pageSize(long slabBytes) {
        long size = Long.highestOneBit(slabBytes / PAGES_WANTED);
        return Math.clamp(size, MIN_PAGE_BYTES, MAX_PAGE_BYTES);
    }

    private static long align(long value, long alignment) {
        return (value + alignment - 1) & -alignment;
    }

    long dataBytes() {
        return (long) (pages - firstDataPage) << pageShift;
    }

    /** Returns the maximum length of a body: a quarter of the slab. */
    long maxBodyBytes() {
        return SlabConfig.maxBodyBytes(sizeBytes);
    }

    /**
     * Returns the maximum number of extents of a body. Their table takes half of the largest head
     * and leaves the rest for key and meta bytes.
     */
    int maxExtents() {
        return pageBytes / 2 / HeadSlots.EXTENT_BYTES;
    }

    int pageOf(long offset) {
        return (int) (offset >>> pageShift);
    }

    long pageStart(int page) {
        return (long) page << pageShift;
    }

    boolean isDataPage(int page) {
        return page >= firstDataPage && page < pages;
    }
}
