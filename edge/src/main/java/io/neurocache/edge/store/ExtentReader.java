package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.neurocache.slab.Slab;
import org.jspecify.annotations.Nullable;

/**
 * Reads a published object's body from its extents, mostly sequentially. It remembers the last
 * extent, so that it need not search from the start of a long body for every chunk.
 *
 * <p>Confined to one event loop.
 */
final class ExtentReader {
    private final ResponseStore store;
    private final long handle;

    private int index;

    /** The extent that this reader has verified last. */
    private int verified = -1;

    /** The offset in the body of the first byte of the extent at {@link #index}. */
    private long start;

    ExtentReader(ResponseStore store, long handle) {
        this.store = store;
        this.handle = handle;
    }

    /**
     * Reads bytes that are contiguous in the slab.
     *
     * @param position below the length of the body
     * @param maxBytes at least 1, and at most the number of bytes from the position on
     * @return null if they are damaged, as far as that is known
     */
    @Nullable ByteBuf read(long position, int maxBytes) {
        if (position < start) {
            index = 0;
            start = 0;
        }
        Slab slab = store.slab();
        int length = slab.extentLength(handle, index);
        while (position >= start + length) {
            start += length;
            index++;
            length = slab.extentLength(handle, index);
        }
        if (index != verified && !slab.isVerified(handle)) {
            if (!store.verifyExtent(handle, index)) {
                return null;
            }
            verified = index;
        }
        int skip = (int) (position - start);
        int bytes = Math.min(maxBytes, length - skip);
        return store.buffer(handle, slab.extentOffset(handle, index) + skip, bytes);
    }
}
