package io.neurocache.edge.server.limits;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.neurocache.slab.OffHeapTable;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Collections;
import java.util.Optional;

/** Measures what native code has taken with {@code malloc}. See mallinfo2(3). */
final class NativeHeap {
    private static final int FIELDS = 10;
    private static final int HBLKHD = 4;
    private static final int UORDBLKS = 7;
    private static final Optional<MethodHandle> MALLINFO = link();

    private NativeHeap() {}

    // The signature is that of glibc.
    @SuppressWarnings("restricted")
    private static Optional<MethodHandle> link() {
        Linker linker = Linker.nativeLinker();
        var result =
                MemoryLayout.structLayout(
                        Collections.nCopies(FIELDS, ValueLayout.JAVA_LONG)
                                .toArray(MemoryLayout[]::new));
        return linker.defaultLookup()
                .find("mallinfo2")
                .map(function -> linker.downcallHandle(function, FunctionDescriptor.of(result)));
    }

    /**
     * Returns the bytes in use, without Netty's buffers and the tables that grow with the cache; 0
     * without glibc 2.33 or later.
     */
    static long usedBytes() {
        if (MALLINFO.isEmpty()) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            var info = (MemorySegment) MALLINFO.get().invokeExact((SegmentAllocator) arena);
            return info.getAtIndex(ValueLayout.JAVA_LONG, HBLKHD)
                    + info.getAtIndex(ValueLayout.JAVA_LONG, UORDBLKS)
                    - OffHeapTable.totalBytes()
                    - (ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider pool
                            ? pool.metric().usedDirectMemory()
                            : 0);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            // The signature of the handle declares Throwable, but C functions throw nothing.
            throw new IllegalStateException(e);
        }
    }
}
