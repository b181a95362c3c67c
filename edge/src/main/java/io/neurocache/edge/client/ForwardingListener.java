package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import java.util.function.Consumer;

/**
 * A listener that passes every callback on to another listener. An implementation overrides the
 * callbacks that it watches or changes.
 */
public interface ForwardingListener extends OriginListener {
    /** Returns the listener that receives the callbacks. */
    OriginListener next();

    /** Returns a listener that shows a response's head to {@code observer} before it passes on. */
    static OriginListener observingHead(OriginListener next, Consumer<ResponseHead> observer) {
        return new ForwardingListener() {
            @Override
            public OriginListener next() {
                return next;
            }

            @Override
            public void head(ResponseHead head, long bodyLength) {
                observer.accept(head);
                next.head(head, bodyLength);
            }
        };
    }

    @Override
    default void interim(ResponseHead head) {
        next().interim(head);
    }

    @Override
    default void head(ResponseHead head, long bodyLength) {
        next().head(head, bodyLength);
    }

    @Override
    default void data(ByteBuf data) {
        next().data(data);
    }

    @Override
    default void end(Fields trailers) {
        next().end(trailers);
    }

    @Override
    default void halfClosed() {
        next().halfClosed();
    }

    @Override
    default void failed(OriginFailure failure) {
        next().failed(failure);
    }

    @Override
    default void writable() {
        next().writable();
    }
}
