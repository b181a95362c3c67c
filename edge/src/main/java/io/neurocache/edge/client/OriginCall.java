package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.Fields;
import java.time.Duration;

/**
 * A request to an origin or peer. Confined to the event loop on which it was started.
 *
 * <p>Calls after the end are ignored, and buffers passed to them are released. The defaults are for
 * a request without a body.
 */
public interface OriginCall {
    /** How long a WebSocket or a stream of events may be silent. */
    Duration MAX_STREAM_SILENCE = Duration.ofHours(1);

    /**
     * Stops reading the response until {@link #resume}. Data of one more socket read may still
     * arrive, or if the origin closes the connection, whatever the kernel has already received.
     */
    void pause();

    void resume();

    /**
     * Gives the origin more time, because only one client waits, and nothing is gained by timing
     * out before that client does. Called before the response. A body whose length is unknown may
     * then pause for {@link #MAX_STREAM_SILENCE}, and the head may take as long as the rules of the
     * route say. A call to a peer leaves both times to that peer.
     */
    default void waitForClient() {}

    /** Sends part of the request body; takes ownership. Accepted even when not writable. */
    default void sendBody(ByteBuf data) {
        data.release();
    }

    default void endBody(Fields trailers) {}

    /** Returns whether more of the request body should be sent now. */
    default boolean isWritable() {
        return false;
    }

    /**
     * Returns the address that the request was last sent to, as {@code host:port}; may be empty.
     */
    String upstream();

    /**
     * Cancels the request. The listener gets no further calls, and the connection is not reused. If
     * an origin has had many cancellations, a complete request keeps its slot until the response.
     */
    void cancel();
}
