package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.http.BodyDigest;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.slab.Slab;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.zip.CRC32C;

/**
 * Computes the SHA-256 of a body in steps. Holds a reference to the object until {@link #close}.
 */
final class BodyHasher implements AutoCloseable {
    /** Hashed in 1 to 2 ms, so that closing the reporter is not delayed. */
    private static final int STEP_BYTES = 1 << 20;

    private final ResponseStore store;
    private final InstantSource clock;
    private final String key;
    private final long handle;
    private final BodyDigest digest = new BodyDigest();
    private final CRC32C crc = new CRC32C();
    private int piece;
    private int offset;
    private long left;

    /** Creates a hasher. Takes over the caller's reference. */
    BodyHasher(ResponseStore store, InstantSource clock, String key, long handle) {
        this.store = store;
        this.clock = clock;
        this.key = key;
        this.handle = handle;
        this.left = store.bodyLength(handle);
    }

    /** Returns whether the object can still be found by its key. */
    boolean isCurrent() {
        return store.isCurrent(handle);
    }

    /** Returns the number of bytes that have not been read. */
    long left() {
        return left;
    }

    /** Reads the next bytes and returns their number. */
    int step() {
        Slab slab = store.slab();
        ByteBuffer bytes =
                slab.buffer(slab.extentOffset(handle, piece), slab.extentLength(handle, piece))
                        .position(offset);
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
        StoredHead head = store.head(handle);
        if ((head != null && store.checksum(handle, head) == (int) crc.getValue())
                || store.verify(handle)) {
            long seconds = clock.millis() / 1000;
            long expires =
                    head == null
                            ? 0
                            : Math.max(0, seconds + head.freshness().ttlSeconds(seconds * 1000));
            batch.place(
                    key,
                    new ObjectCatalog.Content(store.bodyLength(handle), digest.finish(), expires));
        }
    }

    @Override
    public void close() {
        store.slab().release(handle);
    }
}
