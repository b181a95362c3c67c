package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.Slice;

/**
 * Requests a slice from an origin as a range, and passes it on as an object of its own. Any other
 * response passes unchanged, and so lacks the {@linkplain Slice#isIn slice's tag}.
 *
 * <p>It sends no If-Range. Some origins ignore that, so the version has to be compared anyway, and
 * others then omit the fields that decide whether the response may be stored.
 */
public final class SliceTranslator implements OriginListener {
    private final Slice slice;
    private final OriginListener listener;
    private final RequestHead toOrigin;

    /** Where the response begins within the slice. */
    private final long offset;

    /**
     * Creates the listener for {@link #toOrigin}.
     *
     * @param request for the whole object; with a Range, for the rest of the slice
     */
    public SliceTranslator(Slice slice, RequestHead request, OriginListener listener) {
        this.slice = slice;
        this.listener = listener;
        String rest = request.fields().first("Range");
        this.offset =
                rest != null
                                && ByteRanges.parse(rest, slice.length())
                                        instanceof ByteRanges.Single part
                        ? part.first()
                        : 0;
        String range = "bytes=" + (slice.first() + offset) + '-' + slice.last();
        this.toOrigin = UpstreamRequestBuilder.withRange(request, Fields.of("Range", range));
    }

    public RequestHead toOrigin() {
        return toOrigin;
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        ServedRange served = ServedRange.of(toOrigin, head, bodyLength);
        if (served == null
                || served.from() != slice.first() + offset
                || served.end() != slice.last() + 1
                || !slice.hasVersionOf(head.fields(), served.length())) {
            listener.head(head, bodyLength);
            return;
        }
        // A digest is that of the whole object.
        Fields.Builder fields =
                head.fields().toBuilder()
                        .remove("Content-Range")
                        .remove(ReprDigest.NAME)
                        .remove("Trailer")
                        .set("ETag", slice.tag());
        ByteRanges.Single part = new ByteRanges.Single(offset, slice.length() - 1);
        if (offset > 0) {
            fields.add("Content-Range", ByteRanges.contentRange(part, slice.length()));
        }
        listener.head(new ResponseHead(offset > 0 ? 206 : 200, fields.build()), part.length());
    }

    @Override
    public void data(ByteBuf data) {
        listener.data(data);
    }

    @Override
    public void end(Fields trailers) {
        listener.end(Fields.EMPTY);
    }

    @Override
    public void failed(OriginFailure failure) {
        listener.failed(failure);
    }
}
