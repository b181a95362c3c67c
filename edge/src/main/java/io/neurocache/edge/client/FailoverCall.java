package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.OriginRules;
import io.neurocache.edge.config.S3Access;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call that tries the addresses of its group one after the other. Confined to the event loop.
 *
 * <p>Keeps the listener's contract: it gets no calls after {@code end} or {@code failed}, and none
 * at all after {@link #cancel}.
 *
 * <p>Canceling frees a slot, but rarely stops the origin's work. A client could thus start any
 * amount of it. Beyond the rate that {@link AddressLoad} allows, a canceled call is therefore only
 * abandoned: it keeps its slot, as its client's, until the origin responds or times out.
 */
final class FailoverCall implements OriginCall {
    /**
     * The reservation of requests with a body. Their responses are never stored, so an origin that
     * ignores a body cannot poison the cache.
     */
    static final Object WITH_BODY = new Object();

    /**
     * How much of a body is kept until the origin responds, in case that it refuses the request.
     */
    private static final int MAX_KEPT_BYTES = 64 << 10;

    private static final byte[] NOTHING = {};

    private final LoopPool pool;
    private final OriginGroup group;
    private final Caller caller;
    private RequestHead head;
    private long bodyLength;

    /** Null once the call is abandoned. */
    private @Nullable OriginListener listener;

    private final Iterator<OriginAddress> addresses;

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

    private OriginAddress address;

    /** That of the address; null before the first attempt and after the last. */
    private @Nullable AddressLoad load;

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

    /** Whether only one client waits for the response. */
    private boolean waitsForClient;

    private boolean paused;
    private boolean over;

    /** Whether this is a health check, which metrics do not count. */
    private boolean isProbe;

    /** Of the current attempt: when it started, and the status of its response, 0 before that. */
    private long startNanos;

    private int status;

    /** When the current attempt got its connection. */
    private long connectedNanos;

    FailoverCall(
            LoopPool pool,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        this.pool = pool;
        this.group = group;
        this.head = head;
        this.bodyLength = bodyLength;
        this.listener = listener;
        this.bodyEnded = bodyLength == 0;
        this.caller = caller;
        List<OriginAddress> ordered =
                caller.login() == null
                        ? pool.balancer().order(group, head, caller)
                        : pool.balancer().orderForLogin(group, caller);
        this.addresses = pool.health().order(ordered).iterator();
        this.address = addresses.next();
    }

    /** Requests a connection to the first address. */
    void start() {
        if (!over) {
            acquire(false);
        }
    }

    /** Excludes the call from the statistics of its addresses. */
    void leaveOutOfStats() {
        isProbe = true;
    }

    private OriginStats stats() {
        return (load == null ? pool.balancer().load(address) : load).stats();
    }

    private void count(OriginStats.Result result) {
        if (!isProbe) {
            stats().ended(result);
        }
    }

    RequestHead head() {
        return head;
    }

    /**
     * Returns the request for the current address: below its path, with its authority unless the
     * request has its own, and signed if the address is a private bucket.
     */
    RequestHead addressedHead() {
        S3Access s3 = group.rules().s3();
        boolean isOwn = s3 != null || head.authority().isEmpty();
        RequestHead addressed =
                new RequestHead(
                        head.method(),
                        head.scheme(),
                        isOwn ? address.authority() : head.authority(),
                        address.path() + head.target(),
                        head.fields());
        return s3 == null ? addressed : S3Signer.sign(s3, addressed, address.path(), Instant.now());
    }

    long bodyLength() {
        return bodyLength;
    }

    long connectNanos() {
        return group.connectTimeout().toNanos();
    }

    long silenceNanos() {
        return group.responseTimeout().toNanos();
    }

    /**
     * Returns how long the origin may be silent.
     *
     * @param framing that of the response; {@code None} before its head
     * @param isOpen whether the client may still send, so that the origin may wait for it
     */
    long maxSilenceNanos(ResponseFraming framing, boolean isOpen) {
        if (isOpen) {
            return MAX_STREAM_SILENCE.toNanos();
        }
        return switch (framing) {
            case ResponseFraming.None _ when waitsForClient && (!mayTryNext() || isOriginAlive()) ->
                    Math.max(group.rules().headTimeout().toNanos(), silenceNanos());
            case ResponseFraming.Chunked _, ResponseFraming.UntilClose _ when waitsForClient ->
                    MAX_STREAM_SILENCE.toNanos();
            default -> silenceNanos();
        };
    }

    /** Returns whether the address responds to others, so that it is this request that is slow. */
    private boolean isOriginAlive() {
        return load != null && load.hasRespondedSince(pool.nanoTime() - silenceNanos() / 2);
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
        return exchange != null && pool.nanoTime() - connectedNanos >= nanos;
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
            count(OriginStats.Result.of(Kind.OVERLOADED));
            detach();
            fail(Kind.OVERLOADED, "it is busy, and this client has the most requests");
        }
    }

    /** Does the same from any thread. */
    void revokeLater() {
        pool.loop().execute(this::revoke);
    }

    private void acquire(boolean fresh) {
        if (load == null) {
            int max = group.rules().maxRequests();
            AddressLoad next = pool.balancer().load(address);
            if (!(max == 0 ? next.start(0) : next.start(this, max))) {
                String detail = "it already has " + max + " requests (max-requests)";
                attemptFailed(FailedAttempt.unconnected(Kind.OVERLOADED, detail));
                return;
            }
            load = next;
            startNanos = pool.nanoTime();
        }
        ConnectionPool at = pool.at(address, usesHttp2());
        connections = at;
        pool.counters().holding.add(isProbe ? 0 : 1);
        at.acquire(this, fresh);
    }

    /**
     * Returns whether to use HTTP/2 if the address speaks it. WebSockets and logins need HTTP/1.1,
     * and gRPC needs HTTP/2.
     */
    private boolean usesHttp2() {
        return !RequestWriter.isWebSocket(head)
                && caller.login() == null
                && !Caller.authenticatesConnection(head)
                && switch (group.rules().http2()) {
                    case AUTO -> address.tls() || head.isGrpc();
                    case ON -> true;
                    case OFF -> false;
                };
    }

    /** Sends the request on this exchange. */
    void connected(OriginExchange found) {
        exchange = found;
        connectedNanos = pool.nanoTime();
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
        dropSentBody();
        pool.health().succeeded(address);
        stats().succeeded();
        status = response.status();
        if (load != null) {
            load.responded(pool.nanoTime());
        }
        if (!isProbe) {
            stats().responded(pool.nanoTime() - startNanos);
        }
        if (listener == null) {
            close();
        } else {
            listener.head(OriginRedirect.corrected(head, response, address.port()), length);
        }
    }

    /** The origin has accepted a WebSocket, so the client may send. */
    void webSocketHead(ResponseHead response) {
        bodyLength = -1;
        bodyEnded = false;
        responseHead(response, -1);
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
        count(OriginStats.Result.of(status));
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
            pool.loop().execute(this::notifyWritable);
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
            return;
        }
        if (failedAttempt.wasStale() && !triedFresh && rewindBody()) {
            triedFresh = true;
            acquire(true);
            return;
        }
        count(OriginStats.Result.of(failedAttempt.kind()));
        if (failedAttempt.blamesAddress() && !mayBeWrongProtocol(failedAttempt)) {
            pool.health().failed(address);
            stats().failed(failedAttempt.detail());
        }
        boolean mayTryNext =
                (!bodyStarted || (!failedAttempt.requestSent() && rewindBody()))
                        && failedAttempt.mayTryElsewhere(isIdempotent())
                        && addresses.hasNext()
                        && (!failedAttempt.requestSent() || load == null || load.takeRepetition());
        endLoad();
        if (mayTryNext) {
            address = addresses.next();
            triedFresh = false;
            acquire(false);
            return;
        }
        fail(failedAttempt.kind(), failedAttempt.detail());
    }

    /** Returns whether the origin may just not speak HTTP/2, which any client can ask for. */
    private boolean mayBeWrongProtocol(FailedAttempt failedAttempt) {
        return failedAttempt.kind() != Kind.UNREACHABLE
                && group.rules().http2() == OriginRules.Http2.AUTO
                && !address.tls()
                && head.isGrpc();
    }

    private void fail(Kind kind, String detail) {
        finish();

        OriginFailure failure = new OriginFailure(kind, address.hostAndPort(), detail);
        pool.failureLog().failed(failure);
        if (listener != null) {
            listener.failed(failure);
        }
    }

    private void endLoad() {
        if (load != null && group.rules().maxRequests() == 0) {
            load.end();
        } else if (load != null) {
            load.end(this);
        }
        load = null;
    }

    private void leavePool() {
        exchange = null;
        if (connections != null) {
            connections.ended(this);
            connections = null;
            pool.counters().holding.add(isProbe ? 0 : -1);
        }
    }

    private void finish() {
        over = true;
        endLoad();
        leavePool();
        for (ByteBuf data = early.poll(); data != null; data = early.poll()) {
            data.release();
        }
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
            if (exchange != null) {
                exchange.setReading(!now);
            }
        }
    }

    @Override
    public void sendBody(ByteBuf data) {
        if (over) {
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
    private boolean rewindBody() {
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
        if (over || bodyEnded) {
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
        OriginFailure failure = new OriginFailure(Kind.CLOSED, address.hostAndPort(), detail);
        OriginListener told = listener;
        if (told != null) {
            pool.loop().execute(() -> told.failed(failure));
        }
    }

    @Override
    public boolean isWritable() {
        return !over && !bodyEnded && exchange != null && exchange.isWritable();
    }

    @Override
    public String upstream() {
        return address.hostAndPort();
    }

    @Override
    public void cancel() {
        if (over || listener == null) {
            return;
        }
        boolean isAtWork = sending && bodyEnded && !hasResponse();
        if (!isAtWork || load == null || load.takeCancellation(pool.nanoTime())) {
            close();
            return;
        }
        resume();
        waitsForClient = false;
        // Keeps nothing of the client's request, for which nobody is charged anymore.
        listener = null;
        head = new RequestHead(head.method(), head.scheme(), "", "/", Fields.EMPTY);
        dropSentBody();
    }

    /** Ends the call without notifying its listener. */
    private void close() {
        if (!over) {
            count(OriginStats.Result.of(status));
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

    /** Returns whether another address may get the request after this one has received it. */
    private boolean mayTryNext() {
        return !bodyStarted && isIdempotent() && addresses.hasNext();
    }

    private boolean isIdempotent() {
        return head.isSafe() || head.method().equals("PUT") || head.method().equals("DELETE");
    }
}
