package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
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
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.RequestSection;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import java.util.Objects;

/** Sends one request and receives its response on a stream of an {@link Http2OriginConnection}. */
final class Http2OriginStream extends SharedStream {
    /**
     * The number of pending writes at which the stream stops being writable. Netty limits only the
     * payload bytes, but even the smallest pending write uses about 500 bytes of memory.
     */
    private static final int MAX_PENDING_WRITES = 64;

    private final Http2OriginConnection connection;

    private int windowBytes = Http2OriginConnection.MIN_WINDOW_BYTES;

    /**
     * The number of bytes read since the last attempt to grow the window, or since a client last
     * paused the call.
     */
    private int readBytes;

    /** Whether the origin has closed the stream, in which case the node must not reset it. */
    private boolean closedByOrigin;

    Http2OriginStream(Http2OriginConnection connection) {
        super(connection, HttpVersion.HTTP_2);
        this.connection = connection;
    }

    @Override
    Future<? extends Channel> open() {
        return connection.open(this);
    }

    @Override
    ChannelFuture writeHead(Channel stream, Transfer next) {
        long length = next.bodyLength();
        RequestHead head = next.owner().addressedHead();
        Http2Headers section =
                RequestSection.add(new DefaultHttp2Headers(false), head, connection.tls, length);
        ChannelFuture written = stream.write(new DefaultHttp2HeadersFrame(section, length == 0));
        connection.flushLater();
        return written;
    }

    @Override
    void setReading(boolean reading) {
        // Only pauses caused by a client keep the window from growing, because a response that is
        // being cached pauses for every disk write, no matter how fast the disk is.
        if (transfer == null || transfer.waitsForClient()) {
            readBytes = 0;
        }
        super.setReading(reading);
    }

    @Override
    boolean isWritable() {
        return headFlushed
                && !writeBroken
                && channel != null
                && channel.isWritable()
                && pendingWrites < MAX_PENDING_WRITES;
    }

    @Override
    boolean mayBeRefused() {
        return !responseStarted;
    }

    @Override
    void sendBody(ByteBuf data) {
        if (writeBroken || channel == null) {
            data.release();
        } else {
            track(channel.writeAndFlush(new DefaultHttp2DataFrame(data)));
        }
    }

    /**
     * Ends the body and discards its trailers, as RFC 9110 §6.5.1 allows. If nginx receives request
     * trailers, it closes the connection, which would abort the requests of other clients.
     */
    @Override
    void endBody(Fields trailers) {
        bodyEnded = true;
        track(Objects.requireNonNull(channel).writeAndFlush(new DefaultHttp2DataFrame(true)));
    }

    @Override
    void bodyWritten(Future<? super Void> done) {
        super.bodyWritten(done);
        connection.progressed();
        if (transfer != null && pendingWrites == MAX_PENDING_WRITES - 1) {
            transfer.writableAgain();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        responseStarted = true;
        connection.progressed();
        switch (frame) {
            case Http2HeadersFrame headers -> {
                onHeaders(headers.headers(), headers.isEndStream());
                if (headers.isEndStream()) {
                    onEnd();
                }
            }
            case Http2DataFrame data -> {
                boolean last = data.isEndStream();
                onData(data.content());
                if (last) {
                    onEnd();
                }
            }
            default -> ReferenceCountUtil.release(frame);
        }
    }

    /**
     * Handles RST_STREAM, and any GOAWAY indicating that the origin will not process this request.
     * An RST_STREAM can overtake frames that are queued while the call is paused. It is not a
     * failure if its code is NO_ERROR, which an origin may send after a complete response to
     * decline the rest of the request (RFC 9113 §8.1).
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Http2GoAwayFrame) {
            closedByOrigin = true;
            refused("the origin is shutting down");
        } else if (event instanceof Http2ResetFrame reset) {
            closedByOrigin = true;
            if (reset.errorCode() == Http2Error.ENHANCE_YOUR_CALM.code()) {
                // Node.js may reject the following streams too, and closes the connection after
                // 100 such rejections.
                connection.retire();
            }
            if (reset.errorCode() == Http2Error.REFUSED_STREAM.code()) {
                refused("the origin refused the stream");
            } else if (reset.errorCode() != Http2Error.NO_ERROR.code()) {
                broken("the origin reset the stream with error code " + reset.errorCode());
            }
        }
        ReferenceCountUtil.release(event);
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

    @Override
    void pass(Transfer current, ByteBuf data) {
        readBytes += data.readableBytes();
        if (readBytes >= windowBytes && channel instanceof Http2StreamChannel stream) {
            readBytes = 0;
            windowBytes += connection.widen(stream.stream(), windowBytes);
        }
        super.pass(current, data);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        String reason =
                Objects.requireNonNullElse(
                        connection.closeReason(), Http2OriginConnection.CLOSED_BY_ORIGIN);
        if (connection.isViolated()) {
            fail(Kind.MALFORMED, reason);
        } else {
            broken(reason);
        }
    }

    @Override
    void release(Channel stream, boolean reset) {
        connection.readAhead.release(windowBytes - Http2OriginConnection.MIN_WINDOW_BYTES);
        if (channel == null) {
            var _ = stream.close();
        } else if (stream.isActive() && reset && !closedByOrigin) {
            // Send RST_STREAM explicitly, because close() omits it if the end of the request is
            // still blocked by flow control.
            connection.wasReset();
            var _ = stream.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
            var _ = stream.close();
        } else if (stream.isActive()) {
            // Resume reading, because the channel closes automatically once all of its frames have
            // been read.
            stream.config().setAutoRead(true);
        }
    }
}
