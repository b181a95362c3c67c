package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.slab.Slab;
import org.jspecify.annotations.Nullable;

/**
 * Reads a published object's body from its extents, mostly sequentially. It remembers the last
 * extent, so that it need not search from the start of a long body for every chunk.
 *
 * <p>Confined to one event loop.
 */
final class ExtentReader {
    /** One read from the disk. An extent is divided into such windows. */
    private static final int WINDOW_BYTES = 256 << 10;

    private final ResponseStore store;
    private final long handle;

    private int index;
    private boolean isWaiting;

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
        Slab slab = store.slab();
        if (slab.isLost(handle)) {
            return null;
        }
        int length = seek(position);
        if (needsVerification()) {
            if (!store.verifyExtent(handle, index)) {
                return null;
            }
            verified = index;
        }
        int skip = (int) (position - start);
        int bytes = Math.min(maxBytes, Math.min(length - skip, WINDOW_BYTES - skip % WINDOW_BYTES));
        return store.buffer(handle, slab.extentOffset(handle, index) + skip, bytes);
    }

    /** See {@link BodyReader#isLoading}. */
    boolean isLoading(long position, EventLoop loop, Runnable again) {
        Slab slab = store.slab();
        if (isWaiting || slab.isLost(handle)) {
            return isWaiting;
        }
        int length = seek(position);
        // A verification reads the whole extent.
        int window = needsVerification() ? length : WINDOW_BYTES;
        int skip = (int) (position - start) / window * window;
        long offset = slab.extentOffset(handle, index) + skip;
        int bytes = Math.min(window, length - skip);
        if (!slab.isLoaded(offset, bytes)) {
            isWaiting = true;
            store.disks()
                    .read(
                            slab.volumeOf(handle),
                            () -> slab.load(offset, bytes),
                            loop,
                            () -> {
                                isWaiting = false;
                                again.run();
                            });
        }
        return isWaiting;
    }

    private boolean needsVerification() {
        return index != verified && !store.slab().isVerified(handle);
    }

    /** Moves to the extent of a position, and returns its length. */
    private int seek(long position) {
        if (position < start) {
            index = 0;
            start = 0;
        }
        int length = store.slab().extentLength(handle, index);
        while (position >= start + length) {
            start += length;
            index++;
            length = store.slab().extentLength(handle, index);
        }
        return length;
    }
}
