package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.insight.OriginSample;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the start of those origin responses that a selector wants as an {@link OriginSample}. This
 * class is thread-safe.
 */
public final class OriginSampler implements CallWrapper {
    private final OriginSample.Selector selector;

    /** Creates a sampler for the origins' responses to requests that may be cached. */
    public OriginSampler(OriginSample.Selector selector) {
        this.selector = selector;
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        return send.apply(
                request.head(), isSampled(request) ? new Copier(request, listener) : listener);
    }

    /**
     * A page that was not cacheable keeps passing through. Without samples of such requests, an
     * application that has just been installed would not be recognized from its home page.
     */
    private static boolean isSampled(Request request) {
        Route route = request.caller().route();
        boolean mayBeNewApplication =
                route != null
                        && route.isCached()
                        && !route.hasApplicationPreset()
                        && request.isPlainRead();
        return (request.isForCache() || mayBeNewApplication) && !Slice.isKey(request.key());
    }

    /** Copies the start of one response. An instance is confined to the call's event loop. */
    private final class Copier implements ForwardingListener {
        private final Request request;
        private final OriginListener next;
        private final StringBuilder body = new StringBuilder();

        /** Delivers the sample. It is null unless a sample is being copied. */
        private @Nullable Runnable delivery;

        Copier(Request request, OriginListener next) {
            this.request = request;
            this.next = next;
        }

        @Override
        public OriginListener next() {
            return next;
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            Route route = request.caller().route();
            Consumer<OriginSample> consumer =
                    route == null || request.isFromPeer().getAsBoolean()
                            ? null
                            : selector.select(route.originGroup(), head);
            if (consumer != null) {
                delivery = () -> consumer.accept(new OriginSample(head, body.toString()));
            }
            next.head(head, bodyLength);
        }

        @Override
        public void data(ByteBuf data) {
            if (delivery != null) {
                int room = OriginSample.MAX_BODY_BYTES - body.length();
                int length = Math.min(room, data.readableBytes());
                body.append(data.toString(data.readerIndex(), length, StandardCharsets.ISO_8859_1));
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

        private void deliver() {
            if (delivery != null) {
                delivery.run();
                delivery = null;
            }
        }
    }
}
