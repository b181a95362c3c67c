package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The channel handler for one stream of a {@link SharedConnection}, which carries a single request
 * and its response.
 *
 * <p>It verifies that the response frames arrive in a valid order (RFC 9113 §8.1, RFC 9114 §4.1).
 * The transfer ends as soon as the response is complete. Any part of the request that has not been
 * sent by then is discarded.
 */
abstract class SharedStream extends OriginExchange {

    @Nullable Channel channel;
    private final SharedConnection connection;
    private final HttpVersion protocol;

    /** The body length that the response headers declared, or -1 if the length is unknown. */
    private long bodyLength;

    private long received;

    /** The response trailers, or null if none have arrived. */
    private @Nullable Fields trailers;

    SharedStream(SharedConnection connection, HttpVersion protocol) {
        super(connection.context.loop());
        this.connection = connection;
        this.protocol = protocol;
    }

    /** Opens the channel, with this stream as its handler. */
    abstract Future<? extends Channel> open();

    abstract ChannelFuture writeHead(Channel stream, Transfer next);

    /**
     * Closes the stream's channel, or allows it to close normally.
     *
     * @param reset true to reset the stream because the request or the response is incomplete
     */
    abstract void release(Channel stream, boolean reset);

    @Override
    void send(Transfer next) {
        if (next.head().isGrpc()) {
            // Treat gRPC calls as long-lived, because both sides may be silent between messages.
            startStream();
        }
        Future<? extends Channel> opening = open();
        opening.addListener(_ -> opened(next, opening));
    }

    private void opened(Transfer next, Future<? extends Channel> opening) {
        if (!opening.isSuccess()) {
            refused("cannot open a stream: " + OriginFailure.reason(opening.cause()));
            return;
        }
        Channel stream = opening.getNow();
        if (transfer == null) {
            release(stream, true);
            return;
        }
        channel = stream;
        if (next.isPaused()) {
            stream.config().setAutoRead(false);
        }
        writeHead(stream, next)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        refused("cannot send the request: " + OriginFailure.reason(done.cause()));
                    } else if (transfer != null) {
                        headWritten(next);
                    }
                });
    }

    @Override
    boolean isReused() {
        return connection.isReused();
    }

    @Override
    void setReading(boolean reading) {
        silence.progressed();
        if (channel != null && transfer != null) {
            channel.config().setAutoRead(reading);
        }
    }

    /**
     * Handles a header or trailer section.
     *
     * @param end whether the stream is known to end with this section. The caller must still call
     *     {@link #onEnd}.
     */
    void onHeaders(Iterable<Map.Entry<CharSequence, CharSequence>> section, boolean end) {
        Transfer current = transfer;
        if (current == null) {
            return;
        }
        if (trailers != null) {
            fail(Kind.MALFORMED, "the response has more than one trailer section");
            return;
        }
        int status = awaitsHead() ? 0 : 200;
        Fields.Builder lines = Fields.builder();
        for (Map.Entry<CharSequence, CharSequence> each : section) {
            String name = each.getKey().toString();
            if (!name.startsWith(":")) {
                lines.add(name, each.getValue().toString());
            } else if (awaitsHead() && name.equals(":status")) {
                status = (int) Tokens.digits(each.getValue().toString(), 1000);
            }
        }
        switch (ResponseCheck.check(protocol, status, lines.build())) {
            case ResponseCheck.Rejected(String reason) -> fail(Kind.MALFORMED, reason);
            case ResponseCheck.Accepted(ResponseHead head) -> {
                if (!awaitsHead()) {
                    trailers = head.fields();
                } else if (head.status() < 200) {
                    onInterim(current, head);
                } else {
                    onFinal(current, head, end);
                }
            }
        }
    }

    private void onFinal(Transfer current, ResponseHead head, boolean end) {
        long announced = ResponseFraming.bodyLength(current.head().method(), head);
        bodyLength = end && announced < 0 ? 0 : announced;
        framing = bodyLength < 0 ? ResponseFraming.CHUNKED : ResponseFraming.LENGTH;
        passHead(current, head, bodyLength);
    }

    /** Validates and forwards part of the response body, taking ownership of the buffer. */
    void onData(ByteBuf data) {
        received += data.readableBytes();
        if (transfer == null || !data.isReadable()) {
            data.release();
        } else if (awaitsHead() || trailers != null) {
            data.release();
            fail(
                    Kind.MALFORMED,
                    "received body data before the response headers or after the trailers");
        } else if (bodyLength >= 0 && received > bodyLength) {
            data.release();
            fail(
                    Kind.MALFORMED,
                    "the response body exceeds its declared length of " + bodyLength + " bytes");
        } else {
            pass(transfer, data);
        }
    }

    /**
     * Passes a validated part of the response body to the transfer, taking ownership of the buffer.
     */
    void pass(Transfer current, ByteBuf data) {
        silence.progressed();
        current.passData(data);
    }

    /** Completes or fails the transfer when the server has finished sending on this stream. */
    void onEnd() {
        if (awaitsHead()) {
            fail(Kind.CLOSED, "the stream ended before the response headers arrived");
        } else if (received < bodyLength) {
            fail(
                    Kind.TRUNCATED,
                    "the stream ended after " + received + " of " + bodyLength + " bytes");
        } else if (transfer != null) {
            Transfer current = transfer;
            finish(!isRequestComplete());
            current.owner().onComplete(Objects.requireNonNullElse(trailers, Fields.EMPTY));
        }
    }

    /**
     * Fails an attempt that the server has not processed, in a way that allows the request to be
     * resent. The connection stops accepting new requests. If the response has already begun, the
     * server did process the request, so the response fails as truncated instead.
     */
    void refused(String reason) {
        Transfer current = transfer;
        if (!awaitsHead()) {
            broken(reason);
        } else if (current != null) {
            connection.retire();
            finish(true);
            current.owner().onFailure(new FailedAttempt(Kind.CLOSED, reason, false, false, true));
        }
    }

    @Override
    void close() {
        if (transfer != null) {
            finish(true);
        }
    }

    private void finish(boolean reset) {
        transfer = null;
        silence.stop();
        if (channel != null) {
            release(channel, reset);
        }
        connection.ended(this);
    }
}
