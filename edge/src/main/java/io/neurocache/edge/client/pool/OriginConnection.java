package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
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
import io.neurocache.edge.client.message.RequestBodyWriter;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.transport.SilenceTimer;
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
 * An HTTP/1.1 connection to an origin, as the last handler of its channel.
 *
 * <pre>
 *   from    to      cause
 *   IDLE    HEAD    a request is written
 *   HEAD    BODY    the head of the final response, or of a 101: the rest is a WebSocket
 *   BODY    ENDED   the last byte of the response, if the connection can be reused
 *   ENDED   IDLE    the read that delivered this byte has ended without further bytes
 *   any     CLOSED  failure, timeout, cancel, end of the connection, surplus bytes
 * </pre>
 *
 * <p>The state ENDED detects bytes beyond a wrong {@code Content-Length} that are already in the
 * socket. A connection with unread bytes is never reused.
 *
 * <p>A request can leave state at the origin that belongs to the connection: a login, or a body
 * that the origin has ignored and will take for the next request. The connection is then reserved
 * for calls with the same {@link PooledCall#reservation}, or closed.
 */
final class OriginConnection extends ChannelInboundHandlerAdapter implements OriginExchange {
    private enum Phase {
        IDLE,
        HEAD,
        BODY,
        ENDED,
        CLOSED
    }

    private static final Logger LOG = LoggerFactory.getLogger(OriginConnection.class);

    /**
     * How long a connection may have been idle for a request that cannot be repeated, if the origin
     * states no time. Servers wait at least twice as long, unless {@link #closesEarly}.
     */
    private static final long SURELY_OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ConnectionPool owner;
    private final Channel channel;
    private final ResponseDecoder decoder;
    private final boolean tls;
    private final long madeNanos;

    private Phase phase = Phase.IDLE;
    private boolean used;

    /** Whether the pool counts this connection, as an ordinary one or as a stream. */
    private boolean counted;

    private boolean isStream;

    /** The current call; null in IDLE, ENDED and CLOSED. */
    private @Nullable PooledCall call;

    /** Which calls may use it; null for all. */
    private @Nullable Object reservation;

    private String serverName = "";

    private AtomicBoolean closesEarly = new AtomicBoolean();
    private long idleSinceNanos;

    private RequestBodyWriter body;
    private ResponseFraming framing = ResponseFraming.NONE;
    private boolean keepAlive;
    private long idleNanos;
    private long surelyOpenNanos;
    private int interims;
    private boolean skipsInterimEnd;

    private boolean headFlushed;
    private boolean responseStarted;
    private boolean closeNotified;
    private boolean readBroken;
    private boolean writeBroken;

    private final SilenceTimer silence;

    OriginConnection(ConnectionPool owner, Channel channel, boolean tls) {
        this.owner = owner;
        this.channel = channel;
        this.tls = tls;
        this.decoder = new ResponseDecoder(this);
        this.body = new RequestBodyWriter(channel, 0);
        this.madeNanos = channel.eventLoop().ticker().nanoTime();
        this.silence = new SilenceTimer(channel.eventLoop(), this::silent);
    }

    ResponseDecoder decoder() {
        return decoder;
    }

    @Override
    public void begin(PooledCall next) {
        RequestHead head = next.addressedHead();
        counted = true;
        call = next;
        phase = Phase.HEAD;
        headFlushed = false;
        responseStarted = false;
        interims = 0;
        idleNanos = 0;
        framing = ResponseFraming.NONE;
        decoder.expect(head.method());
        body = new RequestBodyWriter(channel, next.bodyLength());
        silence.start(next.silenceNanos());
        reservation = next.reservation();
        serverName = next.serverName();
        closesEarly = next.closesEarly();
        // One idle connection is enough to see whether the server still closes them early.
        boolean isSurplus = closesEarly.get() && !next.isRepeatable() && owner.hasIdle();
        keepAlive =
                owner.keepsConnections() && next.mayKeepConnection() && (isLogin() || !isSurplus);
        ByteBuf bytes = RequestWriter.head(channel.alloc(), head, next.bodyLength(), keepAlive);
        channel.writeAndFlush(bytes).addListener(done -> headWritten(next, done));
    }

    /** Returns whether it is reserved for calls with this reservation; null for all calls. */
    boolean isReservedFor(@Nullable Object wanted) {
        return Objects.equals(reservation, wanted);
    }

    /** Returns whether it has the server name of a call, and cannot fail it by being closed now. */
    boolean suits(PooledCall next) {
        if (!serverName.equals(next.serverName())) {
            return false;
        }
        if (closesEarly.get() && !isEarly()) {
            closesEarly.set(false);
        }
        boolean isSurelyOpen = !closesEarly.get() && idleForNanos() < surelyOpenNanos;
        // A system call for each request would cost more than the rare repetition.
        return (next.isRepeatable() && !isLogin())
                || ((isLogin() || isSurelyOpen) && ConnectionPool.isEstablished(channel));
    }

    private long idleForNanos() {
        return channel.eventLoop().ticker().nanoTime() - idleSinceNanos;
    }

    /** Returns whether the last response has ended too recently for a usual idle timeout. */
    private boolean isEarly() {
        return used && idleForNanos() < 2 * SURELY_OPEN_NANOS;
    }

    private boolean isLogin() {
        return reservation != null && !isReservedFor(PooledCall.WITH_BODY);
    }

    /**
     * Returns whether the connection can take another request and is not too old. A login would end
     * with its connection, so that has no maximum age.
     */
    boolean isUsable() {
        boolean isOld =
                !isLogin()
                        && channel.eventLoop().ticker().nanoTime() - madeNanos
                                >= owner.maxAgeNanos();
        return phase == Phase.IDLE && !isOld && channel.isActive();
    }

    /** Closes the connection if it is not reused within its idle time. */
    void closeAfterIdle() {
        silence.start(idleNanos);
    }

    @Override
    public void close() {
        silence.stop();
        if (call != null && framing == ResponseFraming.TUNNEL && channel.isOpen()) {
            // A regular close would look as if the client had sent everything.
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        phase = Phase.CLOSED;
        call = null;
        var _ = channel.close();
        if (counted) {
            counted = false;
            owner.closed(this, isStream);
        }
    }

    @Override
    public void startStream() {
        if (!isStream && call != null) {
            isStream = true;
            owner.startStream(call);
        }
    }

    @Override
    public void setReading(boolean reading) {
        silence.progressed();
        channel.config().setAutoRead(reading);
    }

    @Override
    public boolean isWritable() {
        return headFlushed && !writeBroken && channel.isWritable();
    }

    @Override
    public void sendBody(ByteBuf data) {
        if (writeBroken) {
            data.release();
            return;
        }
        body.write(data).addListener(this::bodyWritten);
    }

    @Override
    public void endBody(Fields trailers) {
        ChannelFuture ended = body.end(trailers).addListener(this::bodyWritten);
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

    private void headWritten(PooledCall written, Future<? super Void> done) {
        if (call != written) {
            return;
        }
        if (!done.isSuccess()) {
            fail(Kind.CLOSED, "the connection closed before the request was sent");
            return;
        }
        headFlushed = true;
        silence.progressed();
        written.sending();
    }

    /**
     * Only records a failed write: the origin may have responded before it closed the connection.
     */
    private void bodyWritten(Future<? super Void> done) {
        silence.progressed();
        writeBroken = writeBroken || !done.isSuccess();
        if (writeBroken && channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
            var _ = channel.close();
        }
    }

    /**
     * Handles bytes before they are decoded.
     *
     * @return whether to decode them; otherwise the connection is closed
     */
    boolean bytesArrived(ByteBuf bytes) {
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
        if (call == null) {
            ReferenceCountUtil.release(message);
            if (phase == Phase.ENDED || phase == Phase.IDLE) {
                close();
            }
        } else if (message instanceof HttpResponse response) {
            onHead(call, response);
        } else if (message instanceof HttpContent content) {
            onContent(call, content);
        } else if (message instanceof ByteBuf bytes && framing == ResponseFraming.TUNNEL) {
            call.data(bytes);
        } else {
            ReferenceCountUtil.release(message);
            fail(Kind.MALFORMED, "the response is not HTTP/1.1");
        }
    }

    private void onHead(PooledCall current, HttpResponse response) {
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
                    onInterim(current, head);
                } else {
                    onFinal(current, head, http10);
                }
            }
        }
    }

    private void onInterim(PooledCall current, ResponseHead head) {
        interims++;
        if (interims > ResponseCheck.MAX_INTERIM) {
            fail(Kind.MALFORMED, "more than " + ResponseCheck.MAX_INTERIM + " interim responses");
        } else {
            skipsInterimEnd = true;
            silence.progressed();
            current.interim(head);
        }
    }

    /** From now on the connection carries the bytes of a tunnel in both directions. */
    private void onTunnel(PooledCall current, ResponseHead head) {
        if (!body.isComplete()) {
            fail(Kind.MALFORMED, "101 before the end of the request body");
            return;
        }
        // With TLS, the end of the origin's direction ends both.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, !tls);
        skipsInterimEnd = true;
        framing = ResponseFraming.TUNNEL;
        body = new RequestBodyWriter(channel, Long.MAX_VALUE);
        phase = Phase.BODY;
        silence.progressed();
        startStream();
        current.tunnelHead(head);
    }

    private void onFinal(PooledCall current, ResponseHead head, boolean http10) {
        framing = ResponseFraming.of(current.head().method(), head);
        if (head.status() == 408 && used && current.mayRepeatNow()) {
            // Some servers send this when they close an idle connection (RFC 9110 §15.5.9).
            responseStarted = false;
            fail(Kind.CLOSED, "the idle connection timed out");
            return;
        }
        // An origin that responds early, redirects or rejects may not have read the body.
        boolean mayHaveUnreadBody =
                isReservedFor(PooledCall.WITH_BODY) && (!body.isComplete() || head.status() >= 300);
        keepAlive = keepAlive && !mayHaveUnreadBody && framing.keepsConnection(head, http10);
        idleNanos = ResponseFraming.idleNanos(head.fields(), owner.usualIdleNanos());
        surelyOpenNanos = ResponseFraming.idleNanos(head.fields(), SURELY_OPEN_NANOS);
        phase = Phase.BODY;
        silence.progressed();
        if (ResponseFraming.isEventStream(head)) {
            startStream();
        }
        current.responseHead(head, ResponseFraming.bodyLength(current.head().method(), head));
    }

    private void onContent(PooledCall current, HttpContent content) {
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
            current.data(content.content());
        } else {
            content.release();
        }
        if (call == current && content instanceof LastHttpContent last) {
            onLast(current, last);
        }
    }

    private void onLast(PooledCall current, LastHttpContent last) {
        Fields trailers = Fields.copyOf(last.trailingHeaders().iteratorCharSequence());
        if (trailers.count() > ResponseCheck.MAX_FIELD_LINES) {
            fail(Kind.MALFORMED, "more than " + ResponseCheck.MAX_FIELD_LINES + " trailer lines");
            return;
        }
        if (framing.endsWithConnection() && !endedCleanly()) {
            fail(Kind.TRUNCATED, "the connection failed before the end of the body");
            return;
        }
        silence.pause();
        call = null;
        used = true;
        boolean reusable =
                keepAlive
                        && !isStream
                        && idleNanos > 0
                        && body.isComplete()
                        && !readBroken
                        && !writeBroken
                        && !decoder.hasLeftover();
        if (reusable) {
            phase = Phase.ENDED;
            idleSinceNanos = current.nanoTime();
            channel.eventLoop().execute(this::settle);
        } else {
            close();
        }
        current.ended(trailers);
    }

    /**
     * A body that ends with its connection is complete only if the origin closed it properly. Many
     * omit close_notify for a tunnel, whose protocol has its own end.
     */
    private boolean endedCleanly() {
        return !readBroken && (!tls || closeNotified || framing == ResponseFraming.TUNNEL);
    }

    /**
     * Runs after the read that delivered the last byte, which would have revealed surplus bytes.
     */
    private void settle() {
        if (phase == Phase.ENDED) {
            phase = Phase.IDLE;
            channel.config().setAutoRead(true);
            owner.release(this);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (call != null && isWritable()) {
            call.writableAgain();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslCloseCompletionEvent closed) {
            closeNotified = closed.isSuccess();
            var _ = channel.close();
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            if (call == null || body.isComplete() || writeBroken) {
                var _ = channel.close();
            } else {
                call.halfClosed();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (phase != Phase.CLOSED && phase != Phase.BODY && isEarly()) {
            closesEarly.set(true);
        }
        if (phase == Phase.HEAD) {
            fail(Kind.CLOSED, "the connection closed before a response");
        } else if (phase == Phase.BODY && framing == ResponseFraming.TUNNEL && call != null) {
            onLast(call, LastHttpContent.EMPTY_LAST_CONTENT);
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
            // Netty's form of ENOTCONN is no IOException.
            fail(phase == Phase.BODY ? Kind.TRUNCATED : Kind.CLOSED, "the connection was lost");
        } else if (!transport) {
            LOG.error("cannot handle a response from {}", owner.connector.address(), cause);
            fail(phase == Phase.BODY ? Kind.TRUNCATED : Kind.CLOSED, "internal error");
        }
        var _ = channel.close();
    }

    private void malformed(DecoderResult result) {
        Throwable cause = result.cause();
        if (cause instanceof PrematureChannelClosureException) {
            fail(Kind.CLOSED, "the connection closed within the response head");
        } else {
            fail(Kind.MALFORMED, OriginFailure.reason(cause));
        }
    }

    /** Closes the connection and fails its call, if there is one. */
    private void fail(Kind kind, String detail) {
        PooledCall current = call;
        FailedAttempt failedAttempt =
                new FailedAttempt(kind, detail, headFlushed, responseStarted, used);
        close();
        if (current != null) {
            current.attemptFailed(failedAttempt);
        }
    }

    /** Handles a silence of the origin, or an idle connection. */
    private void silent(long silentNanos) {
        PooledCall current = call;
        if (current == null) {
            close();
            return;
        }
        boolean isTunnel = framing == ResponseFraming.TUNNEL;
        boolean waitsForCaller = headFlushed && !writeBroken && body.waitsForCaller();
        if (current.isPaused() || (waitsForCaller && !isTunnel)) {
            silence.progressed();
        } else if (silentNanos >= current.maxSilenceNanos(framing, waitsForCaller)) {
            String wanted = phase == Phase.HEAD ? "no response within " : "no data within ";
            fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(silentNanos) + " ms");
        } else {
            startStream();
        }
    }
}
