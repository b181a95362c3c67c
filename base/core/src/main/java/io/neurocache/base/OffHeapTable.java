package io.neurocache.base;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A growable off-heap array of fixed-size records, used to keep bookkeeping data for every cached
 * object. A field is addressed by its record number and its byte offset within the record.
 *
 * <p>Memory is allocated in blocks of {@value #BLOCK_RECORDS} records, on the first write to each
 * block. As a result, records are never copied when the table grows, and unused ranges of record
 * numbers are cheap. Because the blocks are off-heap, the garbage collector does not have to scan
 * them. A record that has never been written reads as zeros. The memory does not count toward
 * {@code MaxDirectMemorySize}, and it is freed after the table becomes unreachable.
 *
 * <p>Instances are not thread-safe, but {@link #totalBytes} may be called from any thread.
 */
public final class OffHeapTable {
    private static final int BLOCK_SHIFT = 12;
    private static final int BLOCK_RECORDS = 1 << BLOCK_SHIFT;
    private static final AtomicLong TOTAL = new AtomicLong();

    private final int recordBytes;

    /**
     * The arena that allocates the blocks. It is closed once {@link #lifetime} becomes unreachable.
     */
    private final Arena memory;

    private final AtomicLong bytes = new AtomicLong();
    private final Arena lifetime = Arena.ofAuto();
    private @Nullable ByteBuffer[] blocks = new ByteBuffer[1];

    /**
     * Creates a table in which every record reads as zeros. No off-heap memory is allocated until
     * the first write.
     *
     * @param recordBytes the size of each record in bytes, which must be positive
     */
    // A cleanup action closes the arena once the blocks are unreachable. Allocating from an
    // automatic arena instead would count toward the direct memory limit.
    @SuppressWarnings("MustBeClosedChecker")
    public OffHeapTable(int recordBytes) {
        Check.argument(recordBytes > 0, "recordBytes must be positive", recordBytes);
        this.recordBytes = recordBytes;
        this.memory = Arena.ofShared();
    }

    /** Returns the number of off-heap bytes currently allocated by all tables in this process. */
    public static long totalBytes() {
        return TOTAL.get();
    }

    /**
     * Returns the {@code long} at the given byte offset in a record, or 0 if it was never written.
     */
    public long getLong(int record, int offset) {
        ByteBuffer block = block(record);
        return block == null ? 0 : block.getLong(within(record) + offset);
    }

    /**
     * Returns the {@code int} at the given byte offset in a record, or 0 if it was never written.
     */
    public int getInt(int record, int offset) {
        ByteBuffer block = block(record);
        return block == null ? 0 : block.getInt(within(record) + offset);
    }

    /** Returns the byte at the given offset in a record, or 0 if it was never written. */
    public byte getByte(int record, int offset) {
        ByteBuffer block = block(record);
        return block == null ? 0 : block.get(within(record) + offset);
    }

    /**
     * Writes a {@code long} at the given byte offset in a record, growing the table if necessary.
     */
    public void putLong(int record, int offset, long value) {
        writable(record).putLong(within(record) + offset, value);
    }

    /**
     * Writes an {@code int} at the given byte offset in a record, growing the table if necessary.
     */
    public void putInt(int record, int offset, int value) {
        writable(record).putInt(within(record) + offset, value);
    }

    /** Writes a byte at the given offset in a record, growing the table if necessary. */
    public void putByte(int record, int offset, byte value) {
        writable(record).put(within(record) + offset, value);
    }

    /** Fills an array with the floats that {@link #putFloats} has written to a record. */
    public void getFloats(int record, float[] values) {
        ByteBuffer block = writable(record);
        for (int i = 0; i < values.length; i++) {
            values[i] = block.getFloat(within(record) + i * Float.BYTES);
        }
    }

    /** Writes floats to the start of a record, growing the table if necessary. */
    public void putFloats(int record, float[] values) {
        ByteBuffer block = writable(record);
        for (int i = 0; i < values.length; i++) {
            block.putFloat(within(record) + i * Float.BYTES, values[i]);
        }
    }

    private int within(int record) {
        return (record & (BLOCK_RECORDS - 1)) * recordBytes;
    }

    private @Nullable ByteBuffer block(int record) {
        int block = record >>> BLOCK_SHIFT;
        return block < blocks.length ? blocks[block] : null;
    }

    private ByteBuffer writable(int record) {
        ByteBuffer block = block(record);
        return block == null ? allocate(record >>> BLOCK_SHIFT) : block;
    }

    // Every block keeps the automatic arena reachable. Once that arena is garbage collected, the
    // cleanup action attached to the first block frees all of the table's memory.
    @SuppressWarnings("restricted")
    private ByteBuffer allocate(int block) {
        if (block >= blocks.length) {
            blocks = Arrays.copyOf(blocks, Math.max(block + 1, blocks.length * 2));
        }
        long blockBytes = (long) BLOCK_RECORDS * recordBytes;
        MemorySegment allocated = memory.allocate(blockBytes, Long.BYTES);
        MemorySegment owned =
                bytes.get() == 0
                        ? allocated.reinterpret(lifetime, freeing(memory, bytes))
                        : allocated.reinterpret(lifetime, null);
        bytes.addAndGet(blockBytes);
        TOTAL.addAndGet(blockBytes);
        ByteBuffer buffer = owned.asByteBuffer().order(ByteOrder.nativeOrder());
        blocks[block] = buffer;
        return buffer;
    }

    /**
     * Returns the cleanup action that frees a table's memory. This method is static so that the
     * action cannot capture {@code this}, which would keep the table reachable forever.
     */
    private static Consumer<MemorySegment> freeing(Arena memory, AtomicLong bytes) {
        return _ -> {
            memory.close();
            TOTAL.addAndGet(-bytes.get());
        };
    }
}
