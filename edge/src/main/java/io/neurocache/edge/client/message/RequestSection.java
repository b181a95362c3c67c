package io.neurocache.edge.client.message;

import io.netty.handler.codec.Headers;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import java.util.List;

/** Encodes field sections of HTTP/2 and HTTP/3 requests (RFC 9113 §8.3.1, RFC 9114 §4.3.1). */
public final class RequestSection {
    private static final AsciiString METHOD = AsciiString.cached(":method");
    private static final AsciiString SCHEME = AsciiString.cached(":scheme");
    private static final AsciiString AUTHORITY = AsciiString.cached(":authority");
    private static final AsciiString PATH = AsciiString.cached(":path");
    private static final AsciiString HTTP = AsciiString.cached("http");
    private static final AsciiString HTTPS = AsciiString.cached("https");
    private static final AsciiString CONTENT_LENGTH = AsciiString.cached("content-length");
    private static final AsciiString TE = AsciiString.cached("te");
    private static final AsciiString TRAILERS = AsciiString.cached("trailers");

    private RequestSection() {}

    /**
     * Adds a request that passed {@link RequestWriter#check} to an empty section.
     *
     * @param tls whether the connection is encrypted
     * @param bodyLength as in {@code OriginClient.send}
     */
    public static <H extends Headers<CharSequence, CharSequence, H>> H add(
            H section, RequestHead head, boolean tls, long bodyLength) {
        section.add(METHOD, new AsciiString(head.method()));
        section.add(SCHEME, tls ? HTTPS : HTTP);
        section.add(AUTHORITY, new AsciiString(head.authority()));
        section.add(PATH, new AsciiString(head.target()));
        addFields(section, head.fields(), List.of("host", "content-length"));
        if (HopByHop.acceptsTrailers(head.fields())) {
            section.add(TE, TRAILERS);
        }
        if (bodyLength > 0 || (bodyLength == 0 && RequestWriter.statesLength(head))) {
            section.add(CONTENT_LENGTH, new AsciiString(Long.toString(bodyLength)));
        }
        return section;
    }

    /** Adds trailers that passed {@link RequestWriter#checkFields} to an empty section. */
    static <H extends Headers<CharSequence, CharSequence, H>> H addTrailers(
            H section, Fields trailers) {
        addFields(section, trailers, RequestWriter.NOT_IN_TRAILERS);
        return section;
    }

    private static void addFields(
            Headers<CharSequence, CharSequence, ?> section, Fields fields, List<String> skipped) {
        HopByHop.endToEnd(fields)
                .forEach((name, value) -> {
                    if (!Tokens.isAmong(name, skipped)) {
                        section.add(
                                new AsciiString(Tokens.lower(name)),
                                new AsciiString(Tokens.trim(value)));
                    }
                });
    }
}
