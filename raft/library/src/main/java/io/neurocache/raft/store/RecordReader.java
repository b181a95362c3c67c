package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import io.neurocache.raft.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A buffered, sequential reader for the records in a log segment.
 *
 * <p>The caller owns the buffer and may reuse it for several readers, one at a time.
 */
final class RecordReader {
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(4096).asReadOnlyBuffer();

    final Path path;
    private final Disk.DiskFile file;
    private final int salt;
    private final int endOfFile;
    private final ByteBuffer window;

    /**
     * The file offset of the first buffered byte. The buffer holds {@code window.limit()} bytes.
     */
    private int windowStart;

    private int position;

    RecordReader(Path path, Disk.DiskFile file, SegmentHeader header, ByteBuffer window) {
        this.path = path;
        this.file = file;
        this.salt = header.salt();
        this.endOfFile = header.segmentBytes();
        this.window = window.order(ByteOrder.LITTLE_ENDIAN);
        window.limit(0);
        this.position = SegmentHeader.BYTES;
    }

    /** Allocates a direct buffer for use with a reader. */
    static ByteBuffer newWindow(int bytes) {
        Check.argument(
                bytes >= LogRecord.HEAD_BYTES, "the read buffer is too small for a record header");
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the offset of the record that {@link #head} reads. */
    int position() {
        return position;
    }

    void seek(int offset) {
        Check.argument(
                offset >= SegmentHeader.BYTES && offset <= endOfFile,
                "no record can start at offset",
                offset);
        position = offset;
    }

    /**
     * Returns the record header at the current position, or null if the header is invalid or the
     * record extends past the end of the file.
     */
    @Nullable LogRecord head() throws IOException {
        if (position > endOfFile - LogRecord.HEAD_BYTES) {
            return null;
        }
        fill(LogRecord.HEAD_BYTES);
        LogRecord record = LogRecord.get(window, position - windowStart, salt);
        return record == null || record.sizeBytes() > endOfFile - position ? null : record;
    }

    /**
     * Returns whether the current record's payload matches its checksum. The position does not
     * change.
     */
    boolean isIntact(LogRecord record) throws IOException {
        CRC32C crc = new CRC32C();
        readPayload(record, crc::update);
        return (int) crc.getValue() == record.payloadCrc();
    }

    private void readPayload(LogRecord record, Consumer<ByteBuffer> pieces) throws IOException {
        int start = position;
        position += LogRecord.HEAD_BYTES;
        int left = record.length();
        while (left > 0) {
            int piece = Math.min(left, window.capacity());
            fill(piece);
            pieces.accept(window.slice(position - windowStart, piece));
            position += piece;
            left -= piece;
        }
        position = start;
    }

    void skip(LogRecord record) {
        position += record.sizeBytes();
    }

    /**
     * Advances to the next aligned offset at which a record could start, or returns false at the
     * end of the file. Runs of zeros are skipped in bulk, because they cannot be valid headers and
     * most of the last segment is empty.
     */
    boolean skipUnit() throws IOException {
        position += LogRecord.ALIGNMENT;
        while (position <= endOfFile - LogRecord.HEAD_BYTES) {
            fill(LogRecord.HEAD_BYTES);
            int zeros = zeros();
            if (zeros < LogRecord.HEAD_BYTES) {
                return true;
            }
            position += zeros - LogRecord.HEAD_BYTES + LogRecord.ALIGNMENT;
        }
        return false;
    }

    /**
     * Returns the number of bytes at the current position that are known to be zero, rounded down
     * to the record alignment.
     */
    private int zeros() {
        int from = position - windowStart;
        if (window.getLong(from) != 0) {
            return 0;
        }
        int length = Math.min(window.limit() - from, ZEROS.capacity());
        int found = window.slice(from, length).mismatch(ZEROS.slice(0, length));
        return (found < 0 ? length : found) & -LogRecord.ALIGNMENT;
    }

    /**
     * Decodes the entry at the current position. The checksum is verified on every read, because
     * the data may have been corrupted since the log was opened.
     */
    Entry entry(LogRecord record) throws IOException {
        byte[] payload = new byte[record.length()];
        readPayload(record, ByteBuffer.wrap(payload)::put);
        if (Crc32c.of(ByteBuffer.wrap(payload)) != record.payloadCrc()) {
            throw StorageException.corrupt(
                    path, position, "the payload does not match its checksum");
        }
        try {
            return new Entry(
                    record.term(), record.index(), Payloads.payload(record.type(), payload));
        } catch (IllegalArgumentException e) {
            throw StorageException.corrupt(path, position, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Ensures that the buffer holds at least the given number of bytes, starting at the current
     * position.
     */
    private void fill(int bytes) throws IOException {
        int held = window.limit();
        if (position >= windowStart && position - windowStart + bytes <= held) {
            return;
        }
        window.clear().limit(Math.min(window.capacity(), endOfFile - position));
        file.read(window, position);
        if (window.hasRemaining()) {
            throw StorageException.corrupt(
                    path, position + window.position(), "unexpected end of file");
        }
        window.flip();
        windowStart = position;
        Check.invariant(
                window.limit() >= bytes, "the requested length exceeds the read buffer", bytes);
    }
}
