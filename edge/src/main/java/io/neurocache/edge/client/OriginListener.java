package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;

/**
 * Receives the response to an {@link OriginCall}: {@code interim* head data* (end | failed)}, or
 * just {@code failed}; {@code writable} may come at any time before the end. Called on the event
 * loop of the call, but never before the method that started the call has returned.
 */
public interface OriginListener {
    /** An interim response (1xx except 101). */
    default void interim(ResponseHead head) {}

    /**
     * The status and header fields of the final response, already validated. Hop-by-hop fields are
     * still present.
     *
     * @param bodyLength the length of the body in bytes; -1 if unknown, 0 if there is no body
     */
    void head(ResponseHead head, long bodyLength);

    /** Part of the body. The listener must release it. */
    void data(ByteBuf data);

    /**
     * The response is complete according to its framing. Never called because a connection failed.
     */
    void end(Fields trailers);

    /** The origin has ended its direction of a tunnel. The call ends with the other direction. */
    default void halfClosed() {}

    /** The call failed before or during the response. No further calls follow. */
    void failed(OriginFailure failure);

    /** The call became writable again after {@link OriginCall#isWritable} was false. */
    default void writable() {}
}
