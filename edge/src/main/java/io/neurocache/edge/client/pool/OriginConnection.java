package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 connection to an origin. It is the last handler in its channel's pipeline, and moves
 * through the following states.
 *
 * <pre>
 *   from    to      cause
 *   IDLE    HEAD    a request is written
 *   HEAD    BODY    the final response headers arrive, or a 101 response opens a tunnel
 *   BODY    ENDED   the last byte of the response arrives, and the connection is reusable
 *   ENDED   IDLE    the read that delivered the last byte finishes without extra bytes
 *   any     CLOSED  a failure, timeout, cancellation or disconnect, or unexpected bytes
 * </pre>
 *
 * <p>The ENDED state exists to detect extra bytes that are already in the socket when an origin
 * sends more than its {@code Content-Length}. A connection with unread bytes is never reused.
 *
 * <p>A request can leave per-connection state behind at the origin, such as an NTLM login, or an
 * unread body that the origin will parse as the next request. In that case, the connection is
 * either closed or reserved for transfers with the same {@link Transfer#reservation}.
 */
final class OriginConnection extends OriginExchange {
    /** The states of a connection, as described in the class documentation. */
    private enum Phase {
        IDLE,
        HEAD,
        BODY,
        ENDED,
        CLOSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(OriginConnection.class);

    /**
     * The idle time after which a connection is no longer used for requests that cannot be retried.
     * This limit applies if the origin specifies no keep-alive timeout. Servers keep idle
     * connections open for at least twice this long, except for those flagged by {@link
     * #closesEarly}.
     */
    private static final long SURELY_OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ConnectionOwner owner;
    private final ConnectionContext context;
    private final Channel channel;
    private final ResponseDecoder decoder;
    private final boolean tls;
    private final long createdNanos;

    private Phase phase = Phase.IDLE;
    private boolean used;

    /**
     * Whether this connection counts against the pool's limits, so that the pool must be notified
     * when it closes.
     */
    private boolean counted;

    /**
     * The key that a transfer needs in order to reuse this connection, or null if any transfer may
     * reuse it.
     */
    private @Nullable Object reservation;

    private String serverName = "";

    private AtomicBoolean closesEarly = new AtomicBoolean();
    private long idleSinceNanos;

    private boolean isChunked;
    private boolean keepAlive;
    private boolean mayHaveUnreadBody;
    private long idleNanos;
    private long surelyOpenNanos;
    private boolean skipsInterimEnd;

    private boolean closeNotified;
    private boolean readBroken;

    /** Creates a connection and appends its handlers to the channel's pipeline. */
    OriginConnection(
            ConnectionOwner owner, ConnectionContext context, Channel channel, boolean tls) {
        super(context.loop());
        this.owner = owner;
        this.context = context;
        this.channel = channel;
        this.tls = tls;
        this.decoder = new ResponseDecoder(this::bytesArrived);
        this.createdNanos = context.nanoTime();
        channel.pipeline().addLast(decoder, this);
    }

    @Override
    void send(Transfer next) {
        RequestHead head = next.owner().addressedHead();
        counted = true;
        phase = Phase.HEAD;
        idleNanos = 0;
        decoder.expect(head.method());
        isChunked = next.bodyLength() < 0;
        reservation = next.reservation();
        serverName = next.serverName();
        closesEarly = next.destination().closesEarly();
        // If the server closes idle connections early, a single idle connection is enough to detect
        // a change in that behavior.
        boolean isSurplus = closesEarly.get() && !next.isRepeatable() && owner.hasIdle();
        keepAlive = next.mayKeepConnection() && (isLogin() || !isSurplus);
        ByteBuf bytes = RequestWriter.head(channel.alloc(), head, next.bodyLength(), keepAlive);
        channel.writeAndFlush(bytes)
                .addListener(done -> {
                    if (transfer == next && done.isSuccess()) {
                        headWritten(next);
                    } else if (transfer == next) {
                        fail(Kind.CLOSED, "the connection closed before the request was sent");
                    }
                });
    }

    @Override
    boolean isReused() {
        return used;
    }

    /**
     * Returns whether the connection is reserved for the given key. A null key matches only an
     * unreserved connection.
     */
    boolean isReservedFor(@Nullable Object wanted) {
        return Objects.equals(reservation, wanted);
    }

    /**
     * Returns whether a transfer can safely use this connection. The TLS server names must match.
     * In addition, a request that cannot be retried needs a connection that the origin is unlikely
     * to be closing.
     */
    boolean suits(Transfer next) {
        if (!serverName.equals(next.serverName())) {
            return false;
        }
        if (closesEarly.get() && !isEarly()) {
            closesEarly.set(false);
        }
        boolean isSurelyOpen = !closesEarly.get() && idleForNanos() < surelyOpenNanos;
        // Skip the TCP state check for retryable requests, because a system call for every request
        // would cost more than an occasional retry.
        return (next.isRepeatable() && !isLogin())
                || ((isLogin() || isSurelyOpen) && TcpState.isEstablished(channel));
    }

    private long idleForNanos() {
        return context.nanoTime() - idleSinceNanos;
    }

    /**
     * Returns whether the last response ended so recently that a typical server's idle timeout
     * cannot have expired yet.
     */
    private boolean isEarly() {
        return used && idleForNanos() < 2 * SURELY_OPEN_NANOS;
    }

    private boolean isLogin() {
        return reservation != null && !isReservedFor(Transfer.WITH_BODY);
    }

    /**
     * Returns whether the connection is ready for another request and has not reached its maximum
     * age. Authenticated connections have no maximum age, because closing them would end the login.
     */
    boolean isUsable() {
        boolean isOld =
                !isLogin()
                        && context.nanoTime() - createdNanos >= context.limits().maxAge().toNanos();
        return phase == Phase.IDLE && !isOld && channel.isActive();
    }

    /** Starts the timer that closes the connection unless it is reused within its idle timeout. */
    void closeAfterIdle() {
        silence.start(idleNanos);
    }

    @Override
    void close() {
        silence.stop();
        if ((transfer != null || mayHaveUnreadBody) && phase != Phase.CLOSED && channel.isOpen()) {
            // Close with a TCP reset. A graceful close would make an aborted tunnel look complete,
            // and would tie up the local port in TIME_WAIT.
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        phase = Phase.CLOSED;
        transfer = null;
        var _ = channel.close();
        if (counted) {
            counted = false;
            owner.closed(this);
        }
    }

    @Override
    void setReading(boolean reading) {
        silence.progressed();
        channel.config().setAutoRead(reading);
    }

    @Override
    boolean isWritable() {
        return headFlushed && !writeBroken && channel.isWritable();
    }

    @Override
    void sendBody(ByteBuf data) {
        if (writeBroken) {
            data.release();
        } else if (isChunked && data.isReadable()) {
            var _ = channel.write(RequestWriter.chunkLine(channel.alloc(), data.readableBytes()));
            var _ = channel.write(data);
            track(channel.writeAndFlush(RequestWriter.chunkEnd(channel.alloc())));
        } else {
            track(channel.writeAndFlush(data));
        }
    }

    @Override
    void endBody(Fields trailers) {
        bodyEnded = true;
        ChannelFuture ended =
                channel.writeAndFlush(
                        isChunked
                                ? RequestWriter.lastChunk(channel.alloc(), trailers)
                                : Unpooled.EMPTY_BUFFER);
        track(ended);
        if (framing == ResponseFraming.TUNNEL) {
            ended.addListener(_ -> shutdownOutput());
        }
    }

    private void shutdownOutput() {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler != null) {
            var _ = handler.closeOutbound();
        } else if (channel instanceof DuplexChannel duplex && !duplex.isInputShutdown()) {
            var _ = duplex.shutdownOutput();
        } else {
            var _ = channel.close();
        }
    }

    @Override
    void bodyWritten(Future<? super Void> done) {
        super.bodyWritten(done);
        if (writeBroken && channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
            var _ = channel.close();
        }
    }

    /**
     * Inspects incoming bytes before they are decoded.
     *
     * @return true to decode the bytes, or false if the connection has been closed
     */
    private boolean bytesArrived(ByteBuf bytes) {
        if (!bytes.isReadable()) {
            return true;
        }
        if (phase == Phase.CLOSED) {
            return false;
        }
        if (phase == Phase.IDLE || phase == Phase.ENDED) {
            close();
            return false;
        }
        if (phase == Phase.BODY) {
            silence.progressed();
        }
        boolean first = !responseStarted;
        responseStarted = true;
        if (!headFlushed) {
            fail(Kind.MALFORMED, "received data before the request was sent");
            return false;
        }
        if (first && bytes.getByte(bytes.readerIndex()) != 'H') {
            fail(Kind.MALFORMED, "the response does not start with a status line");
            return false;
        }
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (transfer == null) {
            ReferenceCountUtil.release(message);
            if (phase == Phase.ENDED || phase == Phase.IDLE) {
                close();
            }
        } else if (message instanceof HttpResponse response) {
            onHead(transfer, response);
        } else if (message instanceof HttpContent content) {
            onContent(transfer, content);
        } else if (message instanceof ByteBuf bytes && framing == ResponseFraming.TUNNEL) {
            transfer.passData(bytes);
        } else {
            ReferenceCountUtil.release(message);
            fail(Kind.MALFORMED, "the response is not HTTP/1.1");
        }
    }

    private void onHead(Transfer current, HttpResponse response) {
        if (response.decoderResult().isFailure()) {
            malformed(response.decoderResult());
            return;
        }
        Fields fields = Fields.copyOf(response.headers().iteratorCharSequence());

        boolean http10 = response.protocolVersion().text().equals("HTTP/1.0");
        HttpVersion httpVersion = http10 ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
        int status = response.status().code();
        ResponseCheck.Result result =
                RequestWriter.isUpgrade(current.head())
                        ? ResponseCheck.checkUpgrade(
                                current.head().fields(), httpVersion, status, fields)
                        : ResponseCheck.check(httpVersion, status, fields);
        switch (result) {
            case ResponseCheck.Rejected(String reason) -> fail(Kind.MALFORMED, reason);
            case ResponseCheck.Accepted(ResponseHead head) -> {
                if (status == 101) {
                    onTunnel(current, head);
                } else if (status < 200) {
                    skipsInterimEnd = true;
                    onInterim(current, head);
                } else {
                    onFinal(current, head, http10);
                }
            }
        }
    }

    /** Handles a 101 response by turning the connection into a bidirectional tunnel. */
    private void onTunnel(Transfer current, ResponseHead head) {
        if (!isRequestComplete()) {
            fail(
                    Kind.MALFORMED,
                    "the origin switched protocols (101) before the request body was complete");
            return;
        }
        // Allow half-closure only without TLS. With TLS, both directions end when the origin closes
        // its side.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, !tls);
        skipsInterimEnd = true;
        framing = ResponseFraming.TUNNEL;
        isChunked = false;
        bodyEnded = false;
        phase = Phase.BODY;
        silence.progressed();
        startStream();
        current.openTunnel();
        current.owner().onResponse(head, -1);
    }

    private void onFinal(Transfer current, ResponseHead head, boolean http10) {
        framing = ResponseFraming.of(current.head().method(), head);
        if (head.status() == 408 && used && current.mayRepeatNow()) {
            // Treat the 408 as a closed connection, because some servers send it when they close an
            // idle connection (RFC 9110 §15.5.9).
            responseStarted = false;
            fail(Kind.CLOSED, "the idle connection timed out");
            return;
        }
        // An origin that responds early, or with a redirect or an error, may not have read the
        // request body.
        mayHaveUnreadBody =
                isReservedFor(Transfer.WITH_BODY) && (!isRequestComplete() || head.status() >= 300);
        mayHaveUnreadBody |= announcesForbiddenBody(current.head().method(), head);
        keepAlive = keepAlive && !mayHaveUnreadBody && framing.keepsConnection(head, http10);
        idleNanos =
                ResponseFraming.idleNanos(head.fields(), context.limits().idleTimeout().toNanos());
        surelyOpenNanos = ResponseFraming.idleNanos(head.fields(), SURELY_OPEN_NANOS);
        phase = Phase.BODY;
        passHead(current, head, ResponseFraming.bodyLength(current.head().method(), head));
    }

    /**
     * Returns whether a response announces a body even though its status or the request method does
     * not allow one. A faulty origin may send that body later, where it would be mistaken for the
     * next response.
     */
    private boolean announcesForbiddenBody(String method, ResponseHead head) {
        if (!ResponseFraming.isBodyless(method, head)) {
            return false;
        }
        String length = head.fields().first("Content-Length");
        return decoder.hasTransferEncoding() || (length != null && !length.equals("0"));
    }

    private void onContent(Transfer current, HttpContent content) {
        if (content.decoderResult().isFailure()) {
            content.release();
            malformed(content.decoderResult());
            return;
        }
        if (content instanceof LastHttpContent && skipsInterimEnd) {
            skipsInterimEnd = false;
            content.release();
            return;
        }
        if (content.content().isReadable()) {
            current.passData(content.content());
        } else {
            content.release();
        }
        if (transfer == current && content instanceof LastHttpContent last) {
            onLast(current, last);
        }
    }

    private void onLast(Transfer current, LastHttpContent last) {
        Fields trailers = Fields.copyOf(last.trailingHeaders().iteratorCharSequence());
        if (trailers.count() > ResponseCheck.MAX_FIELD_LINES) {
            fail(
                    Kind.MALFORMED,
                    "more than "
                            + ResponseCheck.MAX_FIELD_LINES
                            + " trailer lines in the response");
            return;
        }
        if (framing.endsWithConnection() && !endedCleanly()) {
            fail(Kind.TRUNCATED, "the connection failed before the end of the body");
            return;
        }
        silence.pause();
        transfer = null;
        used = true;
        boolean reusable =
                keepAlive
                        && !isStream
                        && idleNanos > 0
                        && isRequestComplete()
                        && !readBroken
                        && !writeBroken
                        && decoder.mayDecodeAnother();
        if (reusable) {
            phase = Phase.ENDED;
            idleSinceNanos = context.nanoTime();
            channel.eventLoop().execute(this::settle);
        } else {
            close();
        }
        current.owner().onComplete(trailers);
    }

    /**
     * Returns whether the origin closed the connection cleanly, which is required for a
     * close-delimited body to count as complete. Tunnels do not need a TLS {@code close_notify},
     * because many origins omit it and the tunneled protocol marks its own end.
     */
    private boolean endedCleanly() {
        return !readBroken && (!tls || closeNotified || framing == ResponseFraming.TUNNEL);
    }

    /**
     * Returns the connection to the pool. This runs after the read that delivered the last byte of
     * the response, so any extra bytes have already been detected.
     */
    private void settle() {
        if (phase == Phase.ENDED) {
            phase = Phase.IDLE;
            channel.config().setAutoRead(true);
            owner.released(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslCloseCompletionEvent closed) {
            closeNotified = closed.isSuccess();
            var _ = channel.close();
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            if (transfer == null || isRequestComplete() || writeBroken) {
                var _ = channel.close();
            } else {
                transfer.passHalfClose();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (phase != Phase.CLOSED && phase != Phase.BODY && isEarly()) {
            closesEarly.set(true);
        }
        if (phase == Phase.HEAD) {
            fail(Kind.CLOSED, "the connection closed before a response arrived");
        } else if (phase == Phase.BODY && framing == ResponseFraming.TUNNEL && transfer != null) {
            onLast(transfer, LastHttpContent.EMPTY_LAST_CONTENT);
        } else if (phase == Phase.BODY) {
            fail(Kind.TRUNCATED, "the connection closed before the end of the body");
        }
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        readBroken = true;
        boolean transport = cause instanceof IOException || cause.getCause() instanceof IOException;
        if (!transport && cause instanceof DecoderException) {
            fail(
                    Kind.MALFORMED,
                    "the response is not valid HTTP/1.1: " + OriginFailure.reason(cause));
        } else if (cause instanceof NotYetConnectedException) {
            // Netty reports ENOTCONN with this exception, which is not an IOException.
            broken("the connection was lost");
        } else if (!transport) {
            LOG.error("cannot handle a response from {}", context.address(), cause);
            broken("internal error");
        }
        var _ = channel.close();
    }

    private void malformed(DecoderResult result) {
        Throwable cause = result.cause();
        if (cause instanceof PrematureChannelClosureException) {
            fail(Kind.CLOSED, "the connection closed before the response headers were complete");
        } else {
            fail(Kind.MALFORMED, OriginFailure.reason(cause));
        }
    }

    /**
     * Handles a period of silence, but does not time out while the server is waiting for more of
     * the request body.
     */
    @Override
    void silent(long silentNanos) {
        if (waitsForCaller() && framing != ResponseFraming.TUNNEL) {
            silence.progressed();
        } else {
            super.silent(silentNanos);
        }
    }
}
