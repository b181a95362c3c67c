package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.transport.SilenceTimer;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves one attempt of a call at a time, as the last handler of a channel: an HTTP/1.1 connection,
 * or a stream of a shared HTTP/2 or HTTP/3 connection. It tracks how far the request has been
 * written, passes the heads of the response on, and times the server out.
 */
abstract class OriginExchange extends ChannelInboundHandlerAdapter {
    final ConnectionPool owner;
    final SilenceTimer silence;

    /** Null before the attempt and after its end. */
    @Nullable PooledCall call;

    /** That of the response; {@code NONE} before its head. */
    ResponseFraming framing = ResponseFraming.NONE;

    boolean headFlushed;
    boolean responseStarted;

    /** Whether the pool counts it as a stream; see {@link ConnectionPool#startStream}. */
    boolean isStream;

    // The body of the request.
    boolean bodyEnded;
    boolean writeBroken;
    int pendingWrites;

    private int interims;

    OriginExchange(ConnectionPool owner) {
        this.owner = owner;
        this.silence = new SilenceTimer(owner.loop, this::silent);
    }

    /** Writes the head of a request. {@link #headWritten} must follow, unless that fails. */
    abstract void send(PooledCall next);

    /** Starts or stops reading the response. */
    abstract void setReading(boolean reading);

    /** Returns whether more of the request body should be sent now. */
    abstract boolean isWritable();

    /** Sends part of the request body; takes ownership. */
    abstract void sendBody(ByteBuf data);

    abstract void endBody(Fields trailers);

    /** Returns whether its connection has served another request before. */
    abstract boolean isReused();

    /** Ends the exchange without notifying its call. */
    abstract void close();

    /** Returns whether the server may still refuse the request, which can then be sent again. */
    boolean mayBeRefused() {
        return false;
    }

    /** Sends the request of a call, and then serves this call. */
    void begin(PooledCall next) {
        call = next;
        framing = ResponseFraming.NONE;
        headFlushed = false;
        responseStarted = false;
        bodyEnded = next.bodyLength() == 0;
        interims = 0;
        silence.start(next.silenceNanos());
        send(next);
    }

    void headWritten(PooledCall written) {
        headFlushed = true;
        silence.progressed();
        written.sending();
    }

    /** Counts a write of the body until it is done. */
    void track(ChannelFuture write) {
        pendingWrites++;
        write.addListener(this::bodyWritten);
    }

    /** Only records a failure: the origin may have responded before it closed the connection. */
    void bodyWritten(Future<? super Void> done) {
        pendingWrites--;
        silence.progressed();
        writeBroken = writeBroken || !done.isSuccess();
    }

    /** Returns whether the whole body was written. */
    boolean isRequestComplete() {
        return bodyEnded && pendingWrites == 0;
    }

    /** Returns whether all data was sent and the server waits for more from the caller. */
    boolean waitsForCaller() {
        boolean isAbandoned = call != null && call.isAbandoned();
        return !isAbandoned && headFlushed && !writeBroken && !bodyEnded && pendingWrites == 0;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (call != null && isWritable()) {
            call.writableAgain();
        }
    }

    /** Frees the slot of a call that will last long. */
    void startStream() {
        if (!isStream && call != null) {
            isStream = true;
            owner.startStream(call);
        }
    }

    void onInterim(PooledCall current, ResponseHead head) {
        if (++interims > ResponseCheck.MAX_INTERIM) {
            fail(Kind.MALFORMED, "more than " + ResponseCheck.MAX_INTERIM + " interim responses");
        } else {
            silence.progressed();
            current.interim(head);
        }
    }

    /** Passes the final head on. The framing must be set. */
    void passHead(PooledCall current, ResponseHead head, long bodyLength) {
        silence.progressed();
        if (ResponseFraming.isEventStream(head)) {
            startStream();
        }
        current.responseHead(head, bodyLength);
    }

    /** Ends the exchange because its stream or connection failed. */
    void broken(String reason) {
        fail(awaitsHead() ? Kind.CLOSED : Kind.TRUNCATED, reason);
    }

    boolean awaitsHead() {
        return framing == ResponseFraming.NONE;
    }

    /** Ends the exchange and fails its call, if there is one. */
    void fail(Kind kind, String detail) {
        PooledCall current = call;
        var failure = new FailedAttempt(kind, detail, headFlushed, responseStarted, isReused());
        close();
        if (current != null) {
            current.attemptFailed(failure);
        }
    }

    /** Handles a silence of the server, or an idle connection. */
    void silent(long silentNanos) {
        if (call == null) {
            close();
            return;
        }
        long maxNanos = call.maxSilenceNanos(framing, waitsForCaller());
        if (call.isPaused()) {
            silence.progressed();
        } else if (silentNanos >= maxNanos) {
            String wanted = awaitsHead() ? "no response within " : "no data within ";
            fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(maxNanos) + " ms");
        } else {
            startStream();
        }
    }
}
