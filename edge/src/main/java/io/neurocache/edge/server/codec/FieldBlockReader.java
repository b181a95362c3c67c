package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads a block of stored field lines, {@code Name: value CRLF} each. */
public final class FieldBlockReader {
    private static final AsciiString CONTENT_LENGTH = AsciiString.cached("content-length:");

    private FieldBlockReader() {}

    /** Returns the Content-Length in the block: -1 if it is absent, -2 if it is not a number. */
    public static long contentLength(ByteBuf block) {
        int end = block.writerIndex();
        int line = block.readerIndex();
        while (line < end) {
            int lf = block.indexOf(line, end, (byte) '\n');
            int stop = lf < 0 ? end : lf;
            if (startsWithContentLength(block, line, stop)) {
                int from = line + CONTENT_LENGTH.length();
                return parseLength(
                        block.toString(from, stop - from, StandardCharsets.ISO_8859_1).trim());
            }
            line = stop + 1;
        }
        return -1;
    }

    /** Parses a Content-Length; -2 if it is not valid. */
    public static long parseLength(String value) {
        long length = Tokens.length(value);
        return length < 0 ? -2 : length;
    }

    /** Replaces CR, LF and NUL with spaces (RFC 9110 §5.5), because they would split a response. */
    static String oneLine(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\r' || c == '\n' || c == 0) {
                return value.replace('\r', ' ').replace('\n', ' ').replace('\0', ' ');
            }
        }
        return value;
    }

    /**
     * Returns the lines whose names are not listed. Takes ownership of the block, and returns it
     * unless a line is left out.
     */
    public static ByteBuf without(ByteBuf block, List<String> names) {
        // Searching a string is several times as fast as reading single bytes of mapped memory.
        String lines = block.toString(StandardCharsets.ISO_8859_1);
        int start = block.readerIndex();
        ByteBuf kept = null;
        int copied = 0;
        int next;
        for (int line = 0; line < lines.length(); line = next) {
            int lf = lines.indexOf('\n', line);
            next = lf < 0 ? lines.length() : lf + 1;
            if (isNamed(lines, line, names)) {
                kept = kept == null ? block.alloc().buffer(lines.length()) : kept;
                kept.writeBytes(block, start + copied, line - copied);
                copied = next;
            }
        }
        if (kept == null) {
            return block;
        }
        kept.writeBytes(block, start + copied, lines.length() - copied);
        block.release();
        return kept;
    }

    private static boolean isNamed(String lines, int line, List<String> names) {
        for (int index = 0; index < names.size(); index++) {
            String name = names.get(index);
            int colon = line + name.length();
            if (colon < lines.length()
                    && lines.charAt(colon) == ':'
                    && lines.regionMatches(true, line, name, 0, name.length())) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsWithContentLength(ByteBuf block, int line, int stop) {
        int at = 0;
        while (at < CONTENT_LENGTH.length()
                && line + at < stop
                && AsciiString.toLowerCase((char) block.getByte(line + at))
                        == CONTENT_LENGTH.charAt(at)) {
            at++;
        }
        return at == CONTENT_LENGTH.length();
    }
}
