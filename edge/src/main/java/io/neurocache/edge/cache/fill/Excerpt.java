package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.Conditional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers a range or conditional request by extracting the relevant part of a full response while
 * that response is passed through.
 *
 * <p>A {@link Fill} requests the whole object or one range, without the client's preconditions. If
 * the response cannot be stored, resending the client's original request would cost another round
 * trip and would fail for single-use links, so the requested part is extracted instead.
 *
 * <p>Instances are confined to the fill's event loop.
 */
public final class Excerpt {
    /**
     * The maximum number of bytes to discard before the range begins. Beyond this offset, a second
     * request is cheaper.
     */
    private static final long MAX_SKIPPED_BYTES = 1 << 20;

    /** Matches a single range that begins within the first million bytes. */
    private static final Pattern NEAR_START = Pattern.compile("bytes=\\d{1,6}-\\d*");

    private final ResponseHead head;
    private final long length;
    private long bytesToSkip;
    private long bytesLeft;

    Excerpt(ResponseHead head, long first, long length) {
        this.head = head;
        this.length = length;
        this.bytesToSkip = first;
        this.bytesLeft = length < 0 ? Long.MAX_VALUE : length;
    }

    /**
     * Evaluates a request's preconditions and range against a 200 response. The full response is
     * used if the request specifies several ranges of a small body, or if the body's length is
     * unknown, as RFC 9110 §14.2 permits.
     *
     * @param bodyLength the length of the whole body in bytes, or -1 if it is unknown
     * @param received the bytes that the upstream is sending, or null if it is sending all of them
     * @return the excerpt, or null if the request must be forwarded for the origin to evaluate
     */
    static @Nullable Excerpt of(
            RequestHead request,
            ResponseHead whole,
            long bodyLength,
            ByteRanges.@Nullable Single received,
            long nowMillis) {
        return switch (Conditional.evaluate(request, whole, Conditional.Role.ORIGIN, nowMillis)) {
            case PRECONDITION_FAILED -> error(412, Conditional.corsFields(whole.fields()));
            case NOT_MODIFIED ->
                    new Excerpt(
                            new ResponseHead(304, Conditional.notModifiedFields(whole.fields())),
                            0,
                            0);
            case PROCEED -> ofRange(request, whole, bodyLength, received, nowMillis);
        };
    }

    private static @Nullable Excerpt ofRange(
            RequestHead request,
            ResponseHead whole,
            long bodyLength,
            ByteRanges.@Nullable Single received,
            long nowMillis) {
        if (bodyLength <= 0) {
            return new Excerpt(whole, 0, bodyLength);
        }
        ByteRanges.Single sent =
                received == null ? new ByteRanges.Single(0, bodyLength - 1) : received;
        return switch (ByteRanges.select(request, whole, bodyLength, nowMillis)) {
            case ByteRanges.Whole _, ByteRanges.Multi _ ->
                    received != null
                                    || (bodyLength > MAX_SKIPPED_BYTES
                                            && !isAlwaysPossible(request.fields()))
                            ? null
                            : new Excerpt(whole, 0, bodyLength);
            case ByteRanges.Single part ->
                    isWithinReach(part, sent)
                            ? ofPart(whole, bodyLength, part, sent.first())
                            : null;
            case ByteRanges.Unsatisfiable _ ->
                    error(
                            416,
                            Conditional.corsFields(whole.fields()).toBuilder()
                                    .add(
                                            "Content-Range",
                                            ByteRanges.unsatisfiedContentRange(bodyLength))
                                    .build());
        };
    }

    private static boolean isWithinReach(ByteRanges.Single part, ByteRanges.Single sent) {
        long skipped = part.first() - sent.first();
        return skipped >= 0 && skipped <= MAX_SKIPPED_BYTES && part.last() <= sent.last();
    }

    /** Returns one range of a body that the upstream is sending from the given offset. */
    static Excerpt ofPart(
            ResponseHead whole, long bodyLength, ByteRanges.Single part, long offset) {
        Fields fields =
                whole.fields().toBuilder()
                        .set("Content-Range", ByteRanges.contentRange(part, bodyLength))
                        .set("Content-Length", Long.toString(part.length()))
                        .build();
        return new Excerpt(new ResponseHead(206, fields), part.first() - offset, part.length());
    }

    private static Excerpt error(int status, Fields fields) {
        return new Excerpt(
                new ResponseHead(status, fields.toBuilder().add("Content-Length", "0").build()),
                0,
                0);
    }

    /** Returns whether a request can be answered from a full response of any length. */
    public static boolean isAlwaysPossible(Fields request) {
        String range = request.combined("Range");
        return range == null || NEAR_START.matcher(range).matches();
    }

    /** Returns the status and headers to send to the client. */
    ResponseHead head() {
        return head;
    }

    /** Returns the length of the excerpt's body in bytes, or -1 if it is unknown. */
    long length() {
        return length;
    }

    /**
     * Trims the next chunk of the body to the bytes within the excerpt, which may leave the buffer
     * empty.
     */
    void trim(ByteBuf data) {
        int skipped = (int) Math.min(bytesToSkip, data.readableBytes());
        bytesToSkip -= skipped;
        data.skipBytes(skipped);
        int kept = (int) Math.min(bytesLeft, data.readableBytes());
        bytesLeft -= kept;
        data.writerIndex(data.readerIndex() + kept);
    }

    /** Returns whether the excerpt is complete, even though the origin may have more to send. */
    boolean isCutOff() {
        return bytesLeft == 0 && head.status() != 200;
    }
}
