package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;

/** A source of an object: a peer or the origin. */
public interface Upstream {
    /** Returns its address, for the log. */
    String name();

    /**
     * Requests an object or part of it. The listener is called on the event loop, but never before
     * this method has returned.
     *
     * @throws IllegalArgumentException when the request cannot be sent to this upstream
     */
    OriginCall start(RequestHead request, OriginListener listener);

    /**
     * Returns whether a response may be passed to the client. If not, it counts as a failure before
     * the head, and the next upstream is tried: a peer that does not have the object responds with
     * an error status.
     */
    default boolean accepts(ResponseHead head) {
        return true;
    }

    /** Returns whether it is pointless to ask it, after what earlier upstreams have sent. */
    default boolean isSkipped() {
        return false;
    }

    /** Returns whether the next upstream may be tried after this one has failed before its head. */
    default boolean allowsNext() {
        return true;
    }
}
