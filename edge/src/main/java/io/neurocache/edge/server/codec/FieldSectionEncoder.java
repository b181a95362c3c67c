package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts response headers into the names and values of an HTTP/2 or HTTP/3 header section. Names
 * are converted to lowercase, and HTTP/1.1 connection-specific headers are omitted. Each event loop
 * has its own instance, so this class is not thread-safe.
 *
 * <p>The header lines of stored responses are parsed once and cached. Responses for popular objects
 * therefore reuse the same string objects, whose hash codes HPACK and QPACK only have to compute
 * once.
 */
public final class FieldSectionEncoder {
    private static final ThreadLocal<FieldSectionEncoder> OF_LOOP =
            ThreadLocal.withInitial(FieldSectionEncoder::new);
    private static final AsciiString AGE = AsciiString.cached("age");
    private static final AsciiString ALT_SVC = AsciiString.cached("alt-svc");
    private static final AsciiString CACHE_STATUS = AsciiString.cached("cache-status");
    private static final AsciiString CONTENT_LENGTH = AsciiString.cached("content-length");

    private static final AsciiString[] STATUSES =
            IntStream.range(0, 600)
                    .mapToObj(Integer::toString)
                    .map(AsciiString::cached)
                    .toArray(AsciiString[]::new);

    private static final int RECENT_HEADS = 64;
    private static final int MAX_RECENT_HEAD_BYTES = 1024;

    private final @Nullable Head[] recentHeads = new Head[RECENT_HEADS];
    private final FieldLineCache<Line> known = new FieldLineCache<>();
    private final List<AsciiString> namesAndValues = new ArrayList<>();

    private FieldSectionEncoder() {}

    /**
     * A parsed header line from a stored response. The {@code sent} flag is false if the line must
     * be omitted.
     */
    private record Line(AsciiString name, AsciiString value, boolean sent) {}

    /** A response's status and header section, which identical responses may share. */
    public static final class Head {
        private final int status;
        private final Fields fields;
        private final byte[] block;
        private final AsciiString[] section;
        private byte @Nullable [] http3Frame;

        private Head(int status, Fields fields, byte[] block, AsciiString[] section) {
            this.status = status;
            this.fields = fields;
            this.block = block;
            this.section = section;
        }

        /** Returns the value of the {@code :status} pseudo-header. */
        public AsciiString status() {
            return status < STATUSES.length
                    ? STATUSES[status]
                    : new AsciiString(Integer.toString(status));
        }

        /** Returns the alternating names and values. The caller must not modify the array. */
        public AsciiString[] section() {
            return section;
        }

        /** Returns the encoded HEADERS frame, or null if none has been recorded. */
        public byte @Nullable [] http3Frame() {
            return http3Frame;
        }

        /**
         * Records a copy of the HEADERS frame that the HTTP/3 codec has encoded. The frame is valid
         * on any connection, because the server does not use QPACK's dynamic table.
         */
        public void recordHttp3Frame(ByteBuf frame) {
            if (isCacheable()) {
                http3Frame = ByteBufUtil.getBytes(frame);
            }
        }

        private boolean isCacheable() {
            return block.length > 0 && block.length + fields.sizeBytes() <= MAX_RECENT_HEAD_BYTES;
        }
    }

    public static FieldSectionEncoder ofThisLoop() {
        return OF_LOOP.get();
    }

    /**
     * Returns a response's status and {@linkplain #section header section}. Hits for the same
     * object usually get the same instance until their Age header changes.
     */
    public Head head(int status, Fields fields, ByteBuf block) {
        byte[] lines = ByteBufUtil.getBytes(block);
        // Include the number of headers, so that HTTP/2 responses, which have Alt-Svc, do not
        // displace HTTP/3 responses.
        int slot = Math.floorMod(Arrays.hashCode(lines) + fields.count(), RECENT_HEADS);
        Head recent = recentHeads[slot];
        if (recent != null
                && recent.status == status
                && Arrays.equals(recent.block, lines)
                && recent.fields.equals(fields)) {
            return recent;
        }
        var head = new Head(status, fields, lines, section(fields, block));
        if (head.isCacheable()) {
            recentHeads[slot] = head;
        }
        return head;
    }

    /**
     * Returns the headers from {@code fields} and {@code block} as an array of alternating names
     * and values.
     *
     * @param block stored header lines in HTTP/1.1 syntax. The caller keeps ownership of this
     *     buffer.
     */
    public AsciiString[] section(Fields fields, ByteBuf block) {
        for (int i = 0; i < fields.count(); i++) {
            Field line = fields.line(i);
            if (!line.is(FieldKind.CONNECTION)) {
                add(lowerCase(line.name()), new AsciiString(line.oneLineValue()));
            }
        }
        stored(block);
        AsciiString[] section = namesAndValues.toArray(new AsciiString[0]);
        namesAndValues.clear();
        return section;
    }

    private void stored(ByteBuf block) {
        ByteBuf lines =
                block.hasArray() ? block : Unpooled.wrappedBuffer(ByteBufUtil.getBytes(block));
        int to;
        for (int from = lines.readerIndex(); from < lines.writerIndex(); from = to + 1) {
            int lf = lines.indexOf(from, lines.writerIndex(), (byte) '\n');
            to = lf < 0 ? lines.writerIndex() : lf;
            line(lines.array(), lines.arrayOffset() + from, lines.arrayOffset() + to);
        }
    }

    private void line(byte[] bytes, int from, int to) {
        Line line = known.find(bytes, from, to);
        if (line == null) {
            line = read(bytes, from, to);
            known.add(bytes, from, to, line);
        }
        if (line.sent()) {
            add(line.name(), line.value());
        }
    }

    private static Line read(byte[] bytes, int from, int to) {
        String line = new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
        int colon = line.indexOf(':');
        if (colon <= 0) {
            return new Line(AsciiString.EMPTY_STRING, AsciiString.EMPTY_STRING, false);
        }
        String name = line.substring(0, colon);
        var value = new AsciiString(Tokens.oneLine(line.substring(colon + 1).trim()));
        return new Line(lowerCase(name), value, !FieldKind.CONNECTION.includes(name));
    }

    private static AsciiString lowerCase(String name) {
        return switch (name) {
            case "Age" -> AGE;
            case "alt-svc" -> ALT_SVC;
            case "Cache-Status" -> CACHE_STATUS;
            case "Content-Length" -> CONTENT_LENGTH;
            default -> new AsciiString(Tokens.lower(name));
        };
    }

    private void add(AsciiString name, AsciiString value) {
        namesAndValues.add(name);
        namesAndValues.add(value);
    }
}
