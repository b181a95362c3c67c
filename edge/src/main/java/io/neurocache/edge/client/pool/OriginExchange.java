package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;

/**
 * One attempt of a call: on an HTTP/1.1 connection of its own, or on a stream of a shared HTTP/2 or
 * HTTP/3 connection.
 */
interface OriginExchange {
    /** Sends the head of the request of a call, and then serves this call. */
    void begin(PooledCall call);

    /** Frees the slot of a call that will last long; see {@link ConnectionPool#startStream}. */
    void startStream();

    /** Starts or stops reading the response. */
    void setReading(boolean reading);

    /** Returns whether more of the request body should be sent now. */
    boolean isWritable();

    /**
     * Returns whether the origin may still refuse the request, although it was sent. It can then be
     * sent again.
     */
    default boolean mayBeRefused() {
        return false;
    }

    /** Sends part of the request body; takes ownership. */
    void sendBody(ByteBuf data);

    /** Ends the request body. */
    void endBody(Fields trailers);

    /** Ends the exchange without notifying its call. */
    void close();
}
