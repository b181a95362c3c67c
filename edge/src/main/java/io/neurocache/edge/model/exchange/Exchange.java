package io.neurocache.edge.model.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeMap;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.FieldChanges;
import io.neurocache.edge.model.config.Route;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, independent of the HTTP version.
 *
 * <p>Response methods are called in the order {@code interim* respond (writeBody* finish)?}. {@link
 * #abort} may be called at any time and ends the response. Calls after the end, or after the client
 * disconnected, are ignored, and buffers passed to them are released.
 *
 * <p>Confined to {@link #eventLoop()}: all methods are called there, as are the listener and the
 * receiver.
 */
public interface Exchange {
    /** The request's head, already checked for syntax and framing. */
    RequestHead request();

    /**
     * Returns the head as the client sent it, with the token that the handler may have removed from
     * {@link #request} to keep it from origins. Use it only to decide what the client may do.
     */
    default RequestHead sent() {
        return request();
    }

    /** The client of the request, also if a trusted proxy or a peer has passed it on. */
    Visitor visitor();

    HttpVersion protocol();

    boolean secure();

    /**
     * The remote address of the connection, which may be that of a proxy or peer. Behind a TCP
     * proxy with the PROXY protocol, the address that it reported.
     */
    InetSocketAddress remoteAddress();

    /** The attributes of the client's connection, for state that outlasts a request. */
    AttributeMap connection();

    /** The thread that owns this exchange. */
    EventLoop eventLoop();

    /** Runs an action on the event loop, never within this call. Safe from any thread. */
    default void execute(Runnable action) {
        try {
            eventLoop().execute(action);
        } catch (RejectedExecutionException stopped) {
            // The edge has been closed, and the exchange with it.
            return;
        }
    }

    /** Does the same, but within this call if that is on the event loop. */
    default void onLoop(Runnable action) {
        if (eventLoop().inEventLoop()) {
            action.run();
        } else {
            execute(action);
        }
    }

    /** The length of the request body in bytes: 0 without a body, -1 if the length is unknown. */
    long requestBodyLength();

    /**
     * Starts delivering the request body; called at most once. Sends {@code 100 Continue} if the
     * client expects it. If this is never called, a short body is read and discarded after the
     * response; after a longer one the connection is closed.
     */
    void receiveBody(BodyReceiver receiver);

    /**
     * Limits the request body; called before {@link #receiveBody}. If it turns out to be longer,
     * the receiver fails, and never sees its end.
     *
     * @param reject sends the response in that case, unless one has started, which is aborted
     */
    default void limitBody(long maxBytes, Runnable reject) {}

    /**
     * Records what a service that has approved the request adds to it.
     *
     * @param identity fields for the origin
     * @param cookies fields for the response, whichever part creates it
     */
    default void authorize(Fields identity, Fields cookies) {}

    /** Returns the fields for the origin that {@link #authorize} has recorded. */
    default Fields identity() {
        return Fields.EMPTY;
    }

    /** Pauses the delivery of the request body until {@link #resumeBody}. */
    void pauseBody();

    void resumeBody();

    /**
     * Returns the protocols to which the client asks to switch, such as {@code websocket}; empty
     * for none, which is the default. After the request body, {@link #respond} may then send 101
     * with {@code Upgrade} and a body. From there on the connection is a tunnel: the bodies of both
     * directions are the bytes of that protocol, and {@link #finish} closes it.
     */
    default String upgrade() {
        return "";
    }

    /** Ends a tunnel's direction to the client, which may still send. */
    default void shutdownOutput() {}

    /** Sends an interim response (status 1xx except 101). Dropped if the HTTP version has none. */
    void interim(ResponseHead head);

    /**
     * Sends the head of the final response.
     *
     * @param head the status and fields, without connection-specific ones, which the server adds.
     *     It also frames a body without {@code Content-Length}
     * @param storedFields more field lines in HTTP/1.1 syntax, each ending in CRLF, sent after the
     *     others; without {@code Content-Length}; ownership passes; may be empty
     * @param bodyFollows whether {@link #writeBody} and {@link #finish} will be called. If false,
     *     the response is complete, as for HEAD, 204 and 304
     */
    void respond(ResponseHead head, ByteBuf storedFields, boolean bodyFollows);

    /** Sends part of the body; ownership passes. Accepted even when not writable. */
    void writeBody(ByteBuf data);

    /**
     * Ends the response. Trailers are dropped if the HTTP version or the client does not support
     * them.
     */
    void finish(Fields trailers);

    /**
     * Aborts the response in a way that the client notices: an HTTP/1.1 connection is closed
     * without the last chunk, an HTTP/2 or HTTP/3 stream is reset.
     */
    void abort();

    /**
     * Returns whether more of the body should be written now. {@link Listener#writable} is called
     * when that changes to true.
     */
    boolean isWritable();

    /**
     * Does some work for the response at once, and charges its time to the client's turn on the
     * event loop. This is for work that the client's own connection does not trigger, such as
     * compressing what an origin has sent.
     *
     * @return whether the client has time left. If not, the caller should pause until {@link
     *     Listener#writable} is called
     */
    default boolean spendTurn(Runnable work) {
        work.run();
        return true;
    }

    /** Changes the fields of the final response, whichever part creates it. */
    default void changeResponse(IntFunction<FieldChanges> byStatus) {}

    /** Sets the route, if any, and the cache key in the {@link RequestRecord}. */
    default void routed(@Nullable Route route, String key) {}

    /**
     * Sets the source of the response in the {@link RequestRecord}, before the response starts.
     * Without a call it is {@link Outcome#LOCAL}; for a peer it stays {@link Outcome#TO_PEER}.
     *
     * @param upstream the address of the origin or peer that was tried last; empty for none
     */
    default void describe(Outcome source, String upstream) {}

    /** Reports {@link RequestRecord#freshMillis} and the three values after it. */
    default void selected(
            long freshMillis,
            long lifetimeMillis,
            long staleMillis,
            Supplier<SelectedVariant> variant) {}

    /** Sets why the cache cannot serve the request in the record. The last call counts. */
    default void missed(MissReason reason) {}

    /**
     * Charges memory that the handler is about to keep for this exchange to the client's share of
     * the memory budget. The end of the exchange releases it.
     *
     * @return false if memory is short and the client holds most of it, or if the exchange is over.
     *     The handler must not keep the bytes then. It need not respond: the server aborts the
     *     exchange
     */
    default boolean hold(long bytes) {
        return true;
    }

    /**
     * Charges the client for the socket and the memory of a connection to an origin, until the end
     * of the exchange. If the client loses, the server aborts the exchange.
     */
    default void holdOriginConnection() {}

    /** Releases bytes that {@link #hold} has accepted, before the end of the exchange. */
    default void release(long bytes) {}

    /** Sends a whole response, and adds its {@code Content-Length}. HEAD gets no body. */
    default void send(int status, Fields.Builder fields, byte[] body) {
        boolean bodyFollows = body.length > 0 && !request().method().equals("HEAD");
        fields.add("Content-Length", Integer.toString(body.length));
        respond(new ResponseHead(status, fields.build()), Unpooled.EMPTY_BUFFER, bodyFollows);
        if (bodyFollows) {
            writeBody(Unpooled.wrappedBuffer(body));
            finish(Fields.EMPTY);
        }
    }

    /** Replaces the listener. There is one at a time. */
    void setListener(Listener listener);

    interface Listener {
        /** The exchange became writable again after {@link Exchange#isWritable} was false. */
        default void writable() {}

        /**
         * The exchange ended. {@code complete} is true if the whole response was passed to the
         * transport, false if the client disconnected or the exchange was aborted. Called exactly
         * once, even for a listener that is set after the end.
         */
        void closed(boolean complete);
    }

    interface BodyReceiver {
        /** More bytes of the body; ownership passes. */
        void data(ByteBuf data);

        void end(Fields trailers);

        /** The body was truncated, malformed or too slow. No further calls follow. */
        void failed(String reason);
    }
}
