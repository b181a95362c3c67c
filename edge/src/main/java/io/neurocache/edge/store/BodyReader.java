package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Reads a body in the slab, complete or still growing. Confined to one event loop. */
public interface BodyReader {
    /**
     * Names the bytes that are wanted next, before {@link #state} and {@link #available} are
     * called. A body in slices has only those.
     *
     * @param end the offset after the last one
     */
    default void seek(long position, long end) {}

    /** Returns the number of readable bytes, from the start of the body. */
    long available();

    State state();

    /**
     * Returns the CRC-32C that the body had when it was first stored; empty until it is complete,
     * and if it outgrew the slab. Not for compressed copies.
     */
    OptionalInt checksum();

    /**
     * Reads contiguous bytes, at least one.
     *
     * @param position below {@link #available}
     * @param maxBytes at least 1
     * @return a buffer that the caller must release and that keeps the object alive until then;
     *     null if the bytes are damaged
     */
    @Nullable ByteBuf read(long position, int maxBytes);

    /**
     * Returns false if {@link #read} will not wait for a disk at this position. Otherwise another
     * thread reads the bytes, and {@code again} runs on the event loop, where it repeats this call.
     */
    default boolean isLoading(long position, EventLoop loop, Runnable again) {
        return false;
    }

    /**
     * Returns the whole body as one buffer that the caller must release, instead of calling {@link
     * #release}. Returns null, and changes nothing, if the body is incomplete, not contiguous or
     * longer than the maximum.
     */
    default @Nullable ByteBuf takeWhole(int maxBytes) {
        return null;
    }

    /** Sets the action that is run when there are more bytes, and runs it for the first time. */
    void follow(Runnable onProgress);

    /** Charges a client for the object until the pin, if any, is closed; see {@link Pins#pin}. */
    Pins.@Nullable Pin pin(Object client, Runnable onRevoked);

    /** Releases the object. Called once, unless {@link #takeWhole} returned the body. */
    void release();

    enum State {
        /** More bytes may arrive. */
        GROWING,
        /** All bytes have arrived. */
        COMPLETE,
        /** The fill failed; the rest will never arrive. */
        BROKEN
    }
}
