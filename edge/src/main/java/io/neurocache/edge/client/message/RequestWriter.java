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
 * Encodes requests in HTTP/1.1 syntax (RFC 9112 §3).
 *
 * <p>Everything that could split a line or the request line is rejected here, whatever was checked
 * before: fields of HTTP/2 and HTTP/3 are not lines, and a CR LF in one would start a second
 * request at the origin. Chars above U+00FF are rejected, too, because truncating them to a byte
 * can produce CR LF (U+010D, U+010A).
 */
public final class RequestWriter {

    /** Fields that could change the meaning of the message and are not allowed in trailers. */
    static final List<String> NOT_IN_TRAILERS =
            List.of("host", "content-length", "transfer-encoding", "connection", "trailer");

    private RequestWriter() {}

    /** Returns whether a request asks to switch to another protocol. */
    public static boolean isUpgrade(RequestHead head) {
        return head.fields().contains("Upgrade");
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
            Check.argument(fields.line(i).is(FieldKind.TOKEN), "a field name is not a token");
            Check.argument(
                    fields.line(i).hasValidValue(), "a field value contains control characters");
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

    /** Encodes the size line of a chunk, which must not be empty. */
    public static ByteBuf chunkLine(ByteBufAllocator allocator, int sizeBytes) {
        Check.argument(sizeBytes > 0, "an empty chunk would end the body");
        return HeadBuffer.start().text(Integer.toHexString(sizeBytes)).crlf().toBuffer(allocator);
    }

    /** Encodes the line end after a chunk. */
    public static ByteBuf chunkEnd(ByteBufAllocator allocator) {
        return HeadBuffer.start().crlf().toBuffer(allocator);
    }

    /** Encodes the last chunk with trailers that passed {@link #checkFields}. */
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
     * Returns whether a request states that its body is empty: if the method defines a meaning for
     * one (RFC 9110 §8.6), or if the client did, which may have signed the field.
     */
    static boolean statesLength(RequestHead head) {
        return switch (head.method()) {
            case "GET", "HEAD", "DELETE", "OPTIONS", "TRACE" ->
                    "0".equals(head.fields().first("Content-Length"));
            default -> true;
        };
    }
}
