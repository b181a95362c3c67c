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
 * The gzip header of a snapshot file (RFC 1952 §2.3). The snapshot's metadata is stored in a gzip
 * extra field, which {@code zcat} and other tools ignore. This keeps the metadata in the same file
 * as the content.
 *
 * <pre>
 * gzip header with FLG.FEXTRA set (10 bytes), length of the extra field (2 bytes)
 * subfield ID 'N' 'C' (2 bytes), length of the subfield data (2 bytes)
 *  0 format version
 *  4 snapshot ID, chosen at random when the file was created
 * 12 last included index
 * 20 last included term
 * 28 configuration, as encoded by {@link Payloads}
 *  . CRC-32C of the preceding subfield data
 * </pre>
 *
 * <p>Future formats may extend the subfield, but must still start it with the version and end it
 * with the checksum. A reader trusts the version only if the checksum matches, because corruption
 * can produce any number.
 */
record SnapshotHeader(long snapshotId, SnapshotMeta meta) {
    static final int FORMAT_VERSION = 2;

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

    /** Reads and validates the header of a snapshot file. */
    static SnapshotHeader read(Path path, Disk.DiskFile file) throws IOException {
        ByteBuffer fixed =
                ByteBuffer.allocate(FIXED_BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(fixed, 0);
        if (fixed.hasRemaining()
                || fixed.getShort(0) != GZIP_MAGIC
                || fixed.get(3) != FLAG_EXTRA
                || fixed.get(12) != 'N'
                || fixed.get(13) != 'C') {
            throw StorageException.corrupt(
                    path, 0, "the file does not start with a snapshot header");
        }
        int version = fixed.getInt(FIXED_BYTES);
        int end = FIXED_BYTES + Short.toUnsignedInt(fixed.getShort(14));
        ByteBuffer bytes = ByteBuffer.allocate(end).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        if (bytes.hasRemaining() || !matchesChecksum(bytes, end)) {
            throw StorageException.corrupt(
                    path, FIXED_BYTES, "the header does not match its checksum");
        }
        if (version != FORMAT_VERSION) {
            throw StorageException.otherVersion(path, "snapshot", version, FORMAT_VERSION);
        }
        return decoded(bytes, path);
    }

    private static boolean matchesChecksum(ByteBuffer bytes, int end) {
        int crcOffset = end - Integer.BYTES;
        return crcOffset >= FIXED_BYTES + META_BYTES
                && bytes.getInt(crcOffset) == crc(bytes, crcOffset);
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
