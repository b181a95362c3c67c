package io.neurocache.edge.server.limits;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Measures the buffer in which one of Netty's decoders keeps incomplete input. One byte of a frame
 * can keep a whole read in memory.
 */
public final class InputMeter implements ByteToMessageDecoder.Cumulator {
    /** Retained from a read until {@link #settle}, because a released buffer may be reused. */
    private @Nullable ByteBuf buffer;

    private int bytes;

    public InputMeter() {}

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf cumulation, ByteBuf in) {
        settle();
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, cumulation, in).retain();
        return buffer;
    }

    /** Looks at what the decoder has kept. Must be called after each read. */
    public void settle() {
        if (buffer != null) {
            bytes = buffer.isReadable() ? buffer.capacity() : 0;
            buffer.release();
            buffer = null;
        }
    }

    /** Returns the size of the buffer that the decoder kept after the last read. */
    public int bytes() {
        return bytes;
    }
}
