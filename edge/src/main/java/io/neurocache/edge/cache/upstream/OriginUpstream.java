package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.config.OriginGroup;

/** An {@link Upstream} that fetches an object, or a slice of it, from the origin servers. */
record OriginUpstream(UpstreamCall call, OriginGroup group) implements Upstream {
    @Override
    public String name() {
        return group.toString();
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {
        call.request.path().asking(FetchPath.Hop.ORIGIN);
        call.selector.counters.originFetches.increment();
        // A response that a peer has begun cannot be continued with the range of a probe.
        RequestHead toOrigin =
                call.peerInfo() == null
                        ? call.request.toOrigin()
                        : call.request.toOrigin().without("Range");
        RequestHead part = UpstreamRequestBuilder.withRange(toOrigin, request.fields());
        Slice slice = Slice.ofKey(call.request.key());
        if (slice == null) {
            return send(part, listener);
        }
        SliceTranslator translator = new SliceTranslator(slice, part, listener);
        return send(translator.toOrigin(), translator);
    }

    @Override
    public boolean isSkipped() {
        return !call.mayResume;
    }

    private OriginCall send(RequestHead request, OriginListener listener) {
        return call.selector.askOrigin(
                call.loop, group, request, 0, call.request.caller(), listener);
    }
}
