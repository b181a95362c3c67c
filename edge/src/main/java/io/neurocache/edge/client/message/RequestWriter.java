package io.neurocache.edge.client.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.base.Check;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.exchange.HeadBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * Validates outgoing requests and encodes them in HTTP/1.1 syntax (RFC 9112 §3).
 *
 * <p>This class rejects any character that could split a header line or the request line,
 * regardless of earlier validation. HTTP/2 and HTTP/3 headers are not line-based, so a value could
 * contain CRLF, which would start a second request at the origin. Characters above U+00FF are also
 * rejected, because truncating them to a byte can produce CR or LF (U+010D and U+010A, for
 * example).
 */
public final class RequestWriter {

    /**
     * The headers that are not allowed in trailers, because they could change the meaning of the
     * message.
     */
    private static final List<String> NOT_IN_TRAILERS =
            List.of("host", "content-length", "transfer-encoding", "connection", "trailer");

    private RequestWriter() {}

    /** Returns whether a request asks to switch to another protocol. */
    public static boolean isUpgrade(RequestHead head) {
        return head.fields().contains("Upgrade");
    }

    /**
     * Checks that a request can be encoded safely.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     * @throws IllegalArgumentException if the method is CONNECT, or if the method, target,
     *     authority, body length or any header is invalid
     */
    public static void check(RequestHead head, long bodyLength) {
        Check.argument(
                Tokens.isToken(head.method()), "the request method is not a valid HTTP token");
        Check.argument(!head.method().equals("CONNECT"), "CONNECT is not supported");
        Check.argument(
                Tokens.isTarget(head.target()),
                "the request target contains characters outside the range 0x21 to 0xff");
        Check.argument(
                head.authority().isEmpty() || Tokens.isTarget(head.authority()),
                "the request authority contains characters outside the range 0x21 to 0xff");
        Check.argument(bodyLength >= -1, "the body length must be at least -1");
        checkFields(head.fields());
    }

    /**
     * Checks that no header could be parsed as more than one line.
     *
     * @throws IllegalArgumentException if a name is not a token or a value contains control
     *     characters
     */
    public static void checkFields(Fields fields) {
        for (int i = 0; i < fields.count(); i++) {
            Check.argument(
                    fields.line(i).is(FieldKind.TOKEN), "a header name is not a valid HTTP token");
            Check.argument(
                    fields.line(i).hasValidValue(), "a header value contains control characters");
        }
    }

    /**
     * Encodes the request line and headers into a new buffer, which the caller owns. The request
     * must have passed {@link #check}.
     *
     * @param bodyLength the length of the body in bytes, or -1 for a chunked body
     * @param keepAlive whether the connection may be reused
     */
    public static ByteBuf head(
            ByteBufAllocator allocator, RequestHead head, long bodyLength, boolean keepAlive) {
        HeadBuffer out = HeadBuffer.start().text(head.method()).text(" ");
        out.text(Tokens.oneLine(head.target())).text(" HTTP/1.1").crlf();
        out.add("Host", Tokens.oneLine(head.authority()));
        addLines(
                out,
                head.fields(),
                line -> line.is(FieldKind.CONNECTION) || line.is(FieldKind.FRAMING));
        if (bodyLength < 0) {
            out.add("Transfer-Encoding", "chunked");
        } else if (bodyLength > 0 || statesLength(head)) {
            out.add("Content-Length", Long.toString(bodyLength));
        }
        if (isUpgrade(head)) {
            out.add("Connection", "Upgrade")
                    .add("Upgrade", String.join(", ", head.fields().all("Upgrade")));
        } else if (!keepAlive) {
            out.add("Connection", "close");
        }
        return out.crlf().toBuffer(allocator);
    }

    /**
     * Encodes a chunk's size line into a new buffer, which the caller owns.
     *
     * @throws IllegalArgumentException if {@code sizeBytes} is not positive
     */
    public static ByteBuf chunkLine(ByteBufAllocator allocator, int sizeBytes) {
        Check.argument(sizeBytes > 0, "the chunk size must be positive");
        return HeadBuffer.start().text(Integer.toHexString(sizeBytes)).crlf().toBuffer(allocator);
    }

    /** Encodes the CRLF that follows a chunk into a new buffer, which the caller owns. */
    public static ByteBuf chunkEnd(ByteBufAllocator allocator) {
        return HeadBuffer.start().crlf().toBuffer(allocator);
    }

    /**
     * Encodes the last chunk and the trailers into a new buffer, which the caller owns. The
     * trailers must have passed {@link #checkFields}.
     */
    public static ByteBuf lastChunk(ByteBufAllocator allocator, Fields trailers) {
        HeadBuffer out = HeadBuffer.start().text("0").crlf();
        addLines(out, trailers, line -> Tokens.isAmong(line.name(), NOT_IN_TRAILERS));
        return out.crlf().toBuffer(allocator);
    }

    private static void addLines(HeadBuffer out, Fields fields, Predicate<Field> isSkipped) {
        for (int i = 0; i < fields.count(); i++) {
            if (!isSkipped.test(fields.line(i))) {
                out.add(fields.name(i), fields.line(i).oneLineValue());
            }
        }
    }

    /**
     * Returns whether a request with an empty body should include {@code Content-Length: 0}. The
     * header is sent if the method defines a meaning for a body (RFC 9110 §8.6). It is also kept if
     * the client sent it, because it may be covered by a signature.
     */
    static boolean statesLength(RequestHead head) {
        return switch (head.method()) {
            case "GET", "HEAD", "DELETE", "OPTIONS", "TRACE" ->
                    "0".equals(head.fields().first("Content-Length"));
            default -> true;
        };
    }
}
