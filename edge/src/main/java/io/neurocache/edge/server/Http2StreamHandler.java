package io.neurocache.edge.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;

/** Receives the frames of one HTTP/2 stream. */
final class Http2StreamHandler extends ChannelInboundHandlerAdapter {
    private final StreamInput input;
    private final Http2Output output;

    Http2StreamHandler(StreamInput.Connection connection, Http2Output output) {
        this.output = output;
        this.input = new StreamInput(connection, output);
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
                    output.consumed(frame.padding());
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
            Futures.ignored(ctx.close());
        }
        ReferenceCountUtil.release(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        input.closed();
        output.dropFrames();
    }

    /** Does nothing for protocol errors: the codec sends the error code and closes the channel. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        switch (cause) {
            case Http2Exception _ -> input.rejected();
            case IOException _ -> Futures.ignored(ctx.close());
            default -> input.failed(cause);
        }
    }
}
