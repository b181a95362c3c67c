package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.server.codec.FieldSectionEncoder;
import java.io.IOException;

/** Receives and writes the frames of one HTTP/2 stream. */
final class Http2RequestStream extends ChannelInboundHandlerAdapter implements StreamOutput {
    private static final AsciiString[] STATUSES = new AsciiString[600];

    static {
        for (int status = 100; status < STATUSES.length; status++) {
            STATUSES[status] = AsciiString.cached(Integer.toString(status));
        }
    }

    /** Enough for 160 Mbit/s or more from 100 ms away. */
    private static final int MAX_WINDOW_BYTES = 4 << 20;

    private final Http2StreamChannel channel;
    private final Http2Connection connection;
    private final StreamInput input;
    private int windowBytes = Http2Connection.STREAM_WINDOW_BYTES;
    private long consumedBytes;

    Http2RequestStream(Http2StreamChannel channel, Http2Connection connection) {
        this.channel = channel;
        this.connection = connection;
        this.input = new StreamInput(connection.streams, this);
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public boolean isClosed() {
        return !channel.parent().isActive() || channel.stream().state() == Http2Stream.State.CLOSED;
    }

    @Override
    public ChannelFuture head(int status, Fields fields, ByteBuf block, boolean end) {
        AsciiString[] section = FieldSectionEncoder.ofThisLoop().section(fields, block);
        Http2Headers headers =
                ReadOnlyHttp2Headers.serverHeaders(false, statusText(status), section);
        return channel.write(new DefaultHttp2HeadersFrame(headers, end));
    }

    static AsciiString statusText(int status) {
        return status < STATUSES.length
                ? STATUSES[status]
                : new AsciiString(Integer.toString(status));
    }

    @Override
    public ChannelFuture data(ByteBuf data, boolean end) {
        connection.sentData();
        return channel.write(new DefaultHttp2DataFrame(data, end));
    }

    @Override
    public ChannelFuture end(Fields trailers) {
        if (trailers.count() == 0) {
            return data(Unpooled.EMPTY_BUFFER, true);
        }
        AsciiString[] section =
                FieldSectionEncoder.ofThisLoop().section(trailers, Unpooled.EMPTY_BUFFER);
        Http2Headers headers = ReadOnlyHttp2Headers.trailers(false, section);
        return channel.write(new DefaultHttp2HeadersFrame(headers, true));
    }

    @Override
    public void flushLater() {
        connection.flush.schedule();
    }

    /**
     * Does nothing. The window applies back-pressure, whereas Netty would queue any number of
     * frames for a channel that does not read.
     */
    @Override
    public void readBody(boolean isWanted) {}

    /** Also doubles the window whenever all of it has been used, while memory is plentiful. */
    @Override
    public void consumed(int bytes) {
        var _ = channel.write(new DefaultHttp2WindowUpdateFrame(bytes));
        consumedBytes += bytes;
        if (consumedBytes >= windowBytes
                && windowBytes < MAX_WINDOW_BYTES
                && connection.growWindow(channel, windowBytes)) {
            consumedBytes = 0;
            windowBytes *= 2;
        }
        flushLater();
    }

    @Override
    public void reset(End why) {
        if (channel.isActive()) {
            Http2Error error =
                    switch (why) {
                        case UNWANTED -> Http2Error.NO_ERROR;
                        case MALFORMED -> Http2Error.PROTOCOL_ERROR;
                        case ABORTED -> Http2Error.INTERNAL_ERROR;
                        case CANCELLED -> Http2Error.CANCEL;
                    };
            Http2FrameStream stream = channel.stream();
            var _ = channel.writeAndFlush(new DefaultHttp2ResetFrame(error).stream(stream));
            if (why == End.CANCELLED) {
                connection.dropFrames(channel);
            }
            var _ = channel.close();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        input.opened();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        switch (msg) {
            case Http2HeadersFrame frame -> {
                input.headers(frame.headers());
                if (frame.isEndStream()) {
                    input.ended();
                } else {
                    input.headRead(false);
                }
            }
            case Http2DataFrame frame -> {
                boolean last = frame.isEndStream();
                if (frame.padding() > 0) {
                    consumed(frame.padding());
                }
                input.data(frame.content());
                if (last) {
                    input.ended();
                }
            }
            default -> ReferenceCountUtil.release(msg);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        input.writable();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Http2ResetFrame) {
            input.cancelled();
            var _ = ctx.close();
        }
        ReferenceCountUtil.release(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        input.closed();
        // No client is charged for them once the stream is closed.
        connection.dropFrames(channel);
    }

    /** Does nothing for protocol errors: the codec sends the error code and closes the channel. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        switch (cause) {
            case Http2Exception _ -> input.rejected();
            case IOException _ -> {
                var _ = ctx.close();
            }
            default -> input.failed(cause);
        }
    }
}
