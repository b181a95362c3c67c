package io.neurocache.edge.server.limits;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Measures the buffer in which a Netty decoder accumulates incomplete input, so that it can be
 * charged to the memory budget. The buffer's full capacity is counted, because a single leftover
 * byte can keep an entire read buffer in memory.
 */
public final class InputMeter implements ByteToMessageDecoder.Cumulator {
    /**
     * The decoder's current buffer. It is retained until {@link #settle} has inspected it, because
     * Netty may reuse a buffer once it is released.
     */
    private @Nullable ByteBuf buffer;

    private int bytes;

    public InputMeter() {}

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf cumulation, ByteBuf in) {
        settle();
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, cumulation, in).retain();
        return buffer;
    }

    /**
     * Records how much memory the decoder still holds, and releases this meter's reference to the
     * buffer. This method must be called after each read.
     */
    public void settle() {
        if (buffer != null) {
            bytes = buffer.isReadable() ? buffer.capacity() : 0;
            buffer.release();
            buffer = null;
        }
    }

    /** Makes the decoder skip the rest of its input. This has no effect between reads. */
    public void discard() {
        if (buffer != null) {
            buffer.skipBytes(buffer.readableBytes());
        }
    }

    /** Returns the size of the buffer that the decoder kept after the last read. */
    public int bytes() {
        return bytes;
    }
}
