package io.neurocache.edge.client.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/**
 * Encodes requests in HTTP/1.1 syntax (RFC 9112 §3).
 *
 * <p>Everything that could split a line or the request line is rejected here, whatever was checked
 * before: fields of HTTP/2 and HTTP/3 are not lines, and a CR LF in one would start a second
 * request at the origin. Chars above U+00FF are rejected, too, because truncating them to a byte
 * can produce CR LF (U+010D, U+010A).
 */
public final class RequestWriter {
    /** Fields that control framing or the connection; only this class writes them. */
    private static final Set<String> OURS =
            Set.of(
                    "host",
                    "content-length",
                    "transfer-encoding",
                    "connection",
                    "keep-alive",
                    "proxy-connection",
                    "te",
                    "upgrade");

    /** Fields that could change the meaning of the message and are not allowed in trailers. */
    static final Set<String> NOT_IN_TRAILERS =
            Set.of("host", "content-length", "transfer-encoding", "connection", "trailer");

    /** The size of a chunk in hexadecimal digits, and CR LF. */
    private static final int CHUNK_LINE_BYTES = 10;

    private static final byte[] HTTP_1_1 = ascii(" HTTP/1.1\r\nHost: ");
    private static final byte[] CRLF = ascii("\r\n");
    private static final byte[] SEPARATOR = ascii(": ");
    private static final byte[] CHUNKED = ascii("Transfer-Encoding: chunked\r\n");
    private static final byte[] LENGTH = ascii("Content-Length: ");
    private static final byte[] CLOSE = ascii("Connection: close\r\n");
    private static final byte[] WEB_SOCKET = ascii("Connection: Upgrade\r\nUpgrade: websocket\r\n");
    private static final byte[] LAST_CHUNK = ascii("0\r\n");

    private RequestWriter() {}

    /** Returns whether a request is for a WebSocket. Its fields then contain {@code Upgrade}. */
    public static boolean isWebSocket(RequestHead head) {
        return "websocket".equals(head.fields().first("Upgrade"));
    }

    /** Throws {@link IllegalArgumentException} if the request cannot be encoded safely. */
    public static void check(RequestHead head, long bodyLength) {
        Check.argument(Tokens.isToken(head.method()), "the method is not a token");
        Check.argument(!head.method().equals("CONNECT"), "CONNECT is not supported");
        Check.argument(Tokens.isTarget(head.target()), "the target has bytes outside 0x21..0xff");
        Check.argument(
                head.authority().isEmpty() || Tokens.isTarget(head.authority()),
                "the authority has bytes outside 0x21..0xff");
        Check.argument(bodyLength >= -1, "the body length must be at least -1");
        checkFields(head.fields());
    }

    /** Throws {@link IllegalArgumentException} if a field could be read as more than one line. */
    public static void checkFields(Fields fields) {
        for (int i = 0; i < fields.count(); i++) {
            Check.argument(Tokens.isToken(fields.name(i)), "a field name is not a token");
            Check.argument(
                    Tokens.isFieldValue(fields.value(i)),
                    "a field value contains control characters");
        }
    }

    /**
     * Encodes a head that passed {@link #check}.
     *
     * @param bodyLength length of the body in bytes; -1 for a chunked one
     * @param keepAlive whether the connection may be reused
     */
    public static ByteBuf head(
            ByteBufAllocator allocator, RequestHead head, long bodyLength, boolean keepAlive) {
        ByteBuf out = allocator.ioBuffer(sizeBytes(head));
        latin1(out, head.method());
        out.writeByte(' ');
        latin1(out, head.target());
        out.writeBytes(HTTP_1_1);
        latin1(out, head.authority());
        out.writeBytes(CRLF);
        fields(out, head.fields(), OURS);
        if (bodyLength < 0) {
            out.writeBytes(CHUNKED);
        } else if (bodyLength > 0 || expectsBody(head.method())) {
            out.writeBytes(LENGTH);
            latin1(out, Long.toString(bodyLength));
            out.writeBytes(CRLF);
        }
        if (isWebSocket(head)) {
            out.writeBytes(WEB_SOCKET);
        } else if (!keepAlive) {
            out.writeBytes(CLOSE);
        }
        return out.writeBytes(CRLF);
    }

    /** Encodes the size line of a chunk, which must not be empty. */
    static ByteBuf chunkLine(ByteBufAllocator allocator, int sizeBytes) {
        Check.argument(sizeBytes > 0, "an empty chunk would end the body");
        ByteBuf out = allocator.ioBuffer(CHUNK_LINE_BYTES);
        latin1(out, Integer.toHexString(sizeBytes));
        return out.writeBytes(CRLF);
    }

    /** Encodes the line end after a chunk. */
    static ByteBuf chunkEnd(ByteBufAllocator allocator) {
        return allocator.ioBuffer(CRLF.length).writeBytes(CRLF);
    }

    /** Encodes the last chunk with trailers that passed {@link #checkFields}. */
    static ByteBuf lastChunk(ByteBufAllocator allocator, Fields trailers) {
        ByteBuf out = allocator.ioBuffer(64);
        out.writeBytes(LAST_CHUNK);
        fields(out, trailers, NOT_IN_TRAILERS);
        return out.writeBytes(CRLF);
    }

    private static void fields(ByteBuf out, Fields fields, Set<String> skipped) {
        for (int i = 0; i < fields.count(); i++) {
            if (!skipped.contains(fields.name(i).toLowerCase(Locale.ROOT))) {
                latin1(out, fields.name(i));
                out.writeBytes(SEPARATOR);
                latin1(out, fields.value(i));
                out.writeBytes(CRLF);
            }
        }
    }

    /**
     * Returns whether the method defines a meaning for a body, so that an absent one must be stated
     * (RFC 9110 §8.6).
     */
    static boolean expectsBody(String method) {
        return switch (method) {
            case "GET", "HEAD", "DELETE", "OPTIONS", "TRACE" -> false;
            default -> true;
        };
    }

    private static int sizeBytes(RequestHead head) {
        long fields = head.fields().sizeBytes();
        long size = fields + head.target().length() + head.authority().length() + 128;
        return (int) Math.min(size, Integer.MAX_VALUE);
    }

    private static void latin1(ByteBuf out, String text) {
        out.writeCharSequence(text, StandardCharsets.ISO_8859_1);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
