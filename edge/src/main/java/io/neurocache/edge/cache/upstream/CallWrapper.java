package io.neurocache.edge.cache.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.function.BiFunction;

/**
 * Lets a feature outside the core change what an origin seems to have sent. Implementations are
 * thread-safe and do not block.
 */
public interface CallWrapper {
    /**
     * A request that is about to be sent to an origin.
     *
     * @param loop the event loop to which the call is confined
     * @param bodyLength the length of the request's body in bytes, or -1 if it is unknown
     */
    record Request(
            EventLoop loop, OriginGroup group, RequestHead head, long bodyLength, Caller caller) {
        /** Returns whether this is a GET request without a body or a protocol upgrade. */
        public boolean isPlainGet() {
            return head.method().equals("GET")
                    && bodyLength == 0
                    && !head.fields().contains("Upgrade");
        }

        /** Returns the same request with another head. */
        public Request with(RequestHead other) {
            return new Request(loop, group, other, bodyLength, caller);
        }
    }

    /**
     * Starts a call, and returns either that call or a wrapper of it.
     *
     * @param send sends the request that it is given, and reports the response to the listener
     */
    OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<Request, OriginListener, OriginCall> send);

    /** Returns a wrapper that applies this one around another, which is nearer to the origin. */
    default CallWrapper around(CallWrapper inner) {
        return (request, listener, send) ->
                start(request, listener, (changed, next) -> inner.start(changed, next, send));
    }
}
