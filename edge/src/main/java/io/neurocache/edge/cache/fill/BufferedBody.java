package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.Pins;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A response body of known length that a {@link Fill} keeps in memory for a single client, instead
 * of writing it to the cache.
 *
 * <p>Room for the whole body is reserved in advance. The upstream is therefore never paused, so a
 * slow client does not occupy an upstream connection, and ranges can be read in any order. The last
 * byte is withheld until the upstream has ended, so that a body that fails its checksum never
 * appears complete.
 *
 * <p>Instances are confined to the fill's event loop, which is also the client's loop.
 */
final class BufferedBody implements BodyReader, OriginListener {
    /** The maximum number of bytes that all bodies of a node may reserve together. */
    static final int MAX_TOTAL_BYTES = 16 << 20;

    /** The size of one buffer. It is small because a queued write keeps its whole buffer alive. */
    private static final int BLOCK_BYTES = 32 << 10;

    private final Semaphore budget;
    private final int length;
    private final Runnable onAbandoned;
    private final List<ByteBuf> blocks = new ArrayList<>();
    private Runnable onProgress = () -> {};
    private State state = State.GROWING;
    private String abortCause = "";
    private int received;
    private boolean isReleased;

    private BufferedBody(Semaphore budget, int length, Runnable onAbandoned) {
        this.budget = budget;
        this.length = length;
        this.onAbandoned = onAbandoned;
    }

    /**
     * Returns an empty body, or null if its length is unknown or does not fit in the budget.
     *
     * @param budget has one permit for each byte that may still be reserved
     * @param onAbandoned runs if the client releases the body before the upstream has ended
     */
    static @Nullable BufferedBody tryReserve(Semaphore budget, long length, Runnable onAbandoned) {
        return length >= 0 && length <= MAX_TOTAL_BYTES && budget.tryAcquire((int) length)
                ? new BufferedBody(budget, (int) length, onAbandoned)
                : null;
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        Check.invariant(bodyLength == length, "a buffer was reserved for another length");
    }

    /** Copies the data, because it may be a small slice of a much larger allocation. */
    @Override
    public void data(ByteBuf data) {
        Check.invariant(data.readableBytes() <= length - received, "a body exceeds its length");
        while (data.isReadable() && !isReleased) {
            if (received % BLOCK_BYTES == 0) {
                blocks.add(
                        ByteBufAllocator.DEFAULT.directBuffer(
                                Math.min(BLOCK_BYTES, length - received)));
            }
            int bytes = Math.min(data.readableBytes(), BLOCK_BYTES - received % BLOCK_BYTES);
            blocks.getLast().writeBytes(data, bytes);
            received += bytes;
        }
        data.release();
        // The final bytes wait for the end, so that a small body is sent in one write.
        if (received < length - 1) {
            onProgress.run();
        }
    }

    @Override
    public void end(Fields trailers) {
        state = State.COMPLETE;
        onProgress.run();
    }

    @Override
    public void failed(OriginFailure failure) {
        abortCause = failure.abortCause();
        state = State.BROKEN;
        onProgress.run();
    }

    @Override
    public long available() {
        return state == State.COMPLETE ? received : Math.clamp(length - 1L, 0, received);
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public String failure() {
        return abortCause;
    }

    @Override
    public OptionalInt checksum() {
        if (state != State.COMPLETE) {
            return OptionalInt.empty();
        }
        var checksum = new CRC32C();
        blocks.forEach(block -> checksum.update(block.nioBuffer()));
        return OptionalInt.of((int) checksum.getValue());
    }

    @Override
    public ByteBuf read(long position, int maxBytes) {
        ByteBuf block = blocks.get((int) (position / BLOCK_BYTES));
        int skip = (int) (position % BLOCK_BYTES);
        return block.retainedSlice(skip, Math.min(maxBytes, block.writerIndex() - skip));
    }

    @Override
    public void follow(Runnable action) {
        onProgress = action;
        action.run();
    }

    @Override
    public Pins.@Nullable Pin pin(Object client, Runnable onRevoked) {
        return null;
    }

    @Override
    public void release() {
        Check.invariant(!isReleased, "a body was released twice");
        isReleased = true;
        blocks.forEach(ByteBuf::release);
        budget.release(length);
        if (state == State.GROWING) {
            onAbandoned.run();
        }
    }
}
