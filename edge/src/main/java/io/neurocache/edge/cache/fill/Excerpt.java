package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.Conditional;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a range or conditional request, cut from a whole response while that is relayed.
 *
 * <p>A fill requests the whole object. If the response then turns out to be for one member, sending
 * the member's request again would cost a second request, and would fail for a link that works only
 * once.
 *
 * <p>Confined to the fill's event loop.
 */
final class Excerpt {
    /** For a range that begins later, a second request is cheaper than the bytes before it. */
    private static final long MAX_SKIPPED_BYTES = 1 << 20;

    private final ResponseHead head;
    private final long length;
    private long bytesToSkip;
    private long bytesLeft;

    private Excerpt(ResponseHead head, long first, long length) {
        this.head = head;
        this.length = length;
        this.bytesToSkip = first;
        this.bytesLeft = length < 0 ? Long.MAX_VALUE : length;
    }

    /**
     * Evaluates the preconditions and the range of a request against a response with status 200.
     * Several ranges of a small body, or a range of a body of unknown length, get the whole
     * response, which RFC 9110 §14.2 allows.
     *
     * @param bodyLength the length of the whole body in bytes, or -1 if it is unknown
     * @return null if the origin has to evaluate the request itself
     */
    static @Nullable Excerpt of(
            RequestHead request, ResponseHead whole, long bodyLength, long nowMillis) {
        return switch (Conditional.evaluate(request, whole, Conditional.Role.ORIGIN, nowMillis)) {
            case PRECONDITION_FAILED -> null;
            case NOT_MODIFIED ->
                    new Excerpt(
                            new ResponseHead(304, Conditional.notModifiedFields(whole.fields())),
                            0,
                            0);
            case PROCEED -> ofRange(request, whole, bodyLength, nowMillis);
        };
    }

    private static @Nullable Excerpt ofRange(
            RequestHead request, ResponseHead whole, long bodyLength, long nowMillis) {
        if (bodyLength <= 0) {
            return new Excerpt(whole, 0, bodyLength);
        }
        return switch (ByteRanges.select(request, whole, bodyLength, nowMillis)) {
            case ByteRanges.Whole _, ByteRanges.Multi _ ->
                    bodyLength > MAX_SKIPPED_BYTES && request.fields().contains("Range")
                            ? null
                            : new Excerpt(whole, 0, bodyLength);
            case ByteRanges.Single part when part.first() <= MAX_SKIPPED_BYTES -> {
                Fields fields =
                        whole.fields().toBuilder()
                                .set("Content-Range", ByteRanges.contentRange(part, bodyLength))
                                .set("Content-Length", Long.toString(part.length()))
                                .build();
                yield new Excerpt(new ResponseHead(206, fields), part.first(), part.length());
            }
            case ByteRanges.Single _, ByteRanges.Unsatisfiable _ -> null;
        };
    }

    /** Returns the head for the client. */
    ResponseHead head() {
        return head;
    }

    /** Returns the length of the client's body in bytes, or -1 if it is unknown. */
    long length() {
        return length;
    }

    /** Narrows the next bytes of the whole body to those that the client gets, possibly none. */
    void trim(ByteBuf data) {
        int skipped = (int) Math.min(bytesToSkip, data.readableBytes());
        bytesToSkip -= skipped;
        data.skipBytes(skipped);
        int kept = (int) Math.min(bytesLeft, data.readableBytes());
        bytesLeft -= kept;
        data.writerIndex(data.readerIndex() + kept);
    }

    /** Returns whether the client has all its bytes although the origin may send more. */
    boolean isCutOff() {
        return bytesLeft == 0 && head.status() != 200;
    }
}
