package io.neurocache.edge.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.http.RequestHead;

/** The origin of an object. */
final class OriginUpstream implements Upstream {
    private final UpstreamSelector upstreamSelector;
    private final EventLoop loop;
    private final OriginGroup group;
    private final RequestHead toOrigin;
    private final Caller caller;

    OriginUpstream(
            UpstreamSelector upstreamSelector,
            EventLoop loop,
            OriginGroup group,
            RequestHead toOrigin,
            Caller caller) {
        this.caller = caller;
        this.upstreamSelector = upstreamSelector;
        this.loop = loop;
        this.group = group;
        this.toOrigin = toOrigin;
    }

    @Override
    public String name() {
        return group.toString();
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {
        upstreamSelector.counters().originFetches.increment();
        return upstreamSelector
                .origins()
                .send(
                        loop,
                        group,
                        UpstreamRequestBuilder.withRange(toOrigin, request.fields()),
                        0,
                        caller,
                        listener);
    }
}
