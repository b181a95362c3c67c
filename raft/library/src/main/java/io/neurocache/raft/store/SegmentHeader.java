package io.neurocache.raft.store;

import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * The header of a log segment file. Records start at offset {@link #BYTES}, so that writing a
 * record never touches the header's disk sector. The layout, by byte offset, is:
 *
 * <pre>
 *  0 magic
 *  8 format version
 * 12 generation
 * 16 log ID
 * 24 first index
 * 32 term of the preceding entry
 * 40 size of the segment
 * 44 1 if the log restarts with this segment
 * 48 CRC-32C of bytes 0 to 48
 * </pre>
 *
 * <p>Future formats must keep the version and the checksum at these offsets. A reader trusts the
 * version only if the checksum matches, because corruption can produce any number.
 *
 * @param logId a random number that was chosen when the directory was created
 * @param generation the segment's sequence number within the log, which is never reused
 * @param firstIndex the index that follows the previous segment's last entry. The first record has
 *     this index unless it replaces earlier entries.
 * @param termBefore the term of the entry before {@code firstIndex}
 * @param segmentBytes the size of the file
 * @param isRestart whether all earlier segments are obsolete
 */
record SegmentHeader(
        long logId,
        int generation,
        long firstIndex,
        long termBefore,
        int segmentBytes,
        boolean isRestart) {

    static final int BYTES = 4096;
    static final int FORMAT_VERSION = 2;

    /** "NEUROLOG" read as a little-endian long. */
    static final long MAGIC = 0x474f4c4f5255454eL;

    private static final int CRC_OFFSET = 48;
    private static final int USED_BYTES = CRC_OFFSET + 4;

    /** Returns the encoded header, padded with zeros to {@link #BYTES} bytes. */
    ByteBuffer encoded() {
        ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(0, MAGIC);
        bytes.putInt(8, FORMAT_VERSION);
        bytes.putInt(12, generation);
        bytes.putLong(16, logId);
        bytes.putLong(24, firstIndex);
        bytes.putLong(32, termBefore);
        bytes.putInt(40, segmentBytes);
        bytes.putInt(44, isRestart ? 1 : 0);
        bytes.putInt(CRC_OFFSET, crc(bytes));
        return bytes;
    }

    /** Reads and validates the header of a segment file. */
    static SegmentHeader read(Path path, Disk.DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(USED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        if (bytes.hasRemaining()) {
            throw StorageException.corrupt(
                    path, file.size(), "the file ends in the middle of its header");
        }
        if (bytes.getLong(0) != MAGIC) {
            throw StorageException.corrupt(
                    path, 0, "the file does not start with a log segment header");
        }
        if (bytes.getInt(CRC_OFFSET) != crc(bytes)) {
            throw StorageException.corrupt(path, 0, "the header does not match its checksum");
        }
        int version = bytes.getInt(8);
        if (version != FORMAT_VERSION) {
            throw StorageException.otherVersion(path, "log", version, FORMAT_VERSION);
        }
        SegmentHeader header =
                new SegmentHeader(
                        bytes.getLong(16),
                        bytes.getInt(12),
                        bytes.getLong(24),
                        bytes.getLong(32),
                        bytes.getInt(40),
                        bytes.getInt(44) == 1);
        if (header.firstIndex < 1 || header.termBefore < 0 || header.segmentBytes < BYTES) {
            throw StorageException.corrupt(
                    path, 0, "the header contains a value that is out of range");
        }
        if (file.size() != header.segmentBytes) {
            throw StorageException.corrupt(
                    path, file.size(), "expected a file size of " + header.segmentBytes + " bytes");
        }
        return header;
    }

    private static int crc(ByteBuffer bytes) {
        return Crc32c.of(bytes.slice(0, CRC_OFFSET));
    }

    int salt() {
        return LogRecord.salt(logId, generation);
    }
}
