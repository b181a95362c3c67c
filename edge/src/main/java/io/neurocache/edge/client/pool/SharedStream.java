package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.transport.SilenceTimer;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request on a stream of a {@link SharedConnection}, as the handler of the stream's channel.
 *
 * <p>It checks the order of the response's frames (RFC 9113 §8.1, RFC 9114 §4.1). The stream is
 * over for its call when the response is complete, whether or not the request is. The rest of the
 * request is then not sent.
 */
abstract class SharedStream extends ChannelInboundHandlerAdapter implements OriginExchange {
    final PooledCall call;

    final SilenceTimer silence;
    @Nullable Channel channel;
    private final SharedConnection connection;
    private final HttpVersion protocol;

    /** That of the response; {@code NONE} before its head. */
    private ResponseFraming framing = ResponseFraming.NONE;

    /** What the head has announced; -1 if any length is valid. */
    private long bodyLength;

    private long received;
    private int interims;

    /** Null until a field section has followed the body. */
    private @Nullable Fields trailers;

    boolean headFlushed;
    boolean responseStarted;

    /** Whether the pool counts this request as a long one. */
    private boolean isLong;

    boolean over;

    SharedStream(SharedConnection connection, HttpVersion protocol, PooledCall call) {
        this.connection = connection;
        this.call = call;
        this.protocol = protocol;
        this.silence = new SilenceTimer(connection.owner.loop, this::silent);
    }

    /** Opens the channel, with this stream as its handler. */
    abstract Future<? extends Channel> open();

    abstract ChannelFuture writeHead(Channel stream, RequestHead head);

    /** Returns whether the whole request was sent. */
    abstract boolean isRequestComplete();

    /** Returns whether all data was sent and the server waits for more from the caller. */
    abstract boolean waitsForCaller();

    /**
     * Lets the channel close.
     *
     * @param reset whether the request or the response is not complete
     */
    abstract void release(Channel stream, boolean reset);

    @Override
    public void begin(PooledCall begun) {
        silence.start(begun.silenceNanos());
        if (begun.head().isGrpc()) {
            // Both sides may be silent between the messages of a call.
            startStream();
        }
        Future<? extends Channel> opening = open();
        opening.addListener(_ -> opened(opening));
    }

    private void opened(Future<? extends Channel> opening) {
        if (!opening.isSuccess()) {
            refused("cannot open a stream: " + OriginFailure.reason(opening.cause()));
            return;
        }
        Channel stream = opening.getNow();
        if (over) {
            release(stream, true);
            return;
        }
        channel = stream;
        if (call.isPaused()) {
            stream.config().setAutoRead(false);
        }
        writeHead(stream, call.addressedHead()).addListener(this::headWritten);
    }

    private void headWritten(Future<? super Void> done) {
        if (over) {
            return;
        }
        if (!done.isSuccess()) {
            refused("cannot send the request: " + OriginFailure.reason(done.cause()));
            return;
        }
        headFlushed = true;
        silence.progressed();
        call.sending();
    }

    @Override
    public void startStream() {
        if (!isLong) {
            isLong = true;
            connection.owner.startStream(call);
        }
    }

    @Override
    public void setReading(boolean reading) {
        silence.progressed();
        if (channel != null && !over) {
            channel.config().setAutoRead(reading);
        }
    }

    // ---- The response.

    private boolean awaitsHead() {
        return framing == ResponseFraming.NONE;
    }

    /**
     * Handles a field section.
     *
     * @param end whether the stream is known to end here. {@link #onEnd} must follow
     */
    void onHeaders(Iterable<Map.Entry<CharSequence, CharSequence>> section, boolean end) {
        if (over) {
            return;
        }
        if (trailers != null) {
            fail(Kind.MALFORMED, "more than one trailer section");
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
                    onInterim(head);
                } else {
                    onFinal(head, end);
                }
            }
        }
    }

    private void onInterim(ResponseHead head) {
        if (++interims > ResponseCheck.MAX_INTERIM) {
            fail(Kind.MALFORMED, "more than " + ResponseCheck.MAX_INTERIM + " interim responses");
        } else {
            silence.progressed();
            call.interim(head);
        }
    }

    private void onFinal(ResponseHead head, boolean end) {
        long announced = ResponseFraming.bodyLength(call.head().method(), head);
        bodyLength = end && announced < 0 ? 0 : announced;
        framing = bodyLength < 0 ? ResponseFraming.CHUNKED : ResponseFraming.LENGTH;
        silence.progressed();
        if (ResponseFraming.isEventStream(head)) {
            startStream();
        }
        call.responseHead(head, bodyLength);
    }

    /** Handles part of the body; takes ownership. */
    void onData(ByteBuf data) {
        received += data.readableBytes();
        if (over || !data.isReadable()) {
            data.release();
        } else if (awaitsHead() || trailers != null) {
            data.release();
            fail(Kind.MALFORMED, "unexpected body");
        } else if (bodyLength >= 0 && received > bodyLength) {
            data.release();
            fail(Kind.MALFORMED, "more than the announced " + bodyLength + " bytes");
        } else {
            pass(data);
        }
    }

    /** Passes on a valid part of the body; takes ownership. */
    void pass(ByteBuf data) {
        silence.progressed();
        call.data(data);
    }

    /** Handles the end of the server's direction. */
    void onEnd() {
        if (awaitsHead()) {
            fail(Kind.CLOSED, "the stream ended without a response head");
        } else if (received < bodyLength) {
            fail(
                    Kind.TRUNCATED,
                    "the stream ended after " + received + " of " + bodyLength + " bytes");
        } else if (!over) {
            finish(!isRequestComplete());
            call.ended(Objects.requireNonNullElse(trailers, Fields.EMPTY));
        }
    }

    // ---- The end of the stream.

    /** Ends the request because its stream or connection failed. */
    void broken(String reason) {
        fail(awaitsHead() ? Kind.CLOSED : Kind.TRUNCATED, reason);
    }

    /** The server has not processed the request, so that it may be sent again. */
    void refused(String reason) {
        if (!over) {
            connection.retire();
            finish(true);
            call.attemptFailed(new FailedAttempt(Kind.CLOSED, reason, false, false, true));
        }
    }

    void fail(Kind kind, String reason) {
        if (!over) {
            FailedAttempt failedAttempt =
                    new FailedAttempt(
                            kind, reason, headFlushed, responseStarted, connection.isReused());
            finish(true);
            call.attemptFailed(failedAttempt);
        }
    }

    @Override
    public void close() {
        if (!over) {
            finish(true);
        }
    }

    private void finish(boolean reset) {
        over = true;

        silence.stop();
        if (channel != null) {
            release(channel, reset);
        }
        connection.ended(this, isLong);
    }

    private void silent(long silentNanos) {
        long maxNanos = call.maxSilenceNanos(framing, waitsForCaller());
        if (call.isPaused()) {
            silence.progressed();
        } else if (silentNanos >= maxNanos) {
            String wanted = awaitsHead() ? "no response within " : "no data within ";
            fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(maxNanos) + " ms");
        } else {
            startStream();
        }
    }
}
