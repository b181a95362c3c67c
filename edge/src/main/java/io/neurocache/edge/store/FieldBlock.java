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
        String lines =
                new String(block.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
        Fields.Builder fields = Fields.builder();
        int end;
        for (int start = 0; start < lines.length(); start = end + 2) {
            int colon = lines.indexOf(':', start);
            end = lines.indexOf('\r', colon);
            fields.add(lines.substring(start, colon), lines.substring(colon + 2, end));
        }
        return fields.build();
    }
}
