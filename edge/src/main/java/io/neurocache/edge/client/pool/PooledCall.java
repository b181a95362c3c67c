package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A request on pooled connections, in one or more attempts. It keeps the request body while there
 * is no connection, and as long as it may have to be sent again. A subclass selects the address,
 * sets the timeouts and learns from the results.
 *
 * <p>Keeps the listener's contract: it gets no calls after {@code end} or {@code failed}, and none
 * at all after {@link #cancel}.
 *
 * <p>Canceling frees a slot, but rarely stops the origin's work. A client could thus start any
 * amount of it. Beyond the rate that {@link #takeCancellation} allows, a canceled call is therefore
 * only abandoned: it keeps its slot, as its client's, until the origin responds or times out.
 */
abstract sealed class PooledCall implements OriginCall permits FailoverCall, PeerCall {
    /**
     * The reservation of requests with a body. Their responses are never stored, so an origin that
     * ignores a body cannot poison the cache.
     */
    static final Object WITH_BODY = new Object();

    /**
     * How much of a body is kept until the origin responds, in case that it refuses the request.
     */
    private static final int MAX_KEPT_BYTES = 64 << 10;

    /** A server that fails a request within this time has not done much work for it. */
    private static final long AT_ONCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final byte[] NOTHING = {};

    final EventLoop loop;

    final Caller caller;

    /** Whether this is a health check, which metrics do not count. */
    final boolean isProbe;

    /** The name for TLS, which its connection must have been opened with; may be empty. */
    String serverName = "";

    private RequestHead head;
    private long bodyLength;

    /** Null once the call is abandoned. */
    private @Nullable OriginListener listener;

    /** The part of the body that arrived before there was a connection. */
    private final Deque<ByteBuf> early = new ArrayDeque<>();

    /**
     * The body as far as it was sent, if it may have to be sent again. A copy, because a part of
     * one byte would keep a buffer of its own.
     */
    private byte[] sent = NOTHING;

    private int sentBytes;

    /** Whether {@link #sent} has all of it. */
    private boolean mayRepeatBody = true;

    /** Where the current attempt waits or is served. */
    private @Nullable ConnectionPool connections;

    private @Nullable OriginExchange exchange;

    private long bodyBytes;
    private boolean bodyEnded;
    private boolean bodyStarted;

    /** Whether the head was sent, so that the body may follow. */
    private boolean sending;

    private Fields trailers = Fields.EMPTY;
    private boolean triedFresh;

    private boolean waitsForClient;

    private boolean paused;
    private long pausedAtNanos;
    private boolean over;

    /** Of the current response; 0 before its head. */
    private int status;

    /** When the current attempt got its connection. */
    private long connectedNanos;

    PooledCall(
            EventLoop loop,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        Check.argument(loop.inEventLoop(), "a call must be started on its event loop");
        RequestWriter.check(head, bodyLength);
        this.loop = loop;
        this.head = head;
        this.bodyLength = bodyLength;
        this.listener = listener;
        this.bodyEnded = bodyLength == 0;
        this.caller = caller;
        this.isProbe = listener instanceof HealthCheck;
    }

    /**
     * Starts an attempt: calls {@link #enter} or {@link #attemptFailed}.
     *
     * @param fresh whether no idle connection may be used
     */
    abstract void acquire(boolean fresh);

    /** Returns the request as the current address gets it. */
    abstract RequestHead addressedHead();

    /** Returns the time for DNS and all handshakes of a new connection. */
    abstract long connectNanos();

    /** Returns after how much silence the call is slow, and {@link #maxSilenceNanos} is checked. */
    abstract long silenceNanos();

    /**
     * Returns how long the server may be silent.
     *
     * @param framing that of the response; {@code NONE} before its head
     * @param isOpen whether the client may still send, so that the server may wait for it
     */
    abstract long maxSilenceNanos(ResponseFraming framing, boolean isOpen);

    /** Records that the current address has responded. Returns the head for the listener. */
    abstract ResponseHead responded(ResponseHead response);

    /** Returns whether the same address should get the request once more. */
    abstract boolean mayRetry(FailedAttempt failedAttempt);

    /** Records a failure at the current address. Returns true if it has selected another one. */
    abstract boolean failOver(FailedAttempt failedAttempt);

    /** Returns true if it has selected another address instead of passing this response on. */
    boolean failOver(ResponseHead response) {
        return false;
    }

    /** Returns {@link OriginServer#closesEarly} of the current address. */
    AtomicBoolean closesEarly() {
        return new AtomicBoolean();
    }

    /** Records how the last attempt ended, unless {@link #failOver} has. */
    void attemptEnded(OriginStats.Result result) {}

    void log(OriginFailure failure) {}

    /** Returns whether a request that the server is working on may be canceled. */
    boolean takeCancellation() {
        return true;
    }

    /** Starts the first attempt in a task of its own, after the caller has got this call. */
    OriginCall start() {
        loop.execute(() -> {
            if (!over) {
                acquire(false);
            }
        });
        return this;
    }

    /** Returns the time of the loop's timers. It is the same on all loops, and not negative. */
    long nanoTime() {
        return loop.ticker().nanoTime();
    }

    boolean isOver() {
        return over;
    }

    boolean isAbandoned() {
        return listener == null;
    }

    /** Returns whether the request has no effect, and may be sent on another connection. */
    boolean isRepeatable() {
        return head.isSafe() && bodyLength == 0 && caller.login() == null && !caller.isPrefetch();
    }

    /** Returns whether it is repeatable and was sent only a moment ago. */
    boolean mayRepeatNow() {
        return isRepeatable() && connectedForNanos() < AT_ONCE_NANOS;
    }

    /** Returns whether only one client waits for the response. */
    boolean waitsForClient() {
        return waitsForClient;
    }

    /** Returns whether a client has paused it, or anything else for this long, such as a disk. */
    boolean isHeldUp(long nanos) {
        return paused && (waitsForClient || hasLasted(pausedAtNanos + nanos));
    }

    boolean hasSentBody() {
        return bodyStarted;
    }

    RequestHead head() {
        return head;
    }

    long bodyLength() {
        return bodyLength;
    }

    boolean isPaused() {
        return paused;
    }

    /** Returns the key of its client. Safe from any thread. */
    Object client() {
        return caller.client();
    }

    /** Returns which calls may use its HTTP/1.1 connection afterwards; null for all. */
    @Nullable Object reservation() {
        return caller.login() != null ? caller.login() : bodyLength != 0 ? WITH_BODY : null;
    }

    /**
     * Returns false if no request may follow it on an HTTP/1.1 connection: it has a body that
     * origins do not expect, or a login that belongs to no client.
     */
    boolean mayKeepConnection() {
        return (bodyLength == 0 || !(head.isSafe() || head.method().equals("DELETE")))
                && (caller.login() != null || !Caller.authenticatesConnection(head));
    }

    /** Returns whether it has had a connection for some time. */
    boolean hasLasted(long nanos) {
        return exchange != null && connectedForNanos() >= nanos;
    }

    long connectedForNanos() {
        return nanoTime() - connectedNanos;
    }

    /** Returns whether the origin waits for the client to send or to read. */
    boolean isHeldUpByClient() {
        return exchange != null && (paused || !bodyEnded);
    }

    boolean hasResponse() {
        return status != 0;
    }

    /** Returns whether it receives a response that other clients may be reading. */
    boolean mayBeShared() {
        return hasResponse() && !waitsForClient;
    }

    /** Frees its slot and continues as a stream. */
    void startStream() {
        if (exchange != null) {
            exchange.startStream();
        }
    }

    /** Fails the call, because others need what it holds. */
    void revoke() {
        if (!over) {
            attemptEnded(OriginStats.Result.of(Kind.OVERLOADED));
            detach();
            fail(Kind.OVERLOADED, "it is busy, and this client has the most requests");
        }
    }

    /** Does the same from any thread. */
    void revokeLater() {
        loop.execute(this::revoke);
    }

    /** Fails an attempt that has no connection. */
    void reject(Kind kind, String detail) {
        attemptFailed(FailedAttempt.unconnected(kind, detail));
    }

    /** Requests a connection from a pool. */
    void enter(ConnectionPool pool, boolean fresh) {
        connections = pool;
        pool.pools.counters.holding.add(isProbe ? 0 : 1);
        pool.acquire(this, fresh);
    }

    void connected(OriginExchange found) {
        exchange = found;
        connectedNanos = nanoTime();
        if (paused) {
            found.setReading(false);
        }
        found.begin(this);
    }

    /** The head is being sent, so the body may follow. */
    void sending() {
        OriginExchange current = exchange;
        if (over || current == null) {
            return;
        }
        sending = true;
        for (ByteBuf data = early.poll(); data != null; data = early.poll()) {
            send(current, data);
        }
        if (bodyLength != 0 && bodyEnded) {
            bodyStarted = true;
            current.endBody(trailers);
        }
        writableAgain();
    }

    void interim(ResponseHead interim) {
        if (listener != null) {
            listener.interim(interim);
        }
    }

    void responseHead(ResponseHead response, long length) {
        if (listener != null && failOver(response)) {
            detach();
            leavePool();
            sending = false;
            triedFresh = false;
            acquire(false);
            return;
        }
        dropSentBody();
        status = response.status();
        ResponseHead passed = responded(response);
        if (listener == null) {
            close();
        } else {
            listener.head(passed, length);
        }
    }

    /** The origin has accepted a tunnel, so the client may send. */
    void tunnelHead(ResponseHead response) {
        bodyLength = -1;
        bodyEnded = false;
        responseHead(response, -1);
    }

    void halfClosed() {
        if (listener != null) {
            listener.halfClosed();
        }
    }

    /** Passes on part of the response body; takes ownership. */
    void data(ByteBuf bytes) {
        if (listener == null) {
            bytes.release();
        } else {
            listener.data(bytes);
        }
    }

    void ended(Fields responseTrailers) {
        attemptEnded(OriginStats.Result.of(status));
        finish();
        if (listener != null) {
            listener.end(responseTrailers);
        }
    }

    /**
     * Notifies the listener in a separate task, because this may be called while the caller is
     * sending.
     */
    void writableAgain() {
        if (!bodyEnded) {
            loop.execute(this::notifyWritable);
        }
    }

    private void notifyWritable() {
        if (isWritable() && listener != null) {
            listener.writable();
        }
    }

    /**
     * Continues after a failed attempt: with a new connection or another address if that is safe,
     * otherwise fails the call.
     */
    void attemptFailed(FailedAttempt failedAttempt) {
        leavePool();
        sending = false;
        if (over || listener == null) {
            close();
        } else if (!triedFresh && mayRetry(failedAttempt) && rewindBody()) {
            triedFresh = true;
            acquire(true);
        } else if (failOver(failedAttempt)) {
            triedFresh = false;
            acquire(false);
        } else {
            fail(failedAttempt.kind(), failedAttempt.detail());
        }
    }

    private void fail(Kind kind, String detail) {
        finish();
        OriginFailure failure = new OriginFailure(kind, upstream(), detail);
        log(failure);
        if (listener != null) {
            listener.failed(failure);
        }
    }

    private void leavePool() {
        exchange = null;
        if (connections != null) {
            connections.ended(this);
            connections.pools.counters.holding.add(isProbe ? 0 : -1);
            connections = null;
        }
    }

    private void finish() {
        over = true;
        leavePool();
        early.forEach(ByteBuf::release);
        early.clear();
        dropSentBody();
    }

    @Override
    public void waitForClient() {
        waitsForClient = true;
    }

    @Override
    public void pause() {
        setPaused(true);
    }

    @Override
    public void resume() {
        setPaused(false);
    }

    private void setPaused(boolean now) {
        if (!over && listener != null && paused != now) {
            paused = now;
            pausedAtNanos = exchange == null ? 0 : connectedForNanos();
            if (exchange != null) {
                exchange.setReading(!now);
            }
        }
    }

    @Override
    public void sendBody(ByteBuf data) {
        if (over || isAbandoned()) {
            data.release();
            return;
        }
        bodyBytes += data.readableBytes();
        if (bodyEnded || (bodyLength >= 0 && bodyBytes > bodyLength)) {
            data.release();
            abort("the body is longer than its Content-Length");
        } else if (exchange != null && sending) {
            send(exchange, data);
        } else {
            early.add(data);
        }
    }

    private void send(OriginExchange to, ByteBuf data) {
        bodyStarted = true;
        int total = sentBytes + data.readableBytes();
        if (mayRepeatBody && total <= MAX_KEPT_BYTES && to.mayBeRefused()) {
            if (total > sent.length) {
                sent = Arrays.copyOf(sent, Math.clamp(2L * sent.length, total, MAX_KEPT_BYTES));
            }
            data.getBytes(data.readerIndex(), sent, sentBytes, total - sentBytes);
            sentBytes = total;
        } else {
            dropSentBody();
        }
        to.sendBody(data);
    }

    private void dropSentBody() {
        mayRepeatBody = false;
        sent = NOTHING;
    }

    /** Prepares to send the body again. Returns false if a part of it is gone. */
    boolean rewindBody() {
        if (!mayRepeatBody) {
            return false;
        }
        if (sentBytes > 0) {
            early.addFirst(Unpooled.wrappedBuffer(sent, 0, sentBytes));
        }
        sent = NOTHING;
        sentBytes = 0;
        bodyStarted = false;
        return true;
    }

    @Override
    public void endBody(Fields bodyTrailers) {
        RequestWriter.checkFields(bodyTrailers);
        if (over || isAbandoned() || bodyEnded) {
            return;
        }
        if (bodyLength >= 0 && bodyBytes < bodyLength) {
            abort("the body is shorter than its Content-Length");
            return;
        }
        bodyEnded = true;
        trailers = bodyTrailers;
        if (exchange != null && sending) {
            bodyStarted = true;
            exchange.endBody(bodyTrailers);
        }
    }

    /** Aborts a request whose body violates its announced length, and closes the connection. */
    private void abort(String detail) {
        close();
        OriginFailure failure = new OriginFailure(Kind.CLOSED, upstream(), detail);
        OriginListener waiting = listener;
        if (waiting != null) {
            loop.execute(() -> waiting.failed(failure));
        }
    }

    @Override
    public boolean isWritable() {
        return !over && !bodyEnded && exchange != null && exchange.isWritable();
    }

    @Override
    public void cancel() {
        if (over || listener == null) {
            return;
        }
        // An incomplete upload is always canceled, or the origin would wait for the rest.
        boolean isAtWork = sending && (bodyEnded || bodyBytes == bodyLength) && !hasResponse();
        if (!isAtWork || takeCancellation()) {
            close();
            return;
        }
        resume();
        waitsForClient = false;
        // Keeps nothing of the client's request, for which no client is charged anymore.
        listener = null;
        head = new RequestHead(head.method(), head.scheme(), "", "/", Fields.EMPTY);
        dropSentBody();
    }

    /** Ends the call without notifying its listener. */
    private void close() {
        if (!over) {
            attemptEnded(OriginStats.Result.of(status));
            detach();
            finish();
        }
    }

    private void detach() {
        if (exchange != null) {
            exchange.close();
        } else if (connections != null) {
            connections.abandon(this);
        }
    }
}
