package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.server.codec.FieldSectionEncoder;
import org.jspecify.annotations.Nullable;

/** Writes the frames of one HTTP/2 or HTTP/3 stream, without flushing. */
interface StreamOutput {
    /** Why a stream is reset. */
    enum End {
        /** The response is complete, and the rest of the request is not needed. */
        UNWANTED,
        /** The request is malformed. */
        MALFORMED,
        /** The response was aborted. */
        ABORTED,
        /** The client is too slow, or holds too much. */
        CANCELLED
    }

    default HttpVersion protocol() {
        return channel() == null ? HttpVersion.HTTP_2 : HttpVersion.HTTP_3;
    }

    /** Returns whether the stream takes more now. If not, {@link StreamInput#writable} follows. */
    boolean isWritable();

    /** Counts bytes of the body that wait to be sent; negative ones have left. */
    default void queued(int bytes) {}

    /** Returns the channel of an HTTP/3 stream. HTTP/2 has none. */
    default @Nullable Channel channel() {
        return null;
    }

    /**
     * Writes a head.
     *
     * @param section names and values, alternating; see {@link FieldSectionEncoder}
     * @param end whether the response ends here
     */
    ChannelFuture head(AsciiString status, AsciiString[] section, boolean end);

    /** Encodes and writes a head. The caller keeps ownership of the block of stored lines. */
    default void head(int status, Fields fields, ByteBuf block, boolean end) {
        AsciiString[] section = FieldSectionEncoder.ofThisLoop().section(fields, block);
        var _ = head(FieldSectionEncoder.status(status), section, end);
    }

    /** Writes part of the body; takes ownership. */
    ChannelFuture data(ByteBuf data, boolean end);

    /** Ends the body with trailers. */
    ChannelFuture trailers(AsciiString[] section);

    /** Returns whether the stream is closed, even if its channel still has unread frames. */
    boolean isClosed();

    /** Flushes pending writes at the end of this event loop iteration. */
    void flushLater();

    /** Stops or resumes reading the request body. HTTP/2 has its window for back-pressure. */
    default void readBody(boolean isWanted) {}

    /** Lets the client send as many more bytes as were passed on. QUIC does that by itself. */
    default void consumed(int bytes) {}

    /** Resets the stream in both directions. */
    void reset(End why);

    /** Ends a stream on which nothing more can be sent. */
    void close();
}
