package io.neurocache.raft.store;

import io.neurocache.base.Crc32c;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frame of everything in a segment: a head of 32 bytes, little-endian, then the payload, padded
 * with zeros to a multiple of 8.
 *
 * <pre>
 *  0 CRC-32C of bytes 4 to 32, XOR the segment's salt
 *  4 CRC-32C of the payload
 *  8 index
 * 16 term
 * 24 length of the payload, 3 bytes
 * 27 type
 * 28 offset in the segment where the record's batch started
 * </pre>
 *
 * <p>The salt is the CRC-32C of log id and generation, which are not in the record. Records from an
 * earlier use of the segment therefore have an invalid checksum, and so has a payload that a client
 * made to look like a record. (The generations of a log differ within 32 bits, and a 32-bit CRC
 * always detects that.)
 *
 * <p>A record proves that everything before {@code batchStart} was on disk when it was written.
 * {@link LogRecovery} relies on that.
 *
 * @param index the index of the entry; for a seal, that of the last entry before it
 * @param term the term of the entry; for a seal, that of the last entry before it
 * @param length the length of the payload in bytes
 */
record LogRecord(long index, long term, byte type, int length, int batchStart, int payloadCrc) {
    static final int HEAD_BYTES = 32;
    static final int ALIGNMENT = 8;
    static final int MAX_PAYLOAD_BYTES = (1 << 24) - 1;

    static final byte NOOP = 1;

    static final byte COMMAND = 2;

    static final byte RECONFIGURE = 3;

    /** Confirms that everything before it was on disk. */
    static final byte SEAL = 4;

    /** A seal that also means that the log continues in the next segment. */
    static final byte END = 5;

    private static final int INDEX = 8;
    private static final int TERM = 16;
    private static final int LENGTH_AND_TYPE = 24;
    private static final int BATCH_START = 28;
    private static final int TYPE_SHIFT = 24;

    /** Returns the salt for the checksums of one generation of a segment. */
    static int salt(long logId, int generation) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
        return Crc32c.of(bytes.putLong(logId).putInt(generation).flip());
    }

    boolean isSeal() {
        return type == SEAL || type == END;
    }

    int sizeBytes() {
        return sizeBytes(length);
    }

    /** Returns the size of a record with a payload of this length. */
    static int sizeBytes(int length) {
        return HEAD_BYTES + length + padding(length);
    }

    /** Returns the number of zeros after the payload. */
    static int padding(int length) {
        return -length & (ALIGNMENT - 1);
    }

    /** Writes the head at the position of the buffer. */
    void put(ByteBuffer target, int salt) {
        int at = target.position();
        target.putInt(0);
        target.putInt(payloadCrc);
        target.putLong(index);
        target.putLong(term);
        target.putInt(type << TYPE_SHIFT | length);
        target.putInt(batchStart);
        target.putInt(at, headCrc(target, at) ^ salt);
    }

    /** Reads the head at an offset of the buffer; returns null if there is no valid one. */
    static @Nullable LogRecord get(ByteBuffer source, int at, int salt) {
        int lengthAndType = source.getInt(at + LENGTH_AND_TYPE);
        int type = lengthAndType >>> TYPE_SHIFT;
        // Cheap checks come first, because a search for records tries every eighth byte.
        if (type < NOOP || type > END || source.getInt(at) != (headCrc(source, at) ^ salt)) {
            return null;
        }
        if (source.getLong(at + INDEX) < 0 || source.getLong(at + TERM) < 0) {
            return null;
        }
        return new LogRecord(
                source.getLong(at + INDEX),
                source.getLong(at + TERM),
                (byte) type,
                lengthAndType & MAX_PAYLOAD_BYTES,
                source.getInt(at + BATCH_START),
                source.getInt(at + 4));
    }

    private static int headCrc(ByteBuffer bytes, int at) {
        return Crc32c.of(bytes.slice(at + 4, HEAD_BYTES - 4));
    }
}
