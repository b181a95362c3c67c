package io.neurocache.slab;

import io.neurocache.base.Check;

/**
 * The size classes of a slab.
 *
 * <p>A page of class c is divided into equal slots. The <em>fine</em> classes range from 128 bytes
 * to an eighth of a page. They are so close together that an object in its smallest possible slot
 * wastes at most 12.5 % of its share of the page, including the unused end of the page. Each class
 * keeps a partly used page, so a slab with few pages has half as many classes, which waste at most
 * 25 %. The three <em>extent</em> classes (a quarter, a half and a whole page) are too coarse for
 * that, so a body uses them only for parts that fill them completely. A slot always has the
 * smallest class that fits its bytes, so recovery can derive the class from the length.
 *
 * <p>Every slot starts with {@link #SLOT_HEADER_BYTES} that name its owner. Immutable; safe from
 * any thread.
 */
final class SizeClasses {
    static final int UNASSIGNED = 0;

    /** The class of descriptors, which have {@link Descriptors#BYTES} each. */
    static final int DESCRIPTOR = 1;

    /** The class of the smallest data slots. Higher classes have larger slots. */
    static final int FIRST_DATA = 2;

    /** The bytes at the start of each data slot that name its owner. */
    static final int SLOT_HEADER_BYTES = 8;

    /** The size of the smallest slots and of descriptors. */
    static final int MIN_SLOT_BYTES = 128;

    /** Fine slots are at most a page divided by this, the first divisor with steps of 12.5 %. */
    private static final int FINE_SLOTS_PER_PAGE = 8;

    /** The minimum part of a slot's share of its page that the next smaller class must reach. */
    private static final double MIN_FILL = 0.875;

    /** The same below {@link #FEW_PAGES}. Otherwise unused slots took a fifth of 8 MiB. */
    private static final double SMALL_SLAB_FILL = 0.75;

    private static final int FEW_PAGES = 1024;
    private static final int GRANULE_SHIFT = 4;

    private final int[] slotBytes;
    private final int[] slots;
    private final int largestFine;
    private final byte[] classOfGranules;

    SizeClasses(int pageBytes, int pages) {
        double fill = pages < FEW_PAGES ? SMALL_SLAB_FILL : MIN_FILL;
        int[] sizes = new int[128];
        int count = 0;
        for (int divisor = 1; divisor < FINE_SLOTS_PER_PAGE; divisor *= 2) {
            sizes[count++] = pageBytes / divisor;
        }
        int extentClasses = count;
        for (int n = FINE_SLOTS_PER_PAGE; ; ) {
            int slot = slotSize(pageBytes, n);
            sizes[count++] = slot;
            if (slot == MIN_SLOT_BYTES) {
                break;
            }
            n = nextDivisor(pageBytes, n, fill);
        }
        int classes = FIRST_DATA + count;
        slotBytes = new int[classes];
        slots = new int[classes];
        slotBytes[DESCRIPTOR] = Descriptors.BYTES;
        for (int i = 0; i < count; i++) {
            slotBytes[classes - 1 - i] = sizes[i];
        }
        for (int c = DESCRIPTOR; c < classes; c++) {
            slots[c] = pageBytes / slotBytes[c];
        }
        largestFine = classes - 1 - extentClasses;
        classOfGranules = granules();
    }

    /**
     * Returns the highest number of slots whose size is at least a part of the share of the next
     * larger size.
     */
    private static int nextDivisor(int pageBytes, int n, double fill) {
        double least = fill * pageBytes / n;
        int next = n + 1;
        while (slotSize(pageBytes, next + 1) >= Math.max(least, MIN_SLOT_BYTES)
                && slotSize(pageBytes, next) > MIN_SLOT_BYTES) {
            next++;
        }
        return pageBytes / slotSize(pageBytes, next);
    }

    private static int slotSize(int pageBytes, int n) {
        int size = pageBytes / n;
        int alignment = size >= 1024 ? 64 : 16;
        return Math.max(MIN_SLOT_BYTES, size & -alignment);
    }

    private byte[] granules() {
        byte[] table = new byte[(slotBytes[largestFine] >> GRANULE_SHIFT) + 1];
        int c = FIRST_DATA;
        for (int g = 0; g < table.length; g++) {
            while (slotBytes[c] < g << GRANULE_SHIFT) {
                c++;
            }
            table[g] = (byte) c;
        }
        return table;
    }

    /** Returns the number of classes, {@link #UNASSIGNED} included. */
    int count() {
        return slotBytes.length;
    }

    int slotBytes(int sizeClass) {
        return slotBytes[sizeClass];
    }

    int slots(int sizeClass) {
        return slots[sizeClass];
    }

    /** Returns the number of payload bytes in a slot of this class. */
    int capacity(int sizeClass) {
        return slotBytes[sizeClass] - SLOT_HEADER_BYTES;
    }

    int largestFine() {
        return largestFine;
    }

    /** Returns the class whose slot is a whole page. */
    int wholePage() {
        return slotBytes.length - 1;
    }

    /** Returns the smallest class for this many bytes after the slot's header. */
    int classFor(int payloadBytes) {
        int bytes = payloadBytes + SLOT_HEADER_BYTES;
        Check.argument(
                payloadBytes >= 0 && bytes <= slotBytes[wholePage()],
                "too many bytes for a slot:",
                payloadBytes);
        int granule = (bytes + (1 << GRANULE_SHIFT) - 1) >> GRANULE_SHIFT;
        if (granule < classOfGranules.length) {
            return classOfGranules[granule];
        }
        int c = largestFine + 1;
        while (slotBytes[c] < bytes) {
            c++;
        }
        return c;
    }

    /** Returns whether this class is right for this many body bytes. Coarse slots must be full. */
    boolean isTight(int sizeClass, int payloadBytes) {
        return classFor(payloadBytes) == sizeClass
                && (sizeClass <= largestFine || payloadBytes == capacity(sizeClass));
    }

    /** Returns the largest class that this many bytes fill completely. */
    int largestFilledBy(long payloadBytes) {
        int c = wholePage();
        while (c > FIRST_DATA && capacity(c) > payloadBytes) {
            c--;
        }
        return c;
    }
}
