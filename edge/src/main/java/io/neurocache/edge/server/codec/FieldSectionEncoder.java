package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.FastThreadLocal;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * Converts field lines to the names and values of an HTTP/2 or HTTP/3 field section: names in lower
 * case, without the fields of an HTTP/1.1 connection. Confined to its event loop; each loop has its
 * own.
 *
 * <p>Stored lines are cached by their bytes. For hot objects, each response then uses the same
 * string objects, whose hash HPACK and QPACK compute only once.
 */
public final class FieldSectionEncoder {
    private static final int INITIAL_BYTES = 1024;

    /** Larger buffers are released after use, because blocks of that size are rare. */
    private static final int MAX_KEPT_BYTES = 64 << 10;

    private static final FastThreadLocal<FieldSectionEncoder> OF_LOOP =
            new FastThreadLocal<>() {
                @Override
                protected FieldSectionEncoder initialValue() {
                    return new FieldSectionEncoder();
                }
            };
    private static final AsciiString AGE = AsciiString.cached("age");
    private static final AsciiString CACHE_STATUS = AsciiString.cached("cache-status");
    private static final AsciiString CONTENT_LENGTH = AsciiString.cached("content-length");

    private final FieldLineCache<Line> known = new FieldLineCache<>();
    private byte[] bytes = new byte[INITIAL_BYTES];
    private AsciiString[] namesAndValues = new AsciiString[64];
    private int size;

    private FieldSectionEncoder() {}

    /** A stored line; {@code sent} is false if it must not be sent. */
    private record Line(AsciiString name, AsciiString value, boolean sent) {}

    public static FieldSectionEncoder ofThisLoop() {
        return OF_LOOP.get();
    }

    /** Returns the names and values of the fields and of a block of stored lines, alternating. */
    public AsciiString[] section(Fields fields, ByteBuf block) {
        size = 0;
        for (int i = 0; i < fields.count(); i++) {
            String name = fields.name(i);
            if (!fields.line(i).is(FieldKind.CONNECTION)) {
                add(lowerCase(name), new AsciiString(FieldBlockReader.oneLine(fields.value(i))));
            }
        }
        stored(block);
        AsciiString[] section = Arrays.copyOf(namesAndValues, size);
        Arrays.fill(namesAndValues, 0, size, null);
        if (bytes.length > MAX_KEPT_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
        return section;
    }

    private void stored(ByteBuf block) {
        int length = block.readableBytes();
        if (bytes.length < length) {
            bytes = new byte[Math.max(length, 2 * bytes.length)];
        }
        block.getBytes(block.readerIndex(), bytes, 0, length);
        int from = 0;
        while (from < length) {
            int to = from;
            while (to < length && bytes[to] != '\n') {
                to++;
            }
            line(from, to);
            from = to + 1;
        }
    }

    private void line(int from, int to) {
        Line line = known.find(bytes, from, to);
        if (line == null) {
            line = read(from, to);
            known.add(bytes, from, to, line);
        }
        if (line.sent()) {
            add(line.name(), line.value());
        }
    }

    private Line read(int from, int to) {
        int colon = from;
        while (colon < to && bytes[colon] != ':') {
            colon++;
        }
        if (colon == from || colon == to) {
            return new Line(AsciiString.EMPTY_STRING, AsciiString.EMPTY_STRING, false);
        }
        String name = new String(bytes, from, colon - from, StandardCharsets.ISO_8859_1);
        String value = new String(bytes, colon + 1, to - colon - 1, StandardCharsets.ISO_8859_1);
        return new Line(
                lowerCase(name),
                new AsciiString(FieldBlockReader.oneLine(value.trim())),
                !FieldKind.CONNECTION.includes(name));
    }

    private static AsciiString lowerCase(String name) {
        return switch (name) {
            case "Age" -> AGE;
            case "Cache-Status" -> CACHE_STATUS;
            case "Content-Length" -> CONTENT_LENGTH;
            default -> new AsciiString(name.toLowerCase(Locale.ROOT));
        };
    }

    private void add(AsciiString name, AsciiString value) {
        if (size == namesAndValues.length) {
            namesAndValues = Arrays.copyOf(namesAndValues, 2 * size);
        }
        namesAndValues[size++] = name;
        namesAndValues[size++] = value;
    }
}
