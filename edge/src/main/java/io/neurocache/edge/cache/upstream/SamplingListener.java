package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.insight.OriginSample;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes an origin's response to another listener, and copies the start of its body if the response
 * is selected as an {@link OriginSample}. An instance is confined to the call's event loop.
 */
public final class SamplingListener implements OriginListener {
    private final OriginGroup origins;
    private final OriginSample.Selector selector;
    private final OriginListener next;
    private final int maxBytes;
    private @Nullable Partial partial;

    /** A sample whose body is still arriving. */
    private record Partial(
            ResponseHead head, StringBuilder body, Consumer<OriginSample> consumer) {}

    SamplingListener(OriginGroup origins, OriginSample.Selector selector, OriginListener next) {
        this(origins, selector, next, OriginSample.MAX_BODY_BYTES);
    }

    /** Creates a listener whose sample contains at most {@code maxBytes} bytes of the body. */
    public SamplingListener(
            OriginGroup origins,
            OriginSample.Selector selector,
            OriginListener next,
            int maxBytes) {
        this.maxBytes = maxBytes;
        this.origins = origins;
        this.selector = selector;
        this.next = next;
    }

    @Override
    public void interim(ResponseHead head) {
        next.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        Consumer<OriginSample> consumer = selector.select(origins, head);
        partial = consumer == null ? null : new Partial(head, new StringBuilder(), consumer);
        next.head(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        if (partial != null) {
            int room = maxBytes - partial.body.length();
            int length = Math.min(room, data.readableBytes());
            partial.body.append(
                    data.toString(data.readerIndex(), length, StandardCharsets.ISO_8859_1));
            if (length == room) {
                deliver();
            }
        }
        next.data(data);
    }

    @Override
    public void end(Fields trailers) {
        deliver();
        next.end(trailers);
    }

    @Override
    public void failed(OriginFailure failure) {
        next.failed(failure);
    }

    private void deliver() {
        Partial complete = partial;
        partial = null;
        if (complete != null) {
            complete.consumer.accept(new OriginSample(complete.head, complete.body.toString()));
        }
    }
}
