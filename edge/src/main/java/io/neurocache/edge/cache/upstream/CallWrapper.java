package io.neurocache.edge.cache.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a feature outside the core watch or change what an upstream seems to have sent. It sees the
 * fills and the requests that are passed through. Implementations are thread-safe and do not block.
 */
public interface CallWrapper {
    /**
     * A request that is about to be sent upstream.
     *
     * @param loop the event loop to which the call is confined
     * @param key the cache key of the requested URL
     * @param head the request that the origin gets
     * @param bodyLength the length of the request's body in bytes, or -1 if it is unknown
     * @param isForCache whether this is a fill, or takes the place of one on an observed site
     * @param copy the stored response that the answer would replace, or null if there is none
     * @param isFromPeer tells whether a peer has sent the response, once its headers have arrived
     */
    record Request(
            EventLoop loop,
            String key,
            RequestHead head,
            long bodyLength,
            Caller caller,
            boolean isForCache,
            @Nullable StaleCopy copy,
            BooleanSupplier isFromPeer) {
        /** Returns whether this is a GET or HEAD request without a body or a protocol upgrade. */
        public boolean isPlainRead() {
            return head.isRead() && bodyLength == 0 && !head.fields().contains("Upgrade");
        }

        Request withHead(RequestHead other) {
            return new Request(loop, key, other, bodyLength, caller, isForCache, copy, isFromPeer);
        }
    }

    /**
     * Starts a call, and returns either that call or a wrapper of it.
     *
     * @param send sends the request and reports the response to the listener. A request that is
     *     passed through gets the given head, whereas a fill keeps its own.
     */
    OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send);
}
