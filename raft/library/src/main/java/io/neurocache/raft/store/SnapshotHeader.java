package io.neurocache.raft.store;

import io.neurocache.base.Crc32c;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * The header of a snapshot's gzip file (RFC 1952 §2.3). The metadata is in an extra field, which
 * {@code zcat} and other tools skip, so the content and its metadata stay together.
 *
 * <pre>
 * 10 bytes of gzip header, FLG.FEXTRA set; 2 bytes: length of the extra field
 * 'N' 'C', 2 bytes: length of what follows
 *  0 format version
 *  4 snapshot id, drawn at random when the file was created
 * 12 last included index
 * 20 last included term
 * 28 configuration, see {@link Payloads}
 *  . CRC-32C of the field from 0 to here
 * </pre>
 */
record SnapshotHeader(long snapshotId, SnapshotMeta meta) {
    static final int FORMAT_VERSION = 2;

    /** A higher number is damage, not a format. */
    private static final int MAX_VERSION = 99;

    private static final int GZIP_BYTES = 10;
    private static final int FIXED_BYTES = GZIP_BYTES + 2 + 4;
    private static final int META_BYTES = 28;
    private static final short GZIP_MAGIC = (short) 0x8b1f;
    private static final byte DEFLATE = 8;
    private static final byte FLAG_EXTRA = 4;
    private static final byte UNKNOWN_SYSTEM = (byte) 255;

    ByteBuffer encoded() {
        ByteString configuration = Payloads.bytes(meta.configuration());
        int field = META_BYTES + configuration.length() + Integer.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + field).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putShort(GZIP_MAGIC).put(DEFLATE).put(FLAG_EXTRA);
        bytes.putInt(0).put((byte) 0).put(UNKNOWN_SYSTEM);
        bytes.putShort((short) (field + 4));
        bytes.put((byte) 'N').put((byte) 'C').putShort((short) field);
        bytes.putInt(FORMAT_VERSION);
        bytes.putLong(snapshotId);
        bytes.putLong(meta.lastIncludedIndex());
        bytes.putLong(meta.lastIncludedTerm());
        bytes.put(configuration.buffer());
        bytes.putInt(crc(bytes, bytes.position()));
        return bytes.flip();
    }

    private static int crc(ByteBuffer bytes, int end) {
        return Crc32c.of(bytes.slice(FIXED_BYTES, end - FIXED_BYTES));
    }

    /** Reads and validates the header of a file that is named like a snapshot. */
    static SnapshotHeader read(Path path, Disk.DiskFile file) throws IOException {
        ByteBuffer fixed =
                ByteBuffer.allocate(FIXED_BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(fixed, 0);
        if (fixed.hasRemaining()
                || fixed.getShort(0) != GZIP_MAGIC
                || fixed.get(3) != FLAG_EXTRA
                || fixed.get(12) != 'N'
                || fixed.get(13) != 'C') {
            throw StorageException.corrupt(path, 0, "it does not start like a snapshot");
        }
        int version = fixed.getInt(FIXED_BYTES);
        int end = FIXED_BYTES + Short.toUnsignedInt(fixed.getShort(14));
        ByteBuffer bytes = ByteBuffer.allocate(end).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        // If the checksum fits our version, the disk has damaged the version.
        boolean fits = !bytes.hasRemaining() && fitsOurVersion(bytes, end);
        if (version != FORMAT_VERSION && !fits && version >= 1 && version <= MAX_VERSION) {
            throw StorageException.otherVersion(path, "snapshot", version, FORMAT_VERSION);
        }
        if (version != FORMAT_VERSION || !fits) {
            throw StorageException.corrupt(path, FIXED_BYTES, "the header has a wrong checksum");
        }
        return decoded(bytes, path);
    }

    private static boolean fitsOurVersion(ByteBuffer bytes, int end) {
        int crcOffset = end - Integer.BYTES;
        return crcOffset >= FIXED_BYTES + META_BYTES
                && bytes.getInt(crcOffset)
                        == crc(bytes.putInt(FIXED_BYTES, FORMAT_VERSION), crcOffset);
    }

    private static SnapshotHeader decoded(ByteBuffer bytes, Path path) throws StorageException {
        bytes.position(FIXED_BYTES + Integer.BYTES).limit(bytes.capacity() - Integer.BYTES);
        long id = bytes.getLong();
        long index = bytes.getLong();
        long term = bytes.getLong();
        try {
            Configuration configuration = Payloads.configuration(bytes);
            return new SnapshotHeader(id, new SnapshotMeta(index, term, configuration));
        } catch (IllegalArgumentException e) {
            throw StorageException.corrupt(path, FIXED_BYTES, String.valueOf(e.getMessage()));
        }
    }
}
