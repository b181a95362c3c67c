package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.ResponseHead;

/**
 * Presents the response to a {@link RangeProbe} as a response for the whole object, and records in
 * the call which bytes its body really contains.
 */
record ProbeListener(UpstreamCall call, OriginListener next) implements ForwardingListener {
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
}
