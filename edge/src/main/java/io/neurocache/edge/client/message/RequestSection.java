package io.neurocache.edge.client.message;

import io.netty.handler.codec.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http2.Http2Headers.PseudoHeaderName;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Builds the header sections of outgoing HTTP/2 and HTTP/3 requests (RFC 9113 §8.3.1, RFC 9114
 * §4.3.1).
 */
public final class RequestSection {
    /** The number of bytes that each header adds to the size of a section (RFC 9114 §4.2.2). */
    private static final int LINE_OVERHEAD_BYTES = 32;

    /** The size of the four pseudo-headers, without the values that depend on the request. */
    private static final int PSEUDO_HEADER_BYTES =
            4 * LINE_OVERHEAD_BYTES + ":method:scheme:authority:path".length() + "https".length();

    /**
     * The symbols whose Huffman codes fit into one byte, as those of letters and digits do (RFC
     * 7541 Appendix B).
     */
    private static final String SHORT_SYMBOLS = " %&*,-./:;=_";

    private static final int LONGEST_CODE_BYTES = 4;

    /** The headers that the section expresses in another way. */
    private static final List<String> REPLACED = List.of("host", "content-length");

    private RequestSection() {}

    /**
     * Adds a request's pseudo-headers and headers to an empty section, and returns that section.
     * The request must have passed {@link RequestWriter#check}.
     *
     * @param tls whether the connection is encrypted, which determines {@code :scheme}
     * @param bodyLength the length of the body in bytes, 0 if there is no body, or -1 if the length
     *     is unknown
     */
    public static <H extends Headers<CharSequence, CharSequence, H>> H add(
            H section, RequestHead head, boolean tls, long bodyLength) {
        section.add(PseudoHeaderName.METHOD.value(), new AsciiString(head.method()));
        section.add(
                PseudoHeaderName.SCHEME.value(), (tls ? HttpScheme.HTTPS : HttpScheme.HTTP).name());
        section.add(PseudoHeaderName.AUTHORITY.value(), new AsciiString(head.authority()));
        section.add(PseudoHeaderName.PATH.value(), new AsciiString(head.target()));
        addFields(section, head.fields());
        if (HopByHop.acceptsTrailers(head.fields())) {
            section.add(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS);
        }
        if (bodyLength > 0 || (bodyLength == 0 && RequestWriter.statesLength(head))) {
            section.add(HttpHeaderNames.CONTENT_LENGTH, new AsciiString(Long.toString(bodyLength)));
        }
        return section;
    }

    /** Returns the approximate size of a request's header section before compression. */
    public static long sizeBytes(RequestHead head) {
        return sizeBytes(head, String::length);
    }

    private static long sizeBytes(RequestHead head, ToLongFunction<String> sizeOf) {
        long bytes =
                PSEUDO_HEADER_BYTES
                        + sizeOf.applyAsLong(head.method())
                        + sizeOf.applyAsLong(head.authority())
                        + sizeOf.applyAsLong(head.target());
        Fields fields = head.fields();
        for (int i = 0; i < fields.count(); i++) {
            bytes +=
                    LINE_OVERHEAD_BYTES
                            + sizeOf.applyAsLong(fields.name(i))
                            + sizeOf.applyAsLong(fields.line(i).value());
        }
        return bytes;
    }

    /**
     * Returns an upper bound for the size of a bodyless request's HTTP/3 header section, both
     * before and after compression. Netty always applies Huffman coding, which makes uncommon
     * characters longer.
     */
    public static long maxHttp3Bytes(RequestHead head) {
        return sizeBytes(head, RequestSection::maxBytes);
    }

    private static long maxBytes(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean isShort =
                    (next <= 'z' && Character.isLetterOrDigit(next))
                            || SHORT_SYMBOLS.indexOf(next) >= 0;
            bytes += isShort ? 1 : LONGEST_CODE_BYTES;
        }
        return bytes;
    }

    private static void addFields(Headers<CharSequence, CharSequence, ?> section, Fields fields) {
        HopByHop.endToEnd(fields)
                .forEach((name, value) -> {
                    if (!Tokens.isAmong(name, REPLACED)) {
                        section.add(
                                new AsciiString(Tokens.lower(name)),
                                new AsciiString(Tokens.trim(value)));
                    }
                });
    }
}
