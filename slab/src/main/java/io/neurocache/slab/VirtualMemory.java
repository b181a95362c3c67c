package io.neurocache.slab;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.neurocache.base.CFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** The calls of mman.h that Java lacks. Safe from any thread. */
// Only mmap knows the length of what it returns.
@SuppressWarnings("restricted")
final class VirtualMemory {
    private static final int READ_WRITE = 3;
    private static final int WILL_NEED = 3;
    private static final int NO_HUGE_PAGES = 15;
    private static final int POPULATE_READ = 22;
    private static final long FAILED = -1;

    /** Linux ignores advice beyond the device's readahead, which is rarely less than this. */
    private static final int ADVICE_BYTES = 128 << 10;

    /** MAP_PRIVATE, ANONYMOUS and NORESERVE: of Linux, then of macOS. Each rejects the other's. */
    private static final int[] ANONYMOUS = {0x4022, 0x1042};

    private static final CFunction MMAP =
            new CFunction(
                    "mmap", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT,
                    JAVA_LONG);
    private static final CFunction MUNMAP = new CFunction("munmap", JAVA_INT, JAVA_LONG, JAVA_LONG);
    private static final CFunction MADVISE =
            new CFunction("madvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    private static final long PAGE_BYTES = new CFunction("getpagesize", JAVA_INT).call();

    private VirtualMemory() {}

    /** Returns zeros that take memory only where they are written, unlike those of an arena. */
    static MemorySegment zeros(long bytes, Arena arena) throws SlabException {
        for (int flags : ANONYMOUS) {
            long address = MMAP.call(0L, bytes, READ_WRITE, flags, -1, 0L);
            if (address != FAILED) {
                // Otherwise each write could take 2 MiB. Systems without them return an error.
                var _ = MADVISE.call(address, bytes, NO_HUGE_PAGES);
                return MemorySegment.ofAddress(address)
                        .reinterpret(bytes, arena, _ -> MUNMAP.call(address, bytes));
            }
        }
        throw new SlabException("the index of the slab needs " + bytes + " bytes of memory");
    }

    /**
     * Reads exactly these pages of a mapped file, without the device's readahead, and maps them.
     * Returns false after an error, and before Linux 5.14, where it only starts to read.
     */
    static boolean populate(long address, long bytes) {
        long start = address & -PAGE_BYTES;
        long length = address + bytes - start;
        for (long done = 0; done < length; done += ADVICE_BYTES) {
            var _ = MADVISE.call(start + done, Math.min(ADVICE_BYTES, length - done), WILL_NEED);
        }
        return MADVISE.call(start, length, POPULATE_READ) == 0;
    }
}
