package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import java.time.Duration;

/**
 * A handle to an in-flight request to an origin or peer. The caller uses it to send the request
 * body, apply backpressure to the response, or cancel the request. It is confined to the event loop
 * that started it.
 *
 * <p>Once the call has ended, its methods have no effect except to release any buffers passed to
 * them. The default implementations are suitable for a request without a body.
 */
public interface OriginCall {
    /** The maximum time that a WebSocket or an event stream may go without receiving data. */
    Duration MAX_STREAM_SILENCE = Duration.ofHours(1);

    /**
     * Stops reading the response until {@link #resume} is called. The listener may still receive
     * the data from one more socket read. If the origin closes the connection, the listener may
     * also receive everything that the kernel has already buffered.
     */
    void pause();

    /** Resumes reading the response after {@link #pause}. */
    void resume();

    /**
     * Extends the timeouts of a call that serves a single client, because there is no benefit in
     * timing out before that client does. This method must be called before the response arrives.
     *
     * <p>The response headers may then take as long as the route's settings allow, and a body of
     * unknown length may stall for up to {@link #MAX_STREAM_SILENCE}. A call to a peer relies on
     * the peer to enforce both timeouts.
     */
    default void waitForClient() {}

    /**
     * Sets the call's priority in an origin's queue, for a call that is not simply the request of
     * the client that waits for it. By default, the priority follows from the request itself.
     */
    default void prioritize(Priority priority) {}

    /**
     * Reports that the call continues although no client waits for it any longer. It then counts
     * toward {@code max-requests} for only five more seconds. Repeating the report has no effect.
     */
    default void clientsLeft() {}

    /** Reports that a client waits for the call, which undoes {@link #clientsLeft}. */
    default void clientJoined() {}

    /**
     * Returns whether the call may still be waiting for its turn under {@code max-requests}, on
     * this node or on a peer.
     */
    default boolean isQueued() {
        return false;
    }

    /**
     * Sends part of the request body and takes ownership of the buffer. The data is accepted even
     * if the call is not {@linkplain #isWritable writable}.
     */
    default void sendBody(ByteBuf data) {
        data.release();
    }

    /**
     * Ends the request body. The call fails if the body is shorter than its declared length.
     *
     * @param trailers the trailers, if any, to send after the body. They are discarded if the
     *     origin uses HTTP/2.
     * @throws IllegalArgumentException if a trailer has an invalid name or value
     */
    default void endBody(Fields trailers) {}

    /**
     * Returns whether the call is ready for more of the request body. If it is not, the caller
     * should wait for {@link OriginListener#writable}.
     */
    default boolean isWritable() {
        return false;
    }

    /**
     * Returns the address that the request was last sent to, as {@code host:port}, or an empty
     * string if there is no such address.
     */
    String upstream();

    /** Returns whether the server has been sent the whole request and has not responded yet. */
    default boolean isServerAtWork() {
        return false;
    }

    /**
     * Cancels the request. The listener receives no further callbacks, and an HTTP/1.1 connection
     * is normally closed. A request that has been sent in full keeps its slot under {@code
     * max-requests} for up to five seconds. If many requests to the origin were canceled recently,
     * it keeps its connection until the origin responds.
     */
    void cancel();
}
