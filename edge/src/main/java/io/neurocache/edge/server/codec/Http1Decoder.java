package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestCheck.Rejected;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.Upgrades;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.ServerLimits;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 decoder that adds strict parsing to Netty's. {@link HeadParser} reads the heads.
 * Netty sees only valid heads of requests with a body, to find the end of that body. Confined to
 * the event loop.
 *
 * <p>A head becomes a {@link Request}, or a {@link Rejected} after which all input is discarded.
 *
 * <p>Nothing is decoded before the connection requests it. Pipelined requests wait as bytes: at
 * most {@link #MAX_AHEAD_BYTES} plus one read.
 */
public final class Http1Decoder extends HttpRequestDecoder {
    private static final int MAX_AHEAD_BYTES = 64 << 10;
    private static final int MAX_CHUNK_BYTES = 64 << 10;

    private static final byte LF = '\n';

    /** What the connection is ready for. */
    public interface Demand {
        /** Whether the next request may be decoded. */
        boolean wantsHead();

        /**
         * Whether the event loop has time for another request of this client. If not, the
         * connection calls {@link Http1Decoder#resume} when it has.
         */
        boolean takeTurn();

        /** Whether more of the body may be decoded. */
        boolean wantsBody();
    }

    /**
     * A valid request.
     *
     * @param bodyLength 0 without a body, -1 if it is chunked
     * @param keepAlive whether the client wants to keep the connection open
     * @param upgrade the protocols to which the client may switch; empty for none
     */
    public record Request(
            RequestHead head,
            HttpVersion version,
            long bodyLength,
            boolean keepAlive,
            String upgrade) {}

    private final Demand demand;
    private final HeadParser parser;
    private final String scheme;
    private final ServerLimits limits;
    private boolean inBody;
    private boolean inTrailers;

    /** The length of a line of a chunked body that has no end yet; 0 if no line is incomplete. */
    private int unfinishedBytes;

    /** How much of that line is known to have no end. */
    private int scannedBytes;

    private boolean discarding;
    private boolean decoding;
    private boolean tunnel;

    /** The size to which Netty's buffer for lines may have grown. It never shrinks. */
    private int lineBufferBytes;

    /** The field lines that Netty has parsed since a head began or ended. */
    private int fieldLines;

    private @Nullable ChannelHandlerContext context;

    public Http1Decoder(Demand demand, ServerLimits limits, boolean secure) {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(limits.uriBytes() + 64)
                        .setMaxHeaderSize(limits.headerBytes() + limits.uriBytes())
                        .setMaxChunkSize(MAX_CHUNK_BYTES)
                        .setStrictLineParsing(true)
                        .setUseRfc9112TransferEncoding(true));
        this.demand = demand;
        this.limits = limits;
        this.scheme = secure ? "https" : "http";
        this.parser = new HeadParser(limits);
    }

    /** Continues with bytes that have already arrived, after the demand has increased. */
    public void resume() throws Exception {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        ctx.channel().config().setAutoRead(true);
        if (!decoding) {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        }
    }

    /** Returns the memory that the decoder holds. An incomplete head is in it twice. */
    public long heldBytes() {
        long fields = (long) MemoryBudget.FIELD_BYTES * (parser.fieldCount() + fieldLines);
        return (long) internalBuffer().capacity() + parser.length() + fields + lineBufferBytes;
    }

    /** Limits the number of trailer fields, which Netty only limits in bytes. */
    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++fieldLines > RequestCheck.MAX_FIELD_LINES) {
            throw new TooLongHttpHeaderException("too many trailer fields");
        }
        return super.splitHeaderName(line, start, length);
    }

    public void discard() {
        discarding = true;
    }

    /** From now on, passes all bytes on as they are. They are no longer HTTP. */
    public void startTunnel() {
        tunnel = true;
    }

    /** Returns what has been read of a head that is incomplete or was rejected. */
    public RequestHead unfinishedHead() {
        RequestHead read = parser.received(scheme);
        String host = Objects.requireNonNullElse(read.fields().first("Host"), "");
        return new RequestHead(read.method(), scheme, host, read.target(), read.fields());
    }

    /** Returns the HTTP version of that head. */
    public HttpVersion httpVersion() {
        return parser.version();
    }

    /** Returns whether a head has started and is incomplete. */
    public boolean headStarted() {
        return !inBody && parser.started();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object input) throws Exception {
        boolean outer = decoding;
        decoding = true;
        try {
            super.channelRead(ctx, input);
        } finally {
            decoding = outer;
        }
        if (!demand.wantsHead()
                && !demand.wantsBody()
                && !discarding
                && (tunnel || actualReadableBytes() > MAX_AHEAD_BYTES)) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    /**
     * Prevents the superclass from reading on with autoRead off when a read produced no message.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (ctx.channel().config().isAutoRead()) {
            super.channelReadComplete(ctx);
        } else {
            discardSomeReadBytes();
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (discarding) {
            in.skipBytes(in.readableBytes());
        } else if (tunnel) {
            // Not only on demand: bytes that are still here when the client has finished are lost.
            out.add(in.readRetainedSlice(in.readableBytes()));
        } else if (inBody) {
            if (demand.wantsBody()) {
                decodeBody(ctx, in, out);
            }
        } else if (demand.wantsHead() && demand.takeTurn()) {
            decodeHead(ctx, in, out);
        }
    }

    private void decodeBody(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        int start = in.readerIndex();
        // Netty searches a line from its start each time, and copies a value for each fold. Both
        // would take quadratic time. Only Netty checks the length of the line, so it must get to
        // see it now and then.
        if (in.readableBytes() < 2 * unfinishedBytes
                && in.indexOf(start + scannedBytes, in.writerIndex(), LF) < 0) {
            scannedBytes = in.readableBytes();
            return;
        }
        if (inTrailers && hasFoldedLine(in)) {
            LastHttpContent failed = new DefaultLastHttpContent();
            failed.setDecoderResult(
                    DecoderResult.failure(new DecoderException("a folded trailer")));
            discarding = true;
            in.skipBytes(in.readableBytes());
            out.add(failed);
            return;
        }
        super.decode(ctx, in, out);
        unfinishedBytes = out.isEmpty() && in.readerIndex() == start ? in.readableBytes() : 0;
        scannedBytes = unfinishedBytes;
        if (out.isEmpty()) {
            inTrailers |= isLastChunk(in, start);
        } else if (out.getLast() instanceof LastHttpContent) {
            inBody = false;
            inTrailers = false;
            fieldLines = 0;
        }
    }

    /** Returns whether the line that was read from an index has the chunk size 0. */
    private static boolean isLastChunk(ByteBuf in, int start) {
        int at = start;
        while (at < in.readerIndex() && in.getByte(at) == '0') {
            at++;
        }
        return at > start && at < in.readerIndex() && !HexFormat.isHexDigit(in.getByte(at));
    }

    /** Returns whether a trailer is continued on another line (RFC 9112 §5.2). */
    private static boolean hasFoldedLine(ByteBuf in) {
        int line = in.readerIndex();
        while (line < in.writerIndex()) {
            if (Tokens.isBlank(in.getByte(line))) {
                return true;
            }
            int end = in.indexOf(line, in.writerIndex(), LF);
            // An empty line ends the trailers.
            line = end <= line + 1 ? in.writerIndex() : end + 1;
        }
        return false;
    }

    private void decodeHead(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws Exception {
        if (!parser.parse(in)) {
            return;
        }
        HttpVersion version = parser.version();
        Rejected malformed = parser.rejected();
        switch (malformed == null ? limits.check(version, parser.received(scheme)) : malformed) {
            case Rejected rejected -> reject(rejected, in, out);
            case RequestCheck.Accepted valid when valid.contentLength() == 0 -> {
                in.skipBytes(parser.length());
                out.add(request(valid, version));
            }
            case RequestCheck.Accepted valid -> headWithBody(ctx, request(valid, version), in, out);
        }
        if (!discarding) {
            parser.reset();
        }
    }

    private void headWithBody(
            ChannelHandlerContext ctx, Request request, ByteBuf in, List<Object> out)
            throws Exception {
        int headEnd = in.readerIndex() + parser.length();
        in.skipBytes(parser.headStart());
        super.decode(ctx, in, out);
        DecoderResult result =
                out.size() == 1 && out.getFirst() instanceof HttpRequest seen
                        ? seen.decoderResult()
                        : DecoderResult.UNFINISHED;
        out.clear();
        if (!result.isSuccess() || in.readerIndex() != headEnd) {
            reject(new Rejected(400, "the head is malformed"), in, out);
            return;
        }
        // Chunk extensions and trailers may be as long as a head.
        int lineBytes =
                request.bodyLength() < 0
                        ? limits.headerBytes() + limits.uriBytes()
                        : parser.length();
        lineBufferBytes = Math.max(lineBufferBytes, 2 * lineBytes);
        fieldLines = 0;
        inBody = true;
        out.add(request);
    }

    private void reject(Rejected rejected, ByteBuf in, List<Object> out) {
        discarding = true;
        in.skipBytes(in.readableBytes());
        out.add(rejected);
    }

    /** Evaluates the options of the connection (RFC 9112 §9.3, RFC 9110 §7.8). */
    private static Request request(RequestCheck.Accepted valid, HttpVersion version) {
        RequestHead head = valid.head();
        String connection = head.fields().combined("Connection");
        boolean version11 = version == HttpVersion.HTTP_1_1;
        // Browsers send the default, which need not be parsed.
        List<String> options =
                connection == null || (version11 && connection.equals("keep-alive"))
                        ? List.of()
                        : Tokens.list(Tokens.lower(connection));
        boolean keepAlive =
                !options.contains("close") && (version11 || options.contains("keep-alive"));
        boolean mayUpgrade =
                version11 && options.contains("upgrade") && !head.method().equals("HEAD");
        String upgrade = mayUpgrade ? Upgrades.allowed(head.fields()) : "";
        return new Request(head, version, valid.contentLength(), keepAlive, upgrade);
    }
}
