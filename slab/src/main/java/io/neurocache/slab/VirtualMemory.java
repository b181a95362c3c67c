package io.neurocache.slab;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.neurocache.base.InvariantViolation;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/** The calls of mman.h that Java lacks. Safe from any thread. */
// This class has to call C; the signatures are those of POSIX.
@SuppressWarnings("restricted")
final class VirtualMemory {
    private static final int READ_WRITE = 3;
    private static final int WILL_NEED = 3;
    private static final int POPULATE_READ = 22;
    private static final long FAILED = -1;

    /** Linux ignores advice beyond the device's readahead, which is rarely less than this. */
    private static final int ADVICE_BYTES = 128 << 10;

    /** MAP_PRIVATE with MAP_ANONYMOUS: of Linux, then of macOS. Each rejects the other's. */
    private static final int[] ANONYMOUS = {0x22, 0x1002};

    private static final MethodHandle MMAP =
            link("mmap", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG);
    private static final MethodHandle MUNMAP = link("munmap", JAVA_INT, JAVA_LONG, JAVA_LONG);
    private static final MethodHandle MADVISE =
            link("madvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    private static final long PAGE_BYTES = call(link("getpagesize", JAVA_INT));

    private VirtualMemory() {}

    /** Returns zeros that take memory only where they are written, unlike those of an arena. */
    static MemorySegment zeros(long bytes, Arena arena) throws SlabException {
        for (int flags : ANONYMOUS) {
            long address = call(MMAP, 0L, bytes, READ_WRITE, flags, -1, 0L);
            if (address != FAILED) {
                return MemorySegment.ofAddress(address)
                        .reinterpret(bytes, arena, _ -> call(MUNMAP, address, bytes));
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
            var _ = call(MADVISE, start + done, Math.min(ADVICE_BYTES, length - done), WILL_NEED);
        }
        return call(MADVISE, start, length, POPULATE_READ) == 0;
    }

    private static MethodHandle link(String name, MemoryLayout result, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        MethodHandle function =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow(name),
                        FunctionDescriptor.of(result, arguments));
        return MethodHandles.explicitCastArguments(
                        function, function.type().changeReturnType(long.class))
                .asSpreader(Object[].class, arguments.length);
    }

    private static long call(MethodHandle function, Object... arguments) {
        try {
            return (long) function.invokeExact(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            // The signature of the handles declares Throwable, but C functions throw nothing.
            throw new InvariantViolation("a C function threw " + e);
        }
    }
}
