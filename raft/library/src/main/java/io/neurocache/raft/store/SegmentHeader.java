package io.neurocache.raft.store;

import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * The header of a segment. Records start at {@link #BYTES}, so that writing one never touches the
 * header's sector.
 *
 * <pre>
 *  0 magic
 *  8 format version
 * 12 generation
 * 16 log id
 * 24 first index
 * 32 term of the entry before
 * 40 size of the segment
 * 44 1 if the log restarts here
 * 48 CRC-32C of bytes 0 to 48
 * </pre>
 *
 * @param logId drawn at random when the directory was created
 * @param generation the number of the segment in this log; never used twice
 * @param firstIndex the index of the next entry, unless it truncates the log
 * @param termBefore the term of the entry before that one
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

    /** A higher number is damage, not a format. */
    private static final int MAX_VERSION = 99;

    /** "NEUROLOG" read as a little-endian long. */
    static final long MAGIC = 0x474f4c4f5255454eL;

    private static final int CRC_OFFSET = 48;
    private static final int USED_BYTES = CRC_OFFSET + 4;

    /** Returns the header, padded with zeros up to the first record. */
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

    /** Reads and validates the header of a file that is named like a segment. */
    static SegmentHeader read(Path path, Disk.DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(USED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        if (bytes.hasRemaining()) {
            throw StorageException.corrupt(path, file.size(), "the file ends within its header");
        }
        if (bytes.getLong(0) != MAGIC) {
            throw StorageException.corrupt(path, 0, "it does not start like a log segment");
        }
        int version = bytes.getInt(8);
        // If the checksum fits our version, the disk has damaged the version.
        boolean fits = bytes.getInt(CRC_OFFSET) == crc(bytes.putInt(8, FORMAT_VERSION));
        if (version != FORMAT_VERSION && !fits && version >= 1 && version <= MAX_VERSION) {
            throw StorageException.otherVersion(path, "log", version, FORMAT_VERSION);
        }
        if (version != FORMAT_VERSION || !fits) {
            throw StorageException.corrupt(path, 0, "the header has a wrong checksum");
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
            throw StorageException.corrupt(path, 0, "the header has a number that is out of range");
        }
        if (file.size() != header.segmentBytes) {
            throw StorageException.corrupt(
                    path, file.size(), "the file must have " + header.segmentBytes + " bytes");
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
