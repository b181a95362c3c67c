package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.slab.Slab;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The body of a published response or of a compressed copy. Takes over a reference to it. Confined
 * to one event loop.
 */
public final class StoredBody implements BodyReader {
    private final ResponseStore store;
    private final long handle;
    private final StoredHead head;
    private final long offset;
    private final long length;
    private @Nullable ExtentReader reader;

    /** Creates one for the part of the body in the slab that a head describes. */
    StoredBody(ResponseStore store, long handle, StoredHead head) {
        long stored = store.slab().bodyLength(handle);
        this.store = store;
        this.handle = handle;
        this.head = head;
        this.offset = head.bodyOffset(stored);
        this.length = head.bodyLength(stored);
    }

    @Override
    public OptionalInt checksum() {
        return OptionalInt.of(store.checksum(handle, head));
    }

    @Override
    public long available() {
        return length;
    }

    @Override
    public State state() {
        return State.COMPLETE;
    }

    @Override
    public @Nullable ByteBuf read(long position, int maxBytes) {
        return reader().read(offset + position, maxBytes);
    }

    @Override
    public boolean isLoading(long position, EventLoop loop, Runnable again) {
        return reader().isLoading(offset + position, loop, again);
    }

    private ExtentReader reader() {
        ExtentReader opened = reader;
        if (opened == null) {
            opened = new ExtentReader(store, handle);
            reader = opened;
        }
        return opened;
    }

    @Override
    public @Nullable ByteBuf takeWhole(int maxBytes) {
        Slab slab = store.slab();
        // Only a small object was loaded with its head.
        if (length == 0
                || length > maxBytes
                || slab.bodyLength(handle) > Slab.SMALL_BODY_BYTES
                || !slab.isVerified(handle)) {
            return null;
        }
        long start = offset;
        int extent = 0;
        while (start >= slab.extentLength(handle, extent)) {
            start -= slab.extentLength(handle, extent);
            extent++;
        }
        return start + length > slab.extentLength(handle, extent)
                ? null
                : store.lastBuffer(handle, slab.extentOffset(handle, extent) + start, (int) length);
    }

    @Override
    public void follow(Runnable onProgress) {
        onProgress.run();
    }

    @Override
    public Pins.Pin pin(Object client, Runnable onRevoked) {
        return store.pins().pin(handle, store.slab().bodyLength(handle), client, onRevoked);
    }

    @Override
    public void release() {
        store.slab().release(handle);
    }
}
