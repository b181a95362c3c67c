package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Reads a complete body from an array, which must not be modified afterward. */
final class HeapBody implements BodyReader {
    private final byte[] bytes;

    HeapBody(byte[] bytes) {
        this.bytes = bytes;
    }

    @Override
    public long available() {
        return bytes.length;
    }

    @Override
    public State state() {
        return State.COMPLETE;
    }

    @Override
    public OptionalInt checksum() {
        return OptionalInt.empty();
    }

    @Override
    public ByteBuf read(long position, int maxBytes) {
        int start = (int) position;
        return Unpooled.wrappedBuffer(bytes, start, Math.min(maxBytes, bytes.length - start));
    }

    @Override
    public void follow(Runnable onProgress) {
        onProgress.run();
    }

    @Override
    public Pins.@Nullable Pin pin(Object client, Runnable onRevoked) {
        return null;
    }

    @Override
    public void release() {
        // The array needs no cleanup.
    }
}
