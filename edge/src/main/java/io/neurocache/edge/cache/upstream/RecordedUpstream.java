package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;

/**
 * An {@link Upstream} that replays a response that the origin has already sent. It serves a single
 * call, on that call's event loop.
 */
final class RecordedUpstream implements Upstream, OriginCall {
    private final UpstreamCall call;
    private final OriginGroup group;
    private final RecordedResponse response;
    private boolean isCanceled;

    RecordedUpstream(UpstreamCall call, OriginGroup group, RecordedResponse response) {
        this.call = call;
        this.group = group;
        this.response = response;
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {

        deliver(() -> listener.head(response.head(), response.length()));
        if (response.length() > 0) {
            deliver(() -> listener.data(response.body()));
        }
        deliver(() -> listener.end(Fields.EMPTY));
        return this;
    }

    private void deliver(Runnable event) {
        call.loop.execute(() -> {
            if (!isCanceled) {
                event.run();
            }
        });
    }

    @Override
    public String name() {
        return group.toString();
    }

    @Override
    public String upstream() {
        return name();
    }

    /** Does nothing, because the body is already in memory and is delivered in one piece. */
    @Override
    public void pause() {}

    @Override
    public void resume() {}

    @Override
    public void cancel() {
        isCanceled = true;
    }
}
