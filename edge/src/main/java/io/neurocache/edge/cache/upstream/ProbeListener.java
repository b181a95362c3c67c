package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;

/**
 * Presents the response to a {@link RangeProbe} as a response for the whole object, and records in
 * the call which bytes its body really contains.
 */
record ProbeListener(UpstreamCall call, OriginListener next) implements OriginListener {
    @Override
    public void head(ResponseHead head, long bodyLength) {
        RangeProbe.Part part = RangeProbe.partIn(head, bodyLength);
        if (part == null) {
            boolean isUsable = call.peerInfo() != null || !RangeProbe.hasShaped(head);
            call.setCoverage(new Coverage(/* isRangeRequested= */ true, null, isUsable));
            next.head(head, bodyLength);
        } else {
            call.setCoverage(
                    new Coverage(
                            /* isRangeRequested= */ true,
                            part.isComplete() ? null : part.range(),
                            /* isUsable= */ true));
            next.head(part.whole(), part.wholeBytes());
        }
    }

    @Override
    public void interim(ResponseHead head) {
        next.interim(head);
    }

    @Override
    public void data(ByteBuf data) {
        next.data(data);
    }

    @Override
    public void end(Fields trailers) {
        next.end(trailers);
    }

    @Override
    public void failed(OriginFailure failure) {
        next.failed(failure);
    }
}
