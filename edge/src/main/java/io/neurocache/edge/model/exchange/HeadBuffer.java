package io.neurocache.edge.model.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.Arrays;

/**
 * Collects the bytes of an HTTP/1.1 head in an array, to copy them to a socket buffer at once:
 * writing single bytes to a direct buffer is slow. Confined to its event loop; each loop has its
 * own.
 */
public final class HeadBuffer {
    private static final int INITIAL_BYTES = 2048;

    /** Larger arrays are released after use, because heads of that size are rare. */
    private static final int MAX_KEPT_BYTES = 64 << 10;

    private static final ThreadLocal<HeadBuffer> OF_LOOP = ThreadLocal.withInitial(HeadBuffer::new);

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;

    private HeadBuffer() {}

    /** Returns this loop's buffer, empty. It is valid until the next call. */
    public static HeadBuffer start() {
        HeadBuffer head = OF_LOOP.get();
        head.length = 0;
        if (head.bytes.length > MAX_KEPT_BYTES) {
            head.bytes = new byte[INITIAL_BYTES];
        }
        return head;
    }

    /** Returns a copy of the bytes for a socket, which the caller must release. */
    public ByteBuf toBuffer(ByteBufAllocator allocator) {
        return allocator.ioBuffer(length).writeBytes(bytes, 0, length);
    }

    public HeadBuffer add(ByteBuf more) {
        int size = more.readableBytes();
        reserve(size);
        more.getBytes(more.readerIndex(), bytes, length, size);
        length += size;
        return this;
    }

    public HeadBuffer crlf() {
        return add('\r', '\n');
    }

    private HeadBuffer add(char first, char second) {
        reserve(2);
        bytes[length++] = (byte) first;
        bytes[length++] = (byte) second;
        return this;
    }

    /** Adds field lines, without connection-specific ones, and none that splits the response. */
    public HeadBuffer add(Fields fields) {
        for (int i = 0; i < fields.count(); i++) {
            Field line = fields.line(i);
            if (!line.is(FieldKind.CONNECTION)) {
                add(
                        line.is(FieldKind.TOKEN) ? line.name() : Tokens.oneLine(line.name()),
                        line.oneLineValue());
            }
        }
        return this;
    }

    /** Adds a line that is known to be valid. */
    public HeadBuffer add(String name, String value) {
        return text(name).add(':', ' ').text(value).crlf();
    }

    /** Adds text. Each char is one byte, as everywhere in a head. */
    // The deprecated method drops the upper half of each char, which is 0 here.
    @SuppressWarnings("deprecation")
    public HeadBuffer text(String text) {
        int size = text.length();
        reserve(size);
        text.getBytes(0, size, bytes, length);
        length += size;
        return this;
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
    }
}
