package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.slab.Slab;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of a fully stored response, or one of its compressed copies. The body is stored in
 * one or more contiguous regions called <i>extents</i>.
 *
 * <p>A reader owns a reference to the object and is confined to one event loop.
 */
final class StoredBody implements BodyReader {
    /** The size of a single disk read. Each extent is loaded in windows of this size. */
    private static final int WINDOW_BYTES = 256 << 10;

    private final ObjectRef object;
    private final long offset;
    private final long length;
    private boolean isWaiting;

    /**
     * The index of the current extent, which is remembered to avoid searching a long body for every
     * chunk.
     */
    private int index;

    /** The offset of the current extent within the stored body. */
    private long start;

    /** The index of the extent that this reader verified most recently, or -1 if there is none. */
    private int verified = -1;

    /**
     * Creates a reader for the original body or compressed copy that the metadata describes. Takes
     * ownership of the reference.
     */
    StoredBody(ObjectRef object, StoredHead head) {
        this.object = object;
        long stored = slab().bodyLength(object.handle());
        this.offset = head.bodyOffset(stored);
        this.length = head.bodyLength(stored);
    }

    @Override
    public OptionalInt checksum() {
        return OptionalInt.of(object.checksum());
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
        if (slab().isLost(object.handle())) {
            return null;
        }
        int skip = moveTo(position);
        if (needsVerification()) {
            if (!object.store().verifyExtent(object.handle(), index)) {
                return null;
            }
            verified = index;
        }
        int rest =
                Math.min(
                        slab().extentLength(object.handle(), index) - skip,
                        WINDOW_BYTES - skip % WINDOW_BYTES);
        return buffer(object.share(), skip, Math.min(maxBytes, rest));
    }

    @Override
    public boolean isLoading(long position, EventLoop loop, Runnable again) {
        if (isWaiting || slab().isLost(object.handle())) {
            return isWaiting;
        }
        int within = moveTo(position);
        int extentBytes = slab().extentLength(object.handle(), index);
        // Load the whole extent if it needs to be verified, because verification reads all of it.
        int window = needsVerification() ? extentBytes : WINDOW_BYTES;
        int skip = within / window * window;
        long from = slab().extentOffset(object.handle(), index) + skip;
        int bytes = Math.min(window, extentBytes - skip);
        isWaiting =
                object.store()
                        .startLoading(
                                from,
                                bytes,
                                loop,
                                () -> {
                                    isWaiting = false;
                                    again.run();
                                });
        return isWaiting;
    }

    private boolean needsVerification() {
        return index != verified && !slab().isVerified(object.handle());
    }

    /**
     * Moves to the extent that contains the position, and returns the offset within that extent.
     */
    private int moveTo(long position) {
        long stored = offset + position;
        if (stored < start) {
            index = 0;
            start = 0;
        }
        while (stored >= start + slab().extentLength(object.handle(), index)) {
            start += slab().extentLength(object.handle(), index++);
        }
        return (int) (stored - start);
    }

    /**
     * Returns a view of part of the current extent. The buffer takes ownership of the given
     * reference.
     */
    private ByteBuf buffer(ObjectRef owned, int skip, int bytes) {
        ByteBuffer window =
                slab().buffer(slab().extentOffset(object.handle(), index) + skip, bytes);
        long objectBytes = slab().bodyLength(object.handle());
        return new SlabBuffer(object.store(), owned.takeHandle(), objectBytes, window);
    }

    @Override
    public @Nullable ByteBuf takeWhole(int maxBytes) {
        // Only small objects are loaded together with their metadata, so a larger body may not be
        // in memory.
        if (length == 0
                || length > maxBytes
                || slab().bodyLength(object.handle()) > Slab.SMALL_BODY_BYTES
                || !slab().isVerified(object.handle())) {
            return null;
        }
        int skip = moveTo(0);
        return skip + length > slab().extentLength(object.handle(), index)
                ? null
                : buffer(object, skip, (int) length);
    }

    @Override
    public @Nullable BodyReader openGzipCopy(long position) {
        StoredHead head = object.head();
        for (int i = 0; position == 0 && i < head.copyCount(); i++) {
            if (head.coding(i) == ContentCoding.GZIP) {
                return new StoredBody(object.share(), head.copy(i));
            }
        }
        return null;
    }

    @Override
    public ObjectRef stored() {
        return object;
    }

    @Override
    public void follow(Runnable onProgress) {
        onProgress.run();
    }

    @Override
    public Pins.Pin pin(Object client, Runnable onRevoked) {
        return object.store()
                .pins()
                .pin(object.handle(), slab().bodyLength(object.handle()), client, onRevoked);
    }

    @Override
    public void release() {
        object.close();
    }

    private Slab slab() {
        return object.store().slab();
    }
}
