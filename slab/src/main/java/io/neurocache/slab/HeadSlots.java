package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/**
 * Reads and writes head slots. Every object in a {@link Slab} has one head slot, which holds its
 * key, its metadata, and either a table of the body's {@linkplain Extent extents} or, for a small
 * object, the body itself.
 *
 * <pre>
 *   slot header, 8 bytes: {chained flag, next slot or owner ID}
 *   extent table: n longs {data offset / 8, 24-bit length}, then n CRC-32C ints, padded to 8 bytes
 *   key | metadata | body, if it is stored inline (in which case n = 0)
 * </pre>
 *
 * <p>A body slot contains only the slot header and body bytes. While a slot is in use, its header
 * holds the ID of the {@linkplain Descriptors descriptor} that owns it, so that {@link PageDrain}
 * can find the objects in a page. If an object no longer uses a slot but readers may still be
 * accessing it, the header instead links the slot into a chain of slots to be freed later.
 *
 * <p>This class is stateless. The caller must either be the object's writer or hold a reference to
 * the object.
 */
record HeadSlots(MappedMemory mappedMemory, Descriptors descriptors, SizeClasses classes) {
    static final int EXTENT_BYTES = 12;

    private static final int HEADER = SizeClasses.SLOT_HEADER_BYTES;
    private static final long CHAINED = 1L << 63;
    private static final ThreadLocal<byte[]> CRC_COPY =
            ThreadLocal.withInitial(() -> new byte[4096]);
    private static final int LENGTH_BITS = 24;
    private static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;

    static int tableBytes(int extents) {
        return (extents * EXTENT_BYTES + 7) & -8;
    }

    int headClass(long descriptor) {
        return classes.classFor(Math.toIntExact(headBytes(descriptor)));
    }

    /**
     * Returns the number of bytes that an object uses in its head slot, excluding the slot header.
     */
    long headBytes(long descriptor) {
        long bytes = inlineBodyOffset(descriptor) - descriptors.head(descriptor) - HEADER;
        long inlineBody =
                descriptors.extents(descriptor) == 0 ? descriptors.bodyLength(descriptor) : 0;
        return bytes + inlineBody;
    }

    /** Returns the total size of an object's slots in bytes, including its descriptor. */
    long slotBytes(long descriptor) {
        long bytes = Descriptors.BYTES + (long) classes.slotBytes(headClass(descriptor));
        long head = descriptors.head(descriptor);
        for (int i = 0; i < descriptors.extents(descriptor); i++) {
            bytes += classes.slotBytes(classes.classFor(tableLength(head, i)));
        }
        return bytes;
    }

    long keyOffset(long descriptor) {
        return descriptors.head(descriptor) + HEADER + tableBytes(descriptors.extents(descriptor));
    }

    long metaOffset(long descriptor) {
        return keyOffset(descriptor) + descriptors.keyLength(descriptor);
    }

    private long inlineBodyOffset(long descriptor) {
        return metaOffset(descriptor) + descriptors.metaLength(descriptor);
    }

    /**
     * Returns the number of contiguous ranges that make up the body. An inline body counts as one
     * range.
     */
    int runs(long descriptor) {
        return Math.max(1, descriptors.extents(descriptor));
    }

    long runOffset(long descriptor, int i) {
        if (descriptors.extents(descriptor) == 0) {
            return inlineBodyOffset(descriptor);
        }
        return tableOffset(descriptors.head(descriptor), i);
    }

    int runLength(long descriptor, int i) {
        if (descriptors.extents(descriptor) == 0) {
            return (int) descriptors.bodyLength(descriptor);
        }
        return tableLength(descriptors.head(descriptor), i);
    }

    private int runCrc(long descriptor, int i) {
        int extents = descriptors.extents(descriptor);
        if (extents == 0) {
            return descriptors.bodyCrc(descriptor);
        }
        return tableCrc(descriptors.head(descriptor), extents, i);
    }

    private long tableOffset(long head, int i) {
        return mappedMemory.getLong(head + HEADER + 8L * i) >>> LENGTH_BITS << 3;
    }

    private int tableLength(long head, int i) {
        return (int) mappedMemory.getLong(head + HEADER + 8L * i) & LENGTH_MASK;
    }

    private int tableCrc(long head, int extents, int i) {
        return mappedMemory.getInt(head + HEADER + 8L * extents + 4L * i);
    }

    /**
     * Writes the slot header, extent table, key and metadata of a head slot. Returns the checksum
     * of the written bytes, excluding the slot header.
     */
    int write(long head, int owner, ObjectStore.Description object) {
        Extent[] table = object.table();
        int length = tableBytes(table.length) + object.key().length + object.meta().length;
        ByteBuffer slot = MappedMemory.fields(HEADER + length).putLong(owner);
        for (Extent extent : table) {
            Check.invariant(extent.length() <= LENGTH_MASK, "extent too long", extent.length());
            slot.putLong(extent.offset() >>> 3 << LENGTH_BITS | extent.length());
        }
        for (Extent extent : table) {
            slot.putInt(extent.crc());
        }
        slot.position(HEADER + tableBytes(table.length)).put(object.key()).put(object.meta());
        mappedMemory.copyIn(slot.rewind(), head, slot.limit());
        return Crc32c.of(slot.slice(HEADER, length));
    }

    /** Returns the extent table of a written object, which is empty if the body is inline. */
    Extent[] table(long descriptor) {
        int extents = descriptors.extents(descriptor);
        long head = descriptors.head(descriptor);
        Extent[] table = new Extent[extents];
        for (int i = 0; i < extents; i++) {
            table[i] =
                    new Extent(
                            tableOffset(head, i), tableLength(head, i), tableCrc(head, extents, i));
        }
        return table;
    }

    /**
     * Returns whether the head slot contains exactly this key. This method is safe to call even if
     * the descriptor is corrupt.
     */
    boolean hasKey(long descriptor, byte[] key) {
        if (descriptors.keyLength(descriptor) != key.length) {
            return false;
        }
        long offset = keyOffset(descriptor);
        return mappedMemory.contains(offset, key.length) && mappedMemory.matches(offset, key);
    }

    byte[] key(long descriptor) {
        long offset = keyOffset(descriptor);
        int length = descriptors.keyLength(descriptor);
        return mappedMemory.contains(offset, length)
                ? mappedMemory.copyOut(offset, length)
                : new byte[0];
    }

    MemorySegment meta(long descriptor) {
        int length = descriptors.metaLength(descriptor);
        long offset = metaOffset(descriptor);
        if (!mappedMemory.contains(offset, length)) {
            offset = 0;
            length = 0;
        }
        return mappedMemory.segment().asSlice(offset, length).asReadOnly();
    }

    /**
     * Returns whether the extent table, key and metadata match the checksum in the descriptor. This
     * method is safe to call even if the descriptor is corrupt.
     */
    boolean isHeadIntact(long descriptor) {
        long from = descriptors.head(descriptor) + HEADER;
        long length = inlineBodyOffset(descriptor) - from;
        return length <= classes.capacity(classes.wholePage())
                && mappedMemory.contains(from, length)
                && crc(from, (int) length) == descriptors.headCrc(descriptor);
    }

    boolean isRunIntact(long descriptor, int i) {
        return crc(runOffset(descriptor, i), runLength(descriptor, i)) == runCrc(descriptor, i);
    }

    /**
     * Returns the CRC-32C of a range of the file. The bytes are copied to the heap first, because
     * the JVM survives a SIGBUS during a copy but not inside its CRC routine.
     */
    int crc(long offset, int length) {
        CRC32C crc = new CRC32C();
        ByteBuffer bytes = mappedMemory.buffer(offset, length);
        byte[] copy = CRC_COPY.get();
        while (bytes.hasRemaining()) {
            int count = Math.min(copy.length, bytes.remaining());
            bytes.get(copy, 0, count);
            crc.update(copy, 0, count);
        }
        return (int) crc.getValue();
    }

    /** A predicate on a byte range of the file. */
    interface RangeTest {
        boolean test(long offset, long length);
    }

    /**
     * Returns whether all of an object's byte ranges pass a test, starting with the head slot. The
     * body is skipped if it is longer than {@code maxBodyBytes}. The caller does not need to hold a
     * reference, because a corrupt or changing descriptor can at worst cause the wrong ranges to be
     * tested.
     */
    boolean allRanges(long descriptor, long maxBodyBytes, RangeTest test) {
        long head = descriptors.head(descriptor);
        int extents = descriptors.extents(descriptor);
        long body = descriptors.bodyLength(descriptor);
        boolean hasBody = body <= maxBodyBytes;
        long length =
                HEADER
                        + (long) tableBytes(extents)
                        + descriptors.keyLength(descriptor)
                        + descriptors.metaLength(descriptor)
                        + (hasBody && extents == 0 ? body : 0);
        if (length > classes.slotBytes(classes.wholePage())
                || !mappedMemory.contains(head, length)) {
            return true;
        }
        boolean passes = test.test(head, length);
        for (int i = 0; passes && hasBody && i < extents; i++) {
            passes = test.test(tableOffset(head, i), tableLength(head, i));
        }
        return passes;
    }

    // The following methods access slot headers.

    void writeOwner(long slot, int id) {
        mappedMemory.putLong(slot, id);
    }

    /** Returns the owner ID in a slot's header, or 0 if the header does not contain an ID. */
    int owner(long slot) {
        long header = mappedMemory.getLong(slot);
        return header > 0 && header <= Integer.MAX_VALUE ? (int) header : 0;
    }

    /** Returns whether an object's head slot and all of its body slots pass a test. */
    boolean allSlots(long descriptor, LongPredicate test) {
        boolean passes = test.test(descriptors.head(descriptor));
        for (int i = 0; passes && i < descriptors.extents(descriptor); i++) {
            passes = test.test(runOffset(descriptor, i) - HEADER);
        }
        return passes;
    }

    /**
     * Returns whether all slots of a published object record that object as their owner. The result
     * may be outdated if the object is being replaced concurrently.
     */
    boolean ownsItsSlots(long descriptor) {
        return allSlots(descriptor, slot -> owner(slot) == Descriptors.idAt(descriptor));
    }

    /**
     * Records a published object as the owner in all of its slot headers. If the process crashed
     * while a body was being transferred to a new object, some headers may still refer to the old
     * owner. The pages that contain those slots cannot be drained until this method has run.
     */
    void repairOwners(long descriptor) {
        int id = Descriptors.idAt(descriptor);
        repairOwner(descriptors.head(descriptor), id);
        for (int i = 0; i < descriptors.extents(descriptor); i++) {
            repairOwner(runOffset(descriptor, i) - HEADER, id);
        }
    }

    private void repairOwner(long slot, int id) {
        if (mappedMemory.getLong(slot) != id) {
            writeOwner(slot, id);
        }
    }

    /**
     * Prepends a slot to a chain. The slot's header then holds the chained flag, the 7-bit size
     * class, and the offset of the next slot divided by 16.
     */
    void chain(long slot, int sizeClass, long next) {
        mappedMemory.putLong(slot, CHAINED | (long) sizeClass << 56 | next >>> 4);
    }

    long nextInChain(long slot) {
        long header = mappedMemory.getLong(slot);
        Check.invariant(header < 0, "expected a chained slot at offset", slot);
        return (header & (1L << 56) - 1) << 4;
    }

    int classInChain(long slot) {
        return (int) (mappedMemory.getLong(slot) >>> 56) & 0x7f;
    }
}
