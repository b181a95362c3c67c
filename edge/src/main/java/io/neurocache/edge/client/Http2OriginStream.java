package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request on a stream of an HTTP/2 connection to an origin, as the handler of the stream's
 * channel. Confined to the event loop.
 *
 * <p>{@link StreamResponse} has the state of the response. The stream is over for its call when the
 * response is complete, whether or not the request is. The rest of the request is then not sent.
 */
final class Http2OriginStream extends ChannelInboundHandlerAdapter
        implements OriginExchange, StreamResponse.Receiver {
    private final Http2OriginConnection connection;
    private final FailoverCall call;
    private final StreamResponse response;
    private final SilenceTimer silence;

    private @Nullable Http2StreamChannel channel;
    private @Nullable RequestBodyWriter body;

    /** That of the response; {@code None} before its head. */
    private ResponseFraming framing = new ResponseFraming.None();

    private int windowBytes = Http2OriginConnection.MIN_WINDOW_BYTES;

    /** How much was read since the window last changed, or the call was paused. */
    private int readBytes;

    private boolean headFlushed;
    private boolean responseStarted;
    private boolean writeBroken;

    /** Whether the pool counts this request as a long one. */
    private boolean isLong;

    /** Whether the origin has closed the stream, so that it must not be reset. */
    private boolean closedByOrigin;

    private boolean over;

    Http2OriginStream(Http2OriginConnection connection, FailoverCall call) {
        this.connection = connection;
        this.call = call;
        this.response =
                new StreamResponse(
                        HttpVersion.HTTP_2,
                        call.head().method(),
                        connection.owner().limits(),
                        this);
        this.silence = new SilenceTimer(connection.loop(), this::silent);
    }

    @Override
    public void begin(FailoverCall begun) {
        silence.start(begun.silenceNanos());
        if (begun.head().isGrpc()) {
            // Both sides may be silent between the messages of a call.
            startStream();
        }
        connection.open(this);
    }

    /** Called with the channel of the stream, or with a failure. */
    void opened(Future<Http2StreamChannel> opening) {
        if (!opening.isSuccess()) {
            refused("cannot open a stream: " + OriginFailure.reason(opening.cause()));
            return;
        }
        Http2StreamChannel stream = opening.getNow();
        if (over) {
            var _ = stream.close();
            return;
        }
        channel = stream;
        if (call.isPaused()) {
            stream.config().setAutoRead(false);
        }
        RequestHead head = call.addressedHead();
        long length = call.bodyLength();
        body = RequestBodyWriter.ofHttp2(stream, length);
        boolean tls = connection.owner().address().tls();
        Http2Headers section =
                RequestSection.add(
                        new DefaultHttp2Headers(false), head, tls, head.authority(), length);
        stream.write(new DefaultHttp2HeadersFrame(section, length == 0))
                .addListener(this::headWritten);
        connection.flushLater();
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
            connection.owner().startStream(call);
        }
    }

    @Override
    public void setReading(boolean reading) {
        silence.progressed();
        readBytes = 0;
        if (channel != null) {
            channel.config().setAutoRead(reading);
        }
    }

    @Override
    public boolean isWritable() {
        return headFlushed
                && !writeBroken
                && channel != null
                && channel.isWritable()
                && body != null
                && body.writesLeft() > 0;
    }

    @Override
    public boolean mayBeRefused() {
        return !responseStarted;
    }

    @Override
    public void sendBody(ByteBuf data) {
        if (writeBroken || body == null) {
            data.release();
        } else {
            body.write(data).addListener(this::bodyWritten);
        }
    }

    @Override
    public void endBody(Fields trailers) {
        if (body != null) {
            body.end(trailers).addListener(this::bodyWritten);
        }
    }

    private void bodyWritten(Future<? super Void> done) {
        silence.progressed();
        writeBroken = writeBroken || !done.isSuccess();
        if (!over && body != null && body.writesLeft() == 1) {
            call.writableAgain();
        }
    }

    // ---- Frames of the response.

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        responseStarted = true;
        connection.progressed();
        switch (frame) {
            case Http2HeadersFrame headers -> {
                response.headers(headers.headers(), headers.isEndStream());
                if (headers.isEndStream()) {
                    response.end();
                }
            }
            case Http2DataFrame data -> {
                boolean last = data.isEndStream();
                response.data(data.content());
                if (last) {
                    response.end();
                }
            }
            default -> ReferenceCountUtil.release(frame);
        }
    }

    @Override
    public void interim(ResponseHead head) {
        silence.progressed();
        call.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        framing =
                bodyLength < 0
                        ? new ResponseFraming.Chunked()
                        : new ResponseFraming.Length(bodyLength);
        silence.progressed();
        if (ResponseFraming.isEventStream(head)) {
            startStream();
        }
        call.responseHead(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        silence.progressed();
        readBytes += data.readableBytes();
        if (readBytes >= windowBytes && channel != null) {
            readBytes = 0;
            windowBytes += connection.widen(channel.stream(), windowBytes);
        }
        call.data(data);
    }

    @Override
    public void complete(Fields trailers) {
        finish(body == null || !body.isComplete());
        call.ended(trailers);
    }

    @Override
    public void invalid(Kind kind, String reason) {
        fail(kind, reason);
    }

    // ---- The end of the stream.

    /**
     * Handles RST_STREAM, which overtakes frames that wait because the call is paused, and GOAWAY
     * if the origin does not process this request. An origin may send RST_STREAM with NO_ERROR
     * after a complete response if it does not want the rest of the request (RFC 9113 §8.1).
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Http2GoAwayFrame) {
            closedByOrigin = true;
            refused("the origin is shutting down");
        } else if (event instanceof Http2ResetFrame reset) {
            closedByOrigin = true;
            if (reset.errorCode() == Http2Error.REFUSED_STREAM.code()) {
                refused("the origin refused the stream");
            } else if (reset.errorCode() != Http2Error.NO_ERROR.code()) {
                broken("the origin reset the stream, code " + reset.errorCode());
            }
        }
        ReferenceCountUtil.release(event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!over && isWritable()) {
            call.writableAgain();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (connection.isViolated()) {
            fail(Kind.MALFORMED, connection.closeReason());
        } else {
            broken(connection.closeReason());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Http2Exception) {
            fail(
                    Kind.MALFORMED,
                    "the response is not valid HTTP/2: " + OriginFailure.reason(cause));
        } else {
            broken(OriginFailure.reason(cause));
        }
    }

    /** Ends the request because its stream or connection failed. */
    private void broken(String reason) {
        fail(response.awaitsHead() ? Kind.CLOSED : Kind.TRUNCATED, reason);
    }

    /** The origin has not processed the request, so that it may be sent again. */
    private void refused(String reason) {
        if (!over) {
            connection.retire();
            finish(true);
            call.attemptFailed(new FailedAttempt(Kind.CLOSED, reason, false, false, true));
        }
    }

    private void fail(Kind kind, String reason) {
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

    /**
     * Ends the stream.
     *
     * @param reset whether the request or the response is not complete
     */
    private void finish(boolean reset) {
        over = true;
        response.stop();
        silence.stop();
        Http2StreamChannel open = channel;
        if (open != null && open.isActive()) {
            if (reset && !closedByOrigin) {
                // close() alone sends none if the end of the request waits for flow control.
                connection.wasReset();
                var _ = open.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
                var _ = open.close();
            } else {
                // The channel closes itself once it has no unread frames.
                open.config().setAutoRead(true);
            }
        }
        connection
                .owner()
                .readAhead()
                .release(windowBytes - Http2OriginConnection.MIN_WINDOW_BYTES);
        connection.ended(isLong);
    }

    private void silent(long silentNanos) {
        boolean waitsForCaller =
                headFlushed && !writeBroken && body != null && body.waitsForCaller();
        if (call.isPaused()) {
            silence.progressed();
        } else if (silentNanos >= call.maxSilenceNanos(framing, waitsForCaller)) {
            String wanted = response.awaitsHead() ? "no response within " : "no data within ";
            fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(silentNanos) + " ms");
        } else {
            startStream();
        }
    }
}
