package io.neurocache.edge.client.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.neurocache.edge.http.Fields;

/**
 * Writes the body of one request with its framing.
 *
 * <p>The caller must not exceed the announced length: the next byte would be the start of another
 * request.
 */
public final class RequestBodyWriter {
    /** Each write that waits takes about 500 bytes, however small it is. */
    private static final int MAX_PENDING_WRITES = 64;

    private enum Framing {
        PLAIN,
        CHUNKED,
        HTTP_2
    }

    private final Channel channel;
    private final Framing framing;
    private int pendingWrites;
    private boolean ended;

    private RequestBodyWriter(Channel channel, Framing framing, long length) {
        this.channel = channel;
        this.framing = framing;
        this.ended = length == 0;
    }

    /** Creates a writer for HTTP/1.1, which sends a body of unknown length in chunks. */
    public RequestBodyWriter(Channel channel, long length) {
        this(channel, length < 0 ? Framing.CHUNKED : Framing.PLAIN, length);
    }

    public static RequestBodyWriter ofHttp2(Channel stream, long length) {
        return new RequestBodyWriter(stream, Framing.HTTP_2, length);
    }

    /** Writes data; takes ownership. */
    public ChannelFuture write(ByteBuf data) {
        int size = data.readableBytes();
        if (framing == Framing.HTTP_2) {
            return track(channel.writeAndFlush(new DefaultHttp2DataFrame(data)));
        }
        if (framing == Framing.PLAIN || size == 0) {
            return track(channel.writeAndFlush(data));
        }
        var _ = channel.write(RequestWriter.chunkLine(channel.alloc(), size));
        var _ = channel.write(data);
        return track(channel.writeAndFlush(RequestWriter.chunkEnd(channel.alloc())));
    }

    public ChannelFuture end(Fields trailers) {
        ended = true;
        Object last =
                switch (framing) {
                    case PLAIN -> Unpooled.EMPTY_BUFFER;
                    case CHUNKED -> RequestWriter.lastChunk(channel.alloc(), trailers);
                    case HTTP_2 ->
                            trailers.count() == 0
                                    ? new DefaultHttp2DataFrame(true)
                                    : new DefaultHttp2HeadersFrame(
                                            RequestSection.addTrailers(
                                                    new DefaultHttp2Headers(false), trailers),
                                            true);
                };
        return track(channel.writeAndFlush(last));
    }

    /** Returns whether the whole body was written, so that another request may follow. */
    public boolean isComplete() {
        return ended && pendingWrites == 0;
    }

    /** Returns how many more writes may wait. Netty limits only their bytes. */
    public int writesLeft() {
        return MAX_PENDING_WRITES - pendingWrites;
    }

    /** Returns whether all data was sent and the origin waits for more from the caller. */
    public boolean waitsForCaller() {
        return !ended && pendingWrites == 0;
    }

    private ChannelFuture track(ChannelFuture write) {
        pendingWrites++;
        return write.addListener(_ -> pendingWrites--);
    }
}
