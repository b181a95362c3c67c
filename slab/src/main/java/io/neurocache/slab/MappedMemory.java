package io.neurocache.slab;

import io.neurocache.base.Check;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the mapped file, or to the tables. Every write of the slab goes through this
 * class.
 *
 * <p>A file is written by system calls, which the mapping then shows. A write to the mapping itself
 * could wait for the disk in a page fault, and the next garbage collection would stop all threads
 * until then. Only the tables have atomic changes.
 *
 * <p>Words are little-endian on every machine. Atomic accesses need offsets that are multiples of
 * 8. Each access checks the bounds and that the file is still mapped. Words are accessed through
 * byte buffers, because the accessors of the segment use long chains of method handles until they
 * are compiled; with them, recovery in a fresh JVM took half as much CPU time again.
 *
 * <p>A buffer is limited to almost 2 GiB, so the mapping is covered by windows that start every GiB
 * and overlap by half a GiB. Any range up to that length is completely within one of them.
 *
 * <p>Safe from any thread within the guarantees of each access mode: plain accesses need a
 * happens-before edge from elsewhere. The class is not final, so that tests can record the writes
 * of an insert and replay a prefix of them.
 */
class MappedMemory {
    /** The maximum length of a buffer at any offset. */
    static final int MAX_BUFFER_BYTES = 1 << 29;

    private static final int STEP_SHIFT = 30;
    private static final long WINDOW_BYTES = (1L << STEP_SHIFT) + MAX_BUFFER_BYTES;
    private static final VarHandle ARRAY_LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final MemorySegment segment;
    private final ByteBuffer[] windows;
    private final long bytes;
    private @Nullable DiskAccess disk;

    MappedMemory(MemorySegment segment) {
        this.segment = segment;
        this.bytes = segment.byteSize();
        this.windows = new ByteBuffer[(int) ((bytes - 1) >>> STEP_SHIFT) + 1];
        for (int i = 0; i < windows.length; i++) {
            long start = (long) i << STEP_SHIFT;
            MemorySegment window = segment.asSlice(start, Math.min(WINDOW_BYTES, bytes - start));
            windows[i] = window.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Makes it the memory of a file. Called before it is shared. */
    final void writeTo(DiskAccess file) {
        disk = file;
    }

    /** Returns a little-endian buffer, to write several fields at once. */
    static ByteBuffer fields(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the window that contains an offset. It is shared, so use only absolute accesses. */
    private ByteBuffer window(long offset) {
        return windows[(int) (offset >>> STEP_SHIFT)];
    }

    private static int within(long offset) {
        return (int) offset & ((1 << STEP_SHIFT) - 1);
    }

    /** Returns a new buffer, which is one small object. */
    final ByteBuffer buffer(long offset, int length) {
        Check.argument(length >= 0 && length <= MAX_BUFFER_BYTES, "buffer length", length);
        return window(offset).slice(within(offset), length);
    }

    final MemorySegment segment() {
        return segment;
    }

    /** Returns whether a range is within the mapping. The length must not be negative. */
    final boolean contains(long offset, long length) {
        return offset >= 0 && length <= bytes && offset <= bytes - length;
    }

    final long getLong(long offset) {
        return window(offset).getLong(within(offset));
    }

    final long getLongAcquire(long offset) {
        return (long) LONG.getAcquire(window(offset), within(offset));
    }

    final long getLongVolatile(long offset) {
        return (long) LONG.getVolatile(window(offset), within(offset));
    }

    final int getInt(long offset) {
        return window(offset).getInt(within(offset));
    }

    /** Compares mapped bytes with a key, eight at a time and without allocation. */
    final boolean matches(long offset, byte[] key) {
        int i = 0;
        for (; i + Long.BYTES <= key.length; i += Long.BYTES) {
            if (getLong(offset + i) != (long) ARRAY_LONG.get(key, i)) {
                return false;
            }
        }
        for (; i < key.length; i++) {
            if (window(offset + i).get(within(offset + i)) != key[i]) {
                return false;
            }
        }
        return true;
    }

    void putLong(long offset, long value) {
        if (disk == null) {
            window(offset).putLong(within(offset), value);
        } else {
            disk.write(fields(Long.BYTES).putLong(0, value), offset);
        }
    }

    void putLongVolatile(long offset, long value) {
        LONG.setVolatile(window(offset), within(offset), value);
    }

    void putInt(long offset, int value) {
        if (disk == null) {
            window(offset).putInt(within(offset), value);
        } else {
            disk.write(fields(Integer.BYTES).putInt(0, value), offset);
        }
    }

    boolean casLong(long offset, long expected, long value) {
        return LONG.compareAndSet(window(offset), within(offset), expected, value);
    }

    long getAndAddLong(long offset, long delta) {
        return (long) LONG.getAndAdd(window(offset), within(offset), delta);
    }

    long getAndSetBits(long offset, long bits) {
        return (long) LONG.getAndBitwiseOr(window(offset), within(offset), bits);
    }

    long getAndClearBits(long offset, long bits) {
        return (long) LONG.getAndBitwiseAnd(window(offset), within(offset), ~bits);
    }

    final void copyIn(byte[] source, long offset) {
        copyIn(ByteBuffer.wrap(source), offset, source.length);
    }

    /** Copies {@code length} bytes from the source and advances its position. */
    void copyIn(ByteBuffer source, long offset, int length) {
        if (disk == null) {
            window(offset).put(within(offset), source, source.position(), length);
        } else {
            disk.write(source.slice(source.position(), length), offset);
        }
        source.position(source.position() + length);
    }

    final void copyWithin(long from, long to, long length) {
        copyIn(buffer(from, (int) length), to, (int) length);
    }

    void zero(long offset, long length) {
        segment.asSlice(offset, length).fill((byte) 0);
    }

    final byte[] copyOut(long offset, int length) {
        byte[] bytes = new byte[length];
        window(offset).get(within(offset), bytes);
        return bytes;
    }
}
