package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * The first 4 KiB of the file: its format, its layout, and the seed of its hashes.
 *
 * <pre>
 *    0 magic          written last when a file is created; without it the file is unfinished
 *    8 format version
 *   12 page size
 *   16 file size
 *   24 hash seed, 16 bytes
 *   40 the size in MiB for which pages and size classes were chosen
 *   44 CRC-32C of bytes 0 to 44
 *  128 epoch          the number of times the file was opened; the upper bits of sequence numbers
 *  136 its complement
 *  512 marks          16 bytes each: a value and its complement
 * </pre>
 *
 * <p>Confined to the thread that opens or closes the slab, except for the marks.
 */
record Superblock(Geometry geometry, long seed0, long seed1) {
    static final int FORMAT_VERSION = 3;

    /** "NEUROSLB" read as a little-endian long. */
    static final long MAGIC = 0x424c534f5255454eL;

    private static final int CRC_OFFSET = 44;

    /** The number of leading zeros that identify a file without the magic as an unfinished slab. */
    private static final int UNFINISHED_BYTES = 1 << 20;

    private static final long EPOCH = 128;

    private static final long MARKS = 512;

    /** Thrown for a slab that must be recreated. Its message is empty if it was never finished. */
    static final class UnusableException extends Exception {
        UnusableException(String reason) {
            super(reason);
        }
    }

    /** Reads and validates the start of a file. Returns its superblock for a wanted size. */
    static Superblock read(SlabFile file, long wantedBytes) throws IOException, UnusableException {
        ByteBuffer bytes = MappedMemory.fields(CRC_OFFSET + 4);
        FileChannel channel = file.channel();
        while (bytes.hasRemaining() && channel.read(bytes, bytes.position()) > 0) {}
        if (bytes.getLong(0) == 0 && isZeroAfterMagic(channel)) {
            throw new UnusableException("");
        }
        if (bytes.getLong(0) != MAGIC) {
            throw new SlabException(file.path() + " is not a slab file; it was not changed");
        }
        checkVersion(file.path(), bytes);
        if (bytes.getInt(CRC_OFFSET) != Crc32c.of(bytes.slice(0, CRC_OFFSET))) {
            throw new UnusableException("the superblock has a wrong checksum");
        }
        long size = bytes.getLong(16);
        Geometry geometry = channel.size() == size ? Geometry.of(size, bytes.getInt(40)) : null;
        if (geometry == null || bytes.getInt(12) != geometry.pageBytes) {
            throw new UnusableException(
                    "the length or layout of the file does not match its superblock");
        }
        Geometry resized = Geometry.of(wantedBytes, geometry.layoutMib);
        if (resized == null) {
            throw new UnusableException(
                    "the size changed too much for its pages, from " + size + " bytes");
        }
        return new Superblock(resized, bytes.getLong(24), bytes.getLong(32));
    }

    /** Throws if these first bytes of a file are those of a slab in another format. */
    static void checkVersion(Path path, ByteBuffer bytes) throws SlabException {
        if (bytes.getLong(0) == MAGIC && bytes.getInt(8) != FORMAT_VERSION) {
            throw new SlabException(
                    "%s has slab format version %s, but only format %s is supported;"
                                    .formatted(path, bytes.getInt(8), FORMAT_VERSION)
                            + " delete the file to start with an empty cache");
        }
    }

    /**
     * Returns whether the creation of the file was interrupted, so that only the fields here were
     * written. Disk images of other programs also start with zeros, but not with that many.
     */
    private static boolean isZeroAfterMagic(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(UNFINISHED_BYTES);
        int from = CRC_OFFSET + 4;
        while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) > 0) {}
        return bytes.flip().equals(ByteBuffer.allocate(bytes.limit()));
    }

    /** Returns a superblock with a new seed. */
    static Superblock create(Geometry geometry) {
        SecureRandom random = new SecureRandom();
        return new Superblock(geometry, random.nextLong(), random.nextLong());
    }

    /** Writes the fields that describe the file. The magic is written last. */
    void write(MappedMemory mappedMemory) {
        ByteBuffer bytes = MappedMemory.fields(CRC_OFFSET + 4);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(geometry.pageBytes);
        bytes.putLong(geometry.sizeBytes).putLong(seed0).putLong(seed1).putInt(geometry.layoutMib);
        bytes.putInt(CRC_OFFSET, Crc32c.of(bytes.slice(0, CRC_OFFSET)));
        for (int i = 8; i < CRC_OFFSET + 4; i += 8) {
            mappedMemory.putLong(i, bytes.getLong(i));
        }
        mappedMemory.putLong(0, MAGIC);
        // After a power loss, a file with objects must not look like one of another program.
        mappedMemory.segment().asSlice(0, Geometry.SUPERBLOCK_BYTES).force();
    }

    static long mark(MappedMemory mappedMemory, int number) {
        return readPair(mappedMemory, markOffset(number));
    }

    static void setMark(MappedMemory mappedMemory, int number, long value) {
        writePair(mappedMemory, markOffset(number), value);
    }

    private static long markOffset(int number) {
        Check.argument(number >= 0 && number < Volume.MARKS, "no such mark", number);
        return MARKS + 2L * Long.BYTES * number;
    }

    /**
     * Records the epoch of this opening: one more than the last one and than any in the objects.
     */
    static long startEpoch(MappedMemory mappedMemory, long epochOfObjects) {
        long epoch = Math.max(readPair(mappedMemory, EPOCH), epochOfObjects) + 1;
        writePair(mappedMemory, EPOCH, epoch);
        return epoch;
    }

    /** Reads a value that its complement follows; 0 if they do not match. */
    private static long readPair(MappedMemory mappedMemory, long offset) {
        long value = mappedMemory.getLong(offset);
        return value == ~mappedMemory.getLong(offset + Long.BYTES) ? value : 0;
    }

    private static void writePair(MappedMemory mappedMemory, long offset, long value) {
        mappedMemory.copyIn(
                MappedMemory.fields(2 * Long.BYTES).putLong(value).putLong(~value).array(), offset);
    }
}
