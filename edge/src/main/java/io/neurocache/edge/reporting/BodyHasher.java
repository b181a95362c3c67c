package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.http.BodyDigest;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes the SHA-256 of a body in steps. Holds a reference to the object until {@link #close}.
 */
final class BodyHasher implements AutoCloseable {
    /** Hashed in 1 to 2 ms, so that closing the reporter is not delayed. */
    private static final int STEP_BYTES = 1 << 20;

    private final ReportableObjects reportableObjects;
    private final String key;
    private final long handle;
    private final BodyDigest digest = new BodyDigest();
    private final CRC32C crc = new CRC32C();
    private int piece;
    private int offset;
    private long left;

    /** Creates a hasher. Takes over the caller's reference. */
    BodyHasher(ReportableObjects reportableObjects, String key, long handle) {
        this.reportableObjects = reportableObjects;
        this.key = key;
        this.handle = handle;
        this.left = reportableObjects.size(handle);
    }

    /** Returns whether the object can still be found by its key. */
    boolean isCurrent() {
        return reportableObjects.isCurrent(handle);
    }

    /** Returns whether the whole body has been read. */
    boolean isWhole() {
        return left == 0;
    }

    /** Reads the next bytes and returns their number. */
    int step() {
        ByteBuffer bytes = reportableObjects.piece(handle, piece).position(offset);
        int length = (int) Math.min(left, Math.min(STEP_BYTES, bytes.remaining()));
        digest.update(bytes.limit(offset + length));
        crc.update(bytes.position(offset));
        offset += length;
        left -= length;
        if (offset == bytes.capacity()) {
            piece++;
            offset = 0;
        }
        return length;
    }

    /** Adds the object to a batch after all of it has been read, or removes it if it is damaged. */
    void placeIn(Batch batch) {
        if (reportableObjects.isIntact(handle, (int) crc.getValue())) {
            long size = reportableObjects.size(handle);
            batch.place(
                    key,
                    new ObjectCatalog.Content(
                            size, digest.finish(), reportableObjects.expires(handle)));
        }
    }

    @Override
    public void close() {
        reportableObjects.release(handle);
    }
}
