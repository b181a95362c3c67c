package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.neurocache.base.Check;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a response to the slab: a head, given at the start or at the end, and a body in pieces.
 * End with one commit or {@link #abort}.
 *
 * <p>Confined to one event loop, except {@link #written} and {@link #read}, which are for any
 * holder of a reference to {@link #handle}.
 */
public final class ObjectWriter {
    /** The length of a body that was not announced. */
    public static final long UNKNOWN_LENGTH = -1;

    private final ResponseStore store;
    private final Slab slab;
    private final SlabWriter writer;
    private final byte @Nullable [] meta;
    private final long length;

    ObjectWriter(ResponseStore store, byte[] key, byte @Nullable [] meta, long length) {
        this.store = store;
        this.slab = store.slab();
        this.meta = meta;
        this.length = length;
        this.writer =
                meta == null || length == UNKNOWN_LENGTH
                        ? slab.writer(key, length)
                        : slab.writer(key, meta, length);
    }

    /** Returns the unfinished object, or {@link Slab#NONE} if there was no space to start it. */
    public long handle() {
        return writer.handle();
    }

    /** Returns the number of body bytes written so far. */
    public long written() {
        return writer.written();
    }

    /** Returns the CRC-32C of the body bytes written so far. */
    public int checksum() {
        return writer.checksum();
    }

    /**
     * Writes the readable bytes of a buffer, which remains the caller's. Bytes that were written
     * are consumed; the others are still readable.
     */
    public WriteResult write(ByteBuf data) {
        for (ByteBuffer piece : data.nioBuffers()) {
            long before = writer.written();
            WriteResult result = writer.write(piece);
            data.skipBytes((int) (writer.written() - before));
            if (result != WriteResult.OK) {
                return result;
            }
        }
        return WriteResult.OK;
    }

    /**
     * Publishes an object whose head was given at the start.
     *
     * @return a handle with a reference for the caller; {@link Slab#NONE} if there was no space for
     *     the rest, or the body does not have the announced length
     */
    public long commit() {
        byte[] given = meta;
        if (given == null) {
            throw new IllegalStateException("no head was given at the start");
        }
        if (length == UNKNOWN_LENGTH) {
            return writer.commit(given);
        }
        if (writer.written() != length) {
            writer.abort();
            return Slab.NONE;
        }
        return writer.commit();
    }

    /**
     * Publishes an object whose head was not given at the start. Returns the same as {@link
     * #commit()}.
     *
     * @param head encoded by {@link StoredHead#encode}
     */
    public long commit(byte[] head) {
        Check.state(meta == null, "the head was given at the start");
        return writer.commit(head);
    }

    /**
     * Publishes an upload under another key than the one it was started with. It is evicted last.
     */
    long commitUpload(byte[] key, byte[] head) {
        writer.keep();
        Check.state(meta == null, "the head was given at the start");
        return writer.commit(key, head);
    }

    /** Drops the object. Current readers may finish. Has no effect after a commit. */
    public void abort() {
        writer.abort();
    }

    /**
     * Reads contiguous bytes from a position below {@link #written}, as a buffer that keeps the
     * object alive.
     */
    public ByteBuf read(long position, int maxBytes) {
        ByteBuffer window = writer.buffer(position, maxBytes);
        slab.retain(writer.handle());
        return new SlabBuffer(store, writer.handle(), written(), window);
    }
}
