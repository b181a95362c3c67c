package io.neurocache.raft.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Splits a byte stream into frames: a four-byte big-endian length, then the payload.
 *
 * <p>The length is checked before memory is allocated for the payload.
 */
public final class Frames {
    public static final int LENGTH_BYTES = 4;

    /** The maximum size of a payload. */
    public static final int MAX_BYTES = 16 << 20;

    /**
     * The maximum size of a command: a payload, minus space for the fields around it in the frame
     * that replicates it.
     */
    public static final int MAX_COMMAND_BYTES = MAX_BYTES - (64 << 10);

    /** Returned if more bytes are needed. */
    public static final int INCOMPLETE = -1;

    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private Frames() {}

    /**
     * Returns the payload length of the first frame. The payload starts {@link #LENGTH_BYTES} after
     * the offset and need not have arrived in full.
     *
     * @param available the number of bytes from {@code offset}
     * @return the length, or {@link #INCOMPLETE} if the length itself has not arrived in full
     * @throws WireException if the length is 0 (the frame can be skipped), or over {@code maxBytes}
     *     (it cannot)
     */
    public static int payloadLength(byte[] bytes, int offset, int available, int maxBytes)
            throws WireException {
        if (available < LENGTH_BYTES) {
            return INCOMPLETE;
        }
        return checked((int) INTS.get(bytes, offset), maxBytes);
    }

    /** Checks a length that was read elsewhere, like {@link #payloadLength}. */
    public static int checked(int length) throws WireException {
        return checked(length, MAX_BYTES);
    }

    private static int checked(int length, int maxBytes) throws WireException {
        if (length == 0) {
            throw WireException.rejected(
                    ErrorCode.INVALID_REQUEST, "empty frame", WireException.NO_ID);
        }
        if (length < 0 || length > maxBytes) {
            throw WireException.framingLost(
                    ErrorCode.TOO_LARGE,
                    "a frame of %s bytes exceeds the limit of %s"
                            .formatted(Integer.toUnsignedLong(length), maxBytes));
        }
        return length;
    }
}
