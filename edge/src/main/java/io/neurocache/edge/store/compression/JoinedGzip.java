package io.neurocache.edge.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.edge.model.exchange.MappedCopy;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.Pins;
import java.util.OptionalInt;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Presents a sliced body as one gzip stream, without compressing anything. A slice that has a gzip
 * copy contributes the blocks of that copy. All other bytes are wrapped in non-compressed blocks
 * (RFC 1951 §3.2.4). The copies cannot simply be sent one after another, because some browsers stop
 * decoding after the first.
 *
 * <p>The stream must be read in order. An instance buffers one chunk, and is confined to one event
 * loop.
 */
public final class JoinedGzip implements BodyReader {
    private static final int BLOCK_HEADER_BYTES = 5;
    private static final int MAX_READ_BYTES = (32 << 10) - BLOCK_HEADER_BYTES;

    private final BodyReader source;
    private final long sourceLength;
    private final EventLoop loop;

    /** Collects the end of the current copy, which may take more than one read. */
    private final ByteBuf copyEnd = Unpooled.wrappedBuffer(new byte[GzipFormat.END_BYTES]).clear();

    private ByteBuf chunk = Unpooled.wrappedBuffer(GzipFormat.header());
    private long available = GzipFormat.HEADER_BYTES;
    private State state = State.GROWING;
    private Runnable onProgress = () -> {};
    private long sourcePosition;

    /** The CRC-32 of the source up to {@link #sourcePosition}. */
    private int checksum;

    private @Nullable BodyReader copy;
    private long copyPosition;

    /** Takes ownership of an uncompressed body that has the given length in bytes. */
    public JoinedGzip(BodyReader source, long sourceLength, EventLoop loop) {
        this.source = source;
        this.sourceLength = sourceLength;
        this.loop = loop;
    }

    @Override
    public void seek(long position, long end) {
        boolean hasAdvanced = true;
        while (hasAdvanced && state == State.GROWING && position == available) {
            if (copy != null) {
                hasAdvanced = advanceInCopy(copy);
            } else if (sourcePosition < sourceLength) {
                hasAdvanced = advanceInSource();
            } else {
                offer(Unpooled.wrappedBuffer(GzipFormat.end(checksum, sourceLength)));
                state = State.COMPLETE;
            }
        }
    }

    private boolean advanceInSource() {
        source.seek(sourcePosition, sourceLength);
        // Read the state before the length, so that the last bytes before a failure are not missed.
        boolean isBroken = source.state() == State.BROKEN;
        long readable = source.available() - sourcePosition;
        if (readable <= 0) {
            state = isBroken ? State.BROKEN : state;
            return false;
        }
        copy = source.openGzipCopy(sourcePosition);
        if (copy != null) {
            copyPosition = GzipFormat.HEADER_BYTES;
            return true;
        }
        ByteBuf block = take(source, sourcePosition, readable);
        if (block == null) {
            return false;
        }
        int length = block.readableBytes();
        var crc = new CRC32();
        crc.update(block.nioBuffer());
        passed((int) crc.getValue(), length);
        offer(block.readerIndex(0).setShortLE(1, length).setShortLE(3, ~length));
        return true;
    }

    private boolean advanceInCopy(BodyReader current) {
        long left = current.available() - copyPosition;
        boolean hasBlocks = left > GzipFormat.END_BYTES;
        ByteBuf bytes = take(current, copyPosition, hasBlocks ? left - GzipFormat.END_BYTES : left);
        if (bytes == null) {
            return false;
        }
        copyPosition += bytes.readableBytes();
        if (hasBlocks) {
            offer(bytes);
            return true;
        }
        copyEnd.writeBytes(bytes);
        bytes.release();
        if (!copyEnd.isWritable()) {
            passed(copyEnd.skipBytes(Short.BYTES).readIntLE(), copyEnd.readIntLE());
            copyEnd.clear();
            copy = null;
            current.release();
        }
        return true;
    }

    /**
     * Copies bytes out of the cache into a buffer that has room for a block header before them.
     * Returns null if the bytes are still on disk or are corrupt.
     */
    private @Nullable ByteBuf take(BodyReader from, long position, long maxBytes) {
        if (from.isLoading(position, loop, onProgress)) {
            return null;
        }
        ByteBuf view = from.read(position, (int) Math.min(maxBytes, MAX_READ_BYTES));
        if (view != null) {
            ByteBuf bytes =
                    ByteBufAllocator.DEFAULT.ioBuffer(BLOCK_HEADER_BYTES + view.readableBytes());
            if (MappedCopy.move(view, bytes.writeZero(BLOCK_HEADER_BYTES))) {
                return bytes.skipBytes(BLOCK_HEADER_BYTES);
            }
        }
        state = State.BROKEN;
        return null;
    }

    /** Moves past a piece of the source that has the given CRC-32. */
    private void passed(int pieceChecksum, int pieceBytes) {
        checksum = GzipFormat.joinChecksums(checksum, pieceChecksum, pieceBytes);
        sourcePosition += pieceBytes;
    }

    private void offer(ByteBuf next) {
        chunk.release();
        chunk = next;
        available += next.readableBytes();
    }

    @Override
    public long available() {
        return available;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public String failure() {
        return source.failure();
    }

    @Override
    public OptionalInt checksum() {
        return OptionalInt.empty();
    }

    @Override
    public ByteBuf read(long position, int maxBytes) {
        Check.argument(
                position == available - chunk.readableBytes(),
                "a joined stream must be read in order");
        ByteBuf bytes = chunk.readRetainedSlice(Math.min(maxBytes, chunk.readableBytes()));
        if (!chunk.isReadable()) {
            // Release the chunk now, because the next one may have to wait for the origin.
            offer(Unpooled.EMPTY_BUFFER);
        }
        return bytes;
    }

    @Override
    public void follow(Runnable action) {
        onProgress = action;
        source.follow(action);
    }

    @Override
    public Pins.@Nullable Pin pin(Object client, Runnable onRevoked) {
        return source.pin(client, onRevoked);
    }

    @Override
    public void release() {
        state = State.BROKEN;
        chunk.release();
        if (copy != null) {
            copy.release();
        }
        source.release();
    }
}
