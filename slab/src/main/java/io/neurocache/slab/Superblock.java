package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * The first 4 KiB of a {@link Slab} file, which record the file's format, layout and hash seed.
 *
 * <pre>
 *    0 magic number   written last, so a file without it was never fully created
 *    8 format version
 *   12 page size
 *   16 file size
 *   24 hash seed      16 bytes
 *   40 layout size    the size in MiB for which the page size and size classes were chosen
 *   44 checksum       CRC-32C of the preceding 44 bytes
 *  128 epoch          how often the file has been opened; forms the upper bits of sequence numbers
 *  136 bitwise complement of the epoch
 *  512 marks          16 bytes each, consisting of a value and its bitwise complement
 * </pre>
 *
 * <p>The superblock is accessed only by the thread that opens or closes the slab, except for the
 * {@linkplain Volume#mark marks}, which hold values chosen by the application.
 */
record Superblock(Geometry geometry, long seed0, long seed1) {
    static final int FORMAT_VERSION = 3;

    /** The magic number, which is "NEUROSLB" read as a little-endian long. */
    static final long MAGIC = 0x424c534f5255454eL;

    private static final int CRC_OFFSET = 44;

    /**
     * The number of bytes to examine in a file that is missing the magic number. If the examined
     * bytes are all zero, the file is treated as a partially created slab.
     */
    private static final int UNFINISHED_BYTES = 1 << 20;

    private static final long EPOCH = 128;

    private static final long MARKS = 512;

    /**
     * Thrown when a slab file must be recreated. The message gives the reason, and is empty if the
     * file is new or was never fully created.
     */
    static final class UnusableException extends Exception {
        UnusableException(String reason) {
            super(reason);
        }
    }

    /**
     * Reads and validates a file's superblock, and returns it. The file may be longer than the
     * superblock says, because a resize may have been interrupted.
     */
    static Superblock read(SlabFile file) throws IOException, UnusableException {
        ByteBuffer bytes = MappedMemory.fields(CRC_OFFSET + 4);
        FileChannel channel = file.channel();
        while (bytes.hasRemaining() && channel.read(bytes, bytes.position()) > 0) {}
        if (bytes.getLong(0) == 0 && isZeroAfterMagic(channel)) {
            throw new UnusableException("");
        }
        if (bytes.getLong(0) != MAGIC) {
            throw new SlabException(
                    file.path()
                            + " is not a slab file, so it was left unchanged; move it or choose"
                            + " another path");
        }
        checkVersion(file.path(), bytes);
        if (bytes.getInt(CRC_OFFSET) != Crc32c.of(bytes.slice(0, CRC_OFFSET))) {
            throw new UnusableException("the superblock checksum does not match");
        }
        long size = bytes.getLong(16);
        boolean isValidSize = size >= SlabConfig.MIN_SIZE_BYTES && size <= channel.size();
        Geometry geometry = isValidSize ? Geometry.of(size, bytes.getInt(40)) : null;
        if (geometry == null || bytes.getInt(12) != geometry.pageBytes) {
            throw new UnusableException(
                    "the length or layout of the file does not match its superblock");
        }
        return new Superblock(geometry, bytes.getLong(24), bytes.getLong(32));
    }

    /** Returns a superblock with the same page layout and hash seed for another file size. */
    Superblock resizedTo(long wantedBytes) throws UnusableException {
        Geometry resized = Geometry.of(wantedBytes, geometry.layoutMib);
        if (resized == null) {
            throw new UnusableException(
                    "the size changed too much to keep the page layout; the previous size was "
                            + geometry.sizeBytes
                            + " bytes");
        }
        return new Superblock(resized, seed0, seed1);
    }

    /**
     * Throws an exception if the given bytes are the start of a slab file with an unsupported
     * format version.
     */
    static void checkVersion(Path path, ByteBuffer bytes) throws SlabException {
        if (bytes.getLong(0) == MAGIC && bytes.getInt(8) != FORMAT_VERSION) {
            throw new SlabException(
                    "%s has slab format version %s, but only format %s is supported;"
                                    .formatted(path, bytes.getInt(8), FORMAT_VERSION)
                            + " delete the file to start with an empty cache");
        }
    }

    /**
     * Returns whether the superblock's fields are followed by zeros, which indicates that the
     * file's creation was interrupted. Unrelated files such as disk images may also start with
     * zeros, but not with this many.
     */
    private static boolean isZeroAfterMagic(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(UNFINISHED_BYTES);
        int from = CRC_OFFSET + 4;
        while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) > 0) {}
        return bytes.flip().equals(ByteBuffer.allocate(bytes.limit()));
    }

    /** Returns a superblock for a new file, with a random hash seed. */
    static Superblock create(Geometry geometry) {
        SecureRandom random = new SecureRandom();
        return new Superblock(geometry, random.nextLong(), random.nextLong());
    }

    /** Writes the superblock's fields, with the magic number last, and syncs them to disk. */
    void write(MappedMemory mappedMemory) {
        ByteBuffer bytes = MappedMemory.fields(CRC_OFFSET + 4);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(geometry.pageBytes);
        bytes.putLong(geometry.sizeBytes).putLong(seed0).putLong(seed1).putInt(geometry.layoutMib);
        bytes.putInt(CRC_OFFSET, Crc32c.of(bytes.slice(0, CRC_OFFSET)));
        // Use a single write, so that a crash cannot separate a new size from its checksum.
        mappedMemory.copyIn(bytes.position(Long.BYTES), Long.BYTES, bytes.limit() - Long.BYTES);
        mappedMemory.putLong(0, MAGIC);
        // Sync now, because a power loss could otherwise leave objects without a superblock, and
        // the file would no longer be recognized as a slab.
        mappedMemory.segment().asSlice(0, Geometry.SUPERBLOCK_BYTES).force();
    }

    static long mark(MappedMemory mappedMemory, int number) {
        return readPair(mappedMemory, markOffset(number));
    }

    static void setMark(MappedMemory mappedMemory, int number, long value) {
        writePair(mappedMemory, markOffset(number), value);
    }

    private static long markOffset(int number) {
        Check.argument(
                number >= 0 && number < Volume.MARKS, "the mark number is out of range", number);
        return MARKS + 2L * Long.BYTES * number;
    }

    /**
     * Records and returns a new epoch, which is higher than both the previous epoch and the epoch
     * of every recovered object.
     */
    static long startEpoch(MappedMemory mappedMemory, long epochOfObjects) {
        long epoch = Math.max(readPair(mappedMemory, EPOCH), epochOfObjects) + 1;
        writePair(mappedMemory, EPOCH, epoch);
        return epoch;
    }

    /**
     * Reads a value that is followed by its bitwise complement. Returns 0 if the two do not match.
     */
    private static long readPair(MappedMemory mappedMemory, long offset) {
        long value = mappedMemory.getLong(offset);
        return value == ~mappedMemory.getLong(offset + Long.BYTES) ? value : 0;
    }

    private static void writePair(MappedMemory mappedMemory, long offset, long value) {
        mappedMemory.copyIn(
                MappedMemory.fields(2 * Long.BYTES).putLong(value).putLong(~value).array(), offset);
    }
}
