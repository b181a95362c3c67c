package io.neurocache.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An extra origin request for a check. Its response is recorded, but is neither stored nor sent to
 * a client. An instance is confined to its event loop.
 */
final class CheckRequest implements OriginListener {
    private static final int TIMEOUT_SECONDS = 15;

    private final ObjLongConsumer<Optional<RecordedResponse>> callback;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable ResponseHead head;
    private @Nullable OriginCall call;
    private @Nullable Future<?> timeout;

    /**
     * Creates a request whose callback receives the response, if it is complete and small enough,
     * and the number of body bytes that arrived.
     */
    CheckRequest(ObjLongConsumer<Optional<RecordedResponse>> callback) {
        this.callback = callback;
    }

    void send(
            UpstreamSelector upstreams,
            EventLoop loop,
            CacheRequest request,
            RequestHead toOrigin) {

        Caller caller =
                Caller.of(Caller.EDGE, null, Purpose.CHECK, request.urls(), request.route());
        timeout = loop.schedule(this::giveUp, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        call = upstreams.askOrigin(loop, request.group(), toOrigin, 0, caller, this);
    }

    @Override
    public void head(ResponseHead received, long bodyLength) {
        head = received;
        if (bodyLength > RecordedResponse.MAX_BYTES) {
            giveUp();
        }
    }

    @Override
    public void data(ByteBuf data) {
        body.writeBytes(ByteBufUtil.getBytes(data));
        data.release();
        if (body.size() > RecordedResponse.MAX_BYTES) {
            giveUp();
        }
    }

    @Override
    public void end(Fields trailers) {
        complete(
                Optional.of(
                        new RecordedResponse(Objects.requireNonNull(head), body.toByteArray())));
    }

    @Override
    public void failed(OriginFailure failure) {
        complete(Optional.empty());
    }

    private void giveUp() {
        if (call != null) {
            call.cancel();
        }
        complete(Optional.empty());
    }

    private void complete(Optional<RecordedResponse> response) {
        if (timeout != null) {
            timeout.cancel(false);
            timeout = null;
            callback.accept(response, body.size());
        }
    }
}
