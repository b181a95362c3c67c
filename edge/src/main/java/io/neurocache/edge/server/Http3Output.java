package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.server.MemoryBudget.Share;

/** Writes the frames of an HTTP/3 request stream. */
final class Http3Output implements StreamOutput {
    /** The size of the hash table that Netty keeps beside the field list. It is not used here. */
    private static final int BUCKETS = 2;

    private final QuicStreamChannel channel;
    private final FlushConsolidator flush;
    private final QuicBuffers buffers;

    Http3Output(QuicStreamChannel channel, Share share, QuicBuffers buffers) {
        this.channel = channel;
        this.buffers = buffers;
        this.flush = new FlushConsolidator(channel, share);
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable() && buffers.mayWrite(channel);
    }

    @Override
    public boolean isClosed() {
        return !channel.parent().isActive();
    }

    @Override
    public ChannelFuture head(int status, Fields fields, ByteBuf block, boolean end) {
        Http3Headers headers = new DefaultHttp3Headers(false, BUCKETS);
        headers.status(Http2Output.statusText(status));
        add(headers, FieldSectionEncoder.ofThisLoop().section(fields, block));
        return ended(channel.write(new DefaultHttp3HeadersFrame(headers)), end);
    }

    private static void add(Http3Headers headers, AsciiString[] section) {
        for (int i = 0; i < section.length; i += 2) {
            headers.add(section[i], section[i + 1]);
        }
    }

    /** Sends FIN after the last frame has been written to the connection. */
    private static ChannelFuture ended(ChannelFuture written, boolean end) {
        return end ? written.addListener(QuicStreamChannel.SHUTDOWN_OUTPUT) : written;
    }

    /**
     * Writes a DATA frame. The buffer is passed as a slice: Netty's codec joins it with the frame
     * header in a FixedCompositeByteBuf, which as of 4.2.18 ignores the reader index of its parts
     * when converted to NIO buffers, as QUIC does.
     */
    @Override
    public ChannelFuture data(ByteBuf data, boolean end) {
        return ended(channel.write(new DefaultHttp3DataFrame(data.slice())), end);
    }

    @Override
    public ChannelFuture end(Fields trailers) {
        if (trailers.count() == 0) {
            return data(Unpooled.EMPTY_BUFFER, true);
        }
        Http3Headers headers = new DefaultHttp3Headers(false, BUCKETS);
        add(headers, FieldSectionEncoder.ofThisLoop().section(trailers, Unpooled.EMPTY_BUFFER));
        return ended(channel.write(new DefaultHttp3HeadersFrame(headers)), true);
    }

    @Override
    public void flushLater() {
        flush.schedule();
    }

    @Override
    public void readBody(boolean isWanted) {
        if (channel.config().isAutoRead() != isWanted) {
            channel.config().setAutoRead(isWanted);
        }
    }

    /** Does nothing: the QUIC library opens and grows the window as the stream is read. */
    @Override
    public void consumed(int bytes) {}

    @Override
    public void reset(End why) {
        Http3ErrorCode error =
                switch (why) {
                    case UNWANTED -> Http3ErrorCode.H3_NO_ERROR;
                    case MALFORMED -> Http3ErrorCode.H3_MESSAGE_ERROR;
                    case ABORTED -> Http3ErrorCode.H3_INTERNAL_ERROR;
                    case CANCELLED -> Http3ErrorCode.H3_REQUEST_CANCELLED;
                };
        Futures.ignored(channel.shutdownInput(error.code()));
        if (why != End.UNWANTED) {
            Futures.ignored(channel.shutdownOutput(error.code()));
            Futures.ignored(channel.close());
        }
    }
}
