package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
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
 * A strict HTTP/1.1 response decoder that rejects malformed input that Netty would otherwise
 * tolerate. It also lets the connection inspect all incoming bytes before they are decoded.
 *
 * <p>A status, header or trailer line may end with a bare line feed, because embedded devices and
 * CGI programs send such lines (RFC 9112 §2.2). Chunk framing always requires CRLF.
 */
final class ResponseDecoder extends HttpResponseDecoder {
    /** The maximum length of a status line, or of a chunk's size line including its extensions. */
    private static final int MAX_LINE_BYTES = 8 * 1024;

    /**
     * The maximum size of a decoded piece of the body. It is larger than any single socket read, so
     * that the listener receives one buffer per read.
     */
    private static final int MAX_CONTENT_BYTES = 1024 * 1024;

    /** The maximum number of lines in a header or trailer section, including continuation lines. */
    private static final int MAX_LINES = 2 * ResponseCheck.MAX_FIELD_LINES;

    private final Predicate<ByteBuf> mayDecode;
    private boolean answersHead;
    private boolean expectsContent;
    private boolean hasTransferEncoding;
    private boolean hasBareLineFeed;

    /**
     * The number of lines read since the decoder last produced a header section or a piece of the
     * body.
     */
    private int lines;

    /**
     * Creates a decoder for one connection.
     *
     * @param mayDecode inspects the bytes of each read before they are decoded, and returns false
     *     to discard them
     */
    ResponseDecoder(Predicate<ByteBuf> mayDecode) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(ResponseCheck.MAX_HEAD_BYTES)
                        .setMaxChunkSize(MAX_CONTENT_BYTES)
                        .setAllowDuplicateContentLengths(false)
                        .setStrictLineParsing(false)
                        .setUseRfc9112TransferEncoding(true)
                        .setValidateHeaders(true));
        this.mayDecode = mayDecode;
    }

    /**
     * Sets the method of the next request. The decoder needs it because a response to HEAD has no
     * body, regardless of its headers.
     */
    void expect(String method) {
        answersHead = method.equals("HEAD");
    }

    /**
     * Returns whether the last response ended unambiguously, so that the connection can be reused.
     * The end is ambiguous if more bytes follow, or if a line ended with a bare line feed. That
     * line feed may have been injected into a header value, and the rest of the real response would
     * then be mistaken for the next response.
     */
    boolean mayDecodeAnother() {
        return actualReadableBytes() == 0 && !hasBareLineFeed;
    }

    /**
     * Returns whether the current response arrived with a {@code Transfer-Encoding} header. Netty
     * removes that header from responses that cannot have a body.
     */
    boolean hasTransferEncoding() {
        return hasTransferEncoding;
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
     * Passes headers and trailers to Netty one line at a time, so that the number of lines can be
     * limited. The limit is needed because Netty copies the entire header value for each
     * continuation line, resulting in quadratic running time.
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
        hasBareLineFeed |= isBare(in, start, lineFeed) && !hasBodyBytes(out);
        if (!out.isEmpty()) {
            expectsContent = !(out.getLast() instanceof LastHttpContent);
            lines = 0;
        } else if (in.readerIndex() > start && in.getByte(in.readerIndex() - 1) == '\n') {
            expectsContent = false;
            if (++lines > MAX_LINES) {
                in.readerIndex(end);
                throw new TooLongHttpHeaderException("more than " + MAX_LINES + " header lines");
            }
        }
    }

    private static boolean isBare(ByteBuf in, int lineStart, int lineFeed) {
        return lineFeed >= 0 && (lineFeed == lineStart || in.getByte(lineFeed - 1) != '\r');
    }

    private static boolean hasBodyBytes(List<Object> decoded) {
        return !decoded.isEmpty()
                && decoded.getFirst() instanceof HttpContent piece
                && piece.content().isReadable();
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
        // Treat a 101 as having no body. Otherwise, Netty would try to read the handshake key
        // defined by an obsolete 2010 WebSocket draft.
        return answersHead
                || (message instanceof HttpResponse response && response.status().code() == 101)
                || super.isContentAlwaysEmpty(message);
    }

    /**
     * Validates the status line strictly (RFC 9112 §4), because Netty would accept a status such as
     * {@code +200} and any version of the form {@code HTTP/x.y}.
     */
    @Override
    protected HttpMessage createMessage(String[] words) {
        boolean version = words[0].equals("HTTP/1.1") || words[0].equals("HTTP/1.0");
        boolean status = words[1].length() == 3 && Tokens.digits(words[1], Long.MAX_VALUE) >= 100;
        Check.argument(version && status, "the status line is not valid HTTP/1.0 or HTTP/1.1");
        hasTransferEncoding = false;
        return super.createMessage(words);
    }

    /**
     * Rejects header names that contain a space. Netty skips everything between a space and the
     * colon, so it would accept {@code Content-Length x:} as a length.
     */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        Check.argument(line[start + length] == ':', "a header name contains a space");
        AsciiString name = super.splitHeaderName(line, start, length);
        hasTransferEncoding |= name.contentEqualsIgnoreCase("Transfer-Encoding");
        return name;
    }
}
