package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.message.StreamResponse;
import io.neurocache.edge.client.transport.SilenceTimer;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request on a stream of a {@link SharedConnection}, as the handler of the stream's channel.
 *
 * <p>{@link StreamResponse} has the state of the response. The stream is over for its call when the
 * response is complete, whether or not the request is. The rest of the request is then not sent.
 */
abstract class SharedStream extends ChannelInboundHandlerAdapter
        implements OriginExchange, StreamResponse.Receiver {
    final PooledCall call;
    final StreamResponse response;
    final SilenceTimer silence;
    @Nullable Channel channel;
    private final SharedConnection connection;

    /** That of the response; {@code NONE} before its head. */
    private ResponseFraming framing = ResponseFraming.NONE;

    boolean headFlushed;
    boolean responseStarted;

    /** Whether the pool counts this request as a long one. */
    private boolean isLong;

    boolean over;

    SharedStream(SharedConnection connection, HttpVersion protocol, PooledCall call) {
        this.connection = connection;
        this.call = call;
        this.response = new StreamResponse(protocol, call.head().method(), this);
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

    @Override
    public void interim(ResponseHead head) {
        silence.progressed();
        call.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        framing = bodyLength < 0 ? ResponseFraming.CHUNKED : ResponseFraming.LENGTH;
        silence.progressed();
        if (ResponseFraming.isEventStream(head)) {
            startStream();
        }
        call.responseHead(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        silence.progressed();
        call.data(data);
    }

    @Override
    public void complete(Fields trailers) {
        finish(!isRequestComplete());
        call.ended(trailers);
    }

    @Override
    public void invalid(Kind kind, String reason) {
        fail(kind, reason);
    }

    // ---- The end of the stream.

    /** Ends the request because its stream or connection failed. */
    void broken(String reason) {
        fail(response.awaitsHead() ? Kind.CLOSED : Kind.TRUNCATED, reason);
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
        response.stop();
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
            String wanted = response.awaitsHead() ? "no response within " : "no data within ";
            fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(maxNanos) + " ms");
        } else {
            startStream();
        }
    }
}
