package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import io.neurocache.base.Check;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import java.util.function.Predicate;

/**
 * A response decoder that rejects what Netty would repair, and shows its connection all bytes
 * before decoding them.
 */
final class ResponseDecoder extends HttpResponseDecoder {
    /** A status line, or the line with the size and extensions of a chunk. */
    private static final int MAX_LINE_BYTES = 8 * 1024;

    /** More than one socket read delivers, so that the listener gets one buffer per read. */
    private static final int MAX_CONTENT_BYTES = 1024 * 1024;

    /** The maximum number of lines in a head or in trailers, including continuation lines. */
    private static final int MAX_LINES = 2 * ResponseCheck.MAX_FIELD_LINES;

    private final Predicate<ByteBuf> mayDecode;
    private boolean answersHead;
    private boolean expectsContent;
    private boolean hasContentLength;

    /** The lines that have been read since the last head or piece of content. */
    private int lines;

    /**
     * Creates the decoder of one connection.
     *
     * @param mayDecode sees the bytes of each read first, and returns false to drop them
     */
    ResponseDecoder(Predicate<ByteBuf> mayDecode) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(ResponseCheck.MAX_HEAD_BYTES)
                        .setMaxChunkSize(MAX_CONTENT_BYTES)
                        .setAllowDuplicateContentLengths(false)
                        .setStrictLineParsing(true)
                        .setUseRfc9112TransferEncoding(true)
                        .setValidateHeaders(true));
        this.mayDecode = mayDecode;
    }

    /**
     * Sets the method of the next request. A response to HEAD has no body, whatever its fields say.
     */
    void expect(String method) {
        answersHead = method.equals("HEAD");
    }

    /** Returns whether there are bytes that belong to no response. */
    boolean hasLeftover() {
        return actualReadableBytes() > 0;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        if (message instanceof ByteBuf bytes && !mayDecode.test(bytes)) {
            ReferenceCountUtil.release(message);
            return;
        }
        super.channelRead(ctx, message);
    }

    /**
     * Passes heads and trailers to Netty one line at a time, so that the number of lines can be
     * limited. Netty copies a whole value for each line that continues it, which takes quadratic
     * time.
     */
    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        int start = in.readerIndex();
        int end = in.writerIndex();
        int lineFeed = expectsContent ? -1 : in.indexOf(start, end, (byte) '\n');
        in.writerIndex(lineFeed < 0 ? end : lineFeed + 1);
        try {
            super.decode(ctx, in, out);
        } finally {
            in.writerIndex(end);
        }
        if (!out.isEmpty()) {
            expectsContent = !(out.getLast() instanceof LastHttpContent);
            lines = 0;
        } else if (in.readerIndex() > start && in.getByte(in.readerIndex() - 1) == '\n') {
            expectsContent = false;
            if (++lines > MAX_LINES) {
                in.readerIndex(end);
                throw new TooLongHttpHeaderException("more than " + MAX_LINES + " field lines");
            }
        }
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        // Netty would read the key of a WebSocket draft of 2010 after a 101.
        return answersHead
                || (message instanceof HttpResponse response && response.status().code() == 101)
                || super.isContentAlwaysEmpty(message);
    }

    /** Netty accepts {@code +200} and any {@code HTTP/x.y}, which RFC 9112 §4 does not allow. */
    @Override
    protected HttpMessage createMessage(String[] words) {
        boolean version = words[0].equals("HTTP/1.1") || words[0].equals("HTTP/1.0");
        boolean status = words[1].length() == 3 && Tokens.digits(words[1], Long.MAX_VALUE) >= 100;
        Check.argument(version && status, "the status line is not HTTP/1.x");
        hasContentLength = false;
        return super.createMessage(words);
    }

    /**
     * Netty skips everything between a space and the colon, so {@code Content-Length x:} would be
     * accepted as a length. In HTTP/1.0 it would also keep only the first of two lengths.
     */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        Check.argument(line[start + length] == ':', "a field name contains a space");
        AsciiString name = super.splitHeaderName(line, start, length);
        if (name.contentEqualsIgnoreCase("Content-Length")) {
            Check.argument(!hasContentLength, "more than one Content-Length");
            hasContentLength = true;
        }
        return name;
    }
}
