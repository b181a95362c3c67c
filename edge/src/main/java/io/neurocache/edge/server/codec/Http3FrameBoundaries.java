package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;

/**
 * Tracks where the frames of an HTTP/3 stream end. Netty's codec does not report that a stream has
 * ended in the middle of a frame, so a truncated request body would otherwise look complete.
 *
 * <p>A frame consists of a type, a length and a payload (RFC 9114 §7.1). The type and the length
 * are variable-length integers, whose first two bits encode their size (RFC 9000 §16).
 */
public final class Http3FrameBoundaries {
    private boolean hasType;
    private long integer;
    private int missingIntegerBytes;
    private long missingPayloadBytes;

    /** Examines the next bytes of the stream without consuming them. */
    public void advance(ByteBuf bytes) {
        int index = bytes.readerIndex();
        while (index < bytes.writerIndex()) {
            if (missingPayloadBytes > 0) {
                int skipped = (int) Math.min(missingPayloadBytes, bytes.writerIndex() - index);
                missingPayloadBytes -= skipped;
                index += skipped;
            } else {
                readHeaderByte(bytes.getUnsignedByte(index++));
            }
        }
    }

    private void readHeaderByte(int next) {
        if (missingIntegerBytes == 0) {
            missingIntegerBytes = 1 << (next >> 6);
            integer = next & 0x3f;
        } else {
            integer = (integer << 8) | next;
        }
        if (--missingIntegerBytes == 0) {
            missingPayloadBytes = hasType ? integer : 0;
            hasType = !hasType;
        }
    }

    /** Returns whether the most recent frame is incomplete. */
    public boolean isInsideFrame() {
        return hasType || missingIntegerBytes > 0 || missingPayloadBytes > 0;
    }
}
