package io.neurocache.edge.store;

import io.neurocache.edge.http.Fields;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;

/**
 * Field lines in HTTP/1.1 syntax, each ended by CR LF, without the empty line at the end of a head.
 * In this form they are sent to an HTTP/1.1 client without conversion.
 */
public final class FieldBlock {
    private FieldBlock() {}

    /** Encodes field lines. Their values contain no CR or LF; every head has been checked. */
    static byte[] encode(Fields fields) {
        StringBuilder text = new StringBuilder(512);
        for (int i = 0; i < fields.count(); i++) {
            text.append(fields.name(i)).append(": ").append(fields.value(i)).append("\r\n");
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Decodes the result of {@link #encode}. */
    static Fields decode(MemorySegment block) {
        byte[] bytes = block.toArray(ValueLayout.JAVA_BYTE);
        Fields.Builder fields = Fields.builder();
        int start = 0;
        while (start < bytes.length) {
            int colon = indexOf(bytes, (byte) ':', start);
            int end = indexOf(bytes, (byte) '\r', colon);
            fields.add(text(bytes, start, colon), text(bytes, colon + 2, end));
            start = end + 2;
        }
        return fields.build();
    }

    private static int indexOf(byte[] bytes, byte wanted, int from) {
        int at = from;
        while (bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }
}
