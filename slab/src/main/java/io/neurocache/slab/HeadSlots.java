package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/**
 * The head slots of objects. A head slot has the key, the meta bytes and the extent table, or a
 * small body.
 *
 * <pre>
 *   slot header, 8 bytes: {chained 1, next or owner}
 *   extent table: n longs {data offset / 8, length 24}, then n ints CRC-32C, rounded up to 8
 *   key | meta | body, if the object fits into one fine slot (then n = 0)
 * </pre>
 *
 * <p>A body slot has only the header and bytes. The header of a slot in use names the descriptor
 * that owns it, so that a page can be drained. A slot that no longer belongs to its object, but
 * must live as long, is linked into a chain through the header instead.
 *
 * <p>Stateless. The caller must be the writer of the object or keep it alive.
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

    /** Returns how many bytes of the head slot an object uses after the slot's header. */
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

    /** Returns the number of extents that the body is read from; at least 1. */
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
     * Writes a head slot without an inline body. Returns the checksum of what follows its header.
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

    /** Returns the extent table of a written object; empty for an inline body. */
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

    /** Returns whether the head slot has exactly this key, even if line 1 is corrupt. */
    boolean hasKey(long descriptor, byte[] key) {
        if (descriptors.keyLength(descriptor) != key.length) {
            return false;
        }
        long offset = keyOffset(descriptor);
        return mappedMemory.contains(offset, key.length) && mappedMemory.matches(offset, key);
    }

    byte[] key(long descriptor) {
        return mappedMemory.copyOut(keyOffset(descriptor), descriptors.keyLength(descriptor));
    }

    MemorySegment meta(long descriptor) {
        int length = descriptors.metaLength(descriptor);
        return mappedMemory.segment().asSlice(metaOffset(descriptor), length).asReadOnly();
    }

    /**
     * Returns whether table, key and meta bytes match the checksum in line 1, even if line 1 is
     * corrupt.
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

    /** Works on copies: the JVM survives a SIGBUS while it copies, but not in its CRC routine. */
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

    interface RangeTest {
        boolean test(long offset, long length);
    }

    /**
     * Returns whether the head passes a test, and then the body, unless that is longer than a
     * limit. It needs no reference: if line 1 is corrupt or changes, the ranges are only wrong or
     * missing.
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

    // Slot headers.

    void writeOwner(long slot, int id) {
        mappedMemory.putLong(slot, id);
    }

    /** Returns the id in a slot's header, or 0 if absent. */
    int owner(long slot) {
        long header = mappedMemory.getLong(slot);
        return header > 0 && header <= Integer.MAX_VALUE ? (int) header : 0;
    }

    /**
     * Returns whether the head slot of a written object passes a test, and each slot of its body.
     */
    boolean allSlots(long descriptor, LongPredicate test) {
        boolean passes = test.test(descriptors.head(descriptor));
        for (int i = 0; passes && i < descriptors.extents(descriptor); i++) {
            passes = test.test(runOffset(descriptor, i) - HEADER);
        }
        return passes;
    }

    /**
     * Returns whether all slots of a published object name it as their owner, or did a moment ago.
     */
    boolean isNamedByItsSlots(long descriptor) {
        return allSlots(descriptor, slot -> owner(slot) == Descriptors.idAt(descriptor));
    }

    /**
     * Makes all slots of a published object name it as their owner. After a crash while a body
     * changed its owner, some headers name the old one, and the page cannot be drained until this
     * method has run.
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

    /** Puts a slot at the head of a chain: its header becomes {1, size class 7, next slot / 16}. */
    void chain(long slot, int sizeClass, long next) {
        mappedMemory.putLong(slot, CHAINED | (long) sizeClass << 56 | next >>> 4);
    }

    long nextInChain(long slot) {
        long header = mappedMemory.getLong(slot);
        Check.invariant(header < 0, "slot is in no chain, at offset", slot);
        return (header & (1L << 56) - 1) << 4;
    }

    int classInChain(long slot) {
        return (int) (mappedMemory.getLong(slot) >>> 56) & 0x7f;
    }
}
