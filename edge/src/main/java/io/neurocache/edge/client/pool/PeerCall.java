package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call to a peer (another node in the cluster). Rather than wait for a busy or failing peer, the
 * call fails immediately, so that the caller can try the next peer or the origin.
 */
abstract class PeerCall extends PooledCall {
    /** A canceled response is read to its end if at most this many bytes remain. */
    private static final int MAX_DRAINED_BYTES = 64 << 10;

    final PeerTracker tracker;
    final PeerOptions options;
    final PeerAddress peer;
    private final Transfer.Destination destination;

    /** The number of body bytes that have yet to arrive, or -1 if it is unknown. */
    private long remainingBytes = -1;

    private @Nullable Future<?> drainTimeout;

    PeerCall(
            PeerConnections peers,
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener) {
        super(loop, head, 0, new Caller(client, null), listener);
        this.tracker = peers.tracker;
        this.options = peers.options;
        this.destination = peers.destination;
        this.peer = peer;
    }

    /** Fails the call because it would have to wait for a connection to a failing peer. */
    void rejectSuspect() {
        long millis = TimeUnit.NANOSECONDS.toMillis(tracker.leftNanos(peer));
        String next = millis > 0 ? "next attempt in " + millis + " ms" : "reconnecting";
        reject(Kind.UNREACHABLE, "the peer failed recently; " + next);
    }

    void enterUnlessFull(ConnectionPool pool, boolean fresh) {
        if (pool.isQueueFull()) {
            reject(Kind.OVERLOADED, "too many requests are waiting for this peer");
            return;
        }
        if (fresh) {
            pool.counters().repeats.increment();
        }
        enter(pool, destination, fresh);
    }

    @Override
    public void onResponse(ResponseHead response, long bodyLength) {
        remainingBytes = bodyLength;
        super.onResponse(response, bodyLength);
    }

    @Override
    public void onData(int bytes) {
        if (remainingBytes >= bytes) {
            remainingBytes -= bytes;
        } else if (remainingBytes >= 0) {
            interrupt(Kind.MALFORMED, "the response body exceeds its declared length");
        }
    }

    @Override
    public void onComplete(Fields trailers) {
        if (remainingBytes > 0) {
            fail(Kind.TRUNCATED, "the response body is shorter than its declared length");
        } else {
            super.onComplete(trailers);
        }
    }

    /**
     * Cancels the call, but reads a short response to its end. Callers routinely cancel such
     * responses, for example if the peer does not have an object. Aborting them would close a TCP
     * connection, and would count toward an HTTP/3 connection's limit on resets.
     */
    @Override
    public void cancel() {
        if (transfer.isWanted() && remainingBytes >= 0 && remainingBytes <= MAX_DRAINED_BYTES) {
            drainTimeout =
                    loop.schedule(
                            this::close,
                            options.pooling().waitTimeout().toNanos(),
                            TimeUnit.NANOSECONDS);
            transfer.abandon();
        } else {
            super.cancel();
        }
    }

    @Override
    void finished() {
        if (drainTimeout != null) {
            drainTimeout.cancel(false);
        }
    }

    @Override
    public RequestHead addressedHead() {
        RequestHead head = transfer.head();
        return head.authority().isEmpty()
                ? new RequestHead(
                        head.method(), head.scheme(), upstream(), head.target(), head.fields())
                : head;
    }

    @Override
    public long maxSilenceNanos(ResponseFraming framing, boolean isOpen) {
        Duration usual = transfer.hasResponse() ? options.stall() : options.head();
        return (transfer.waitsForClient() ? MAX_STREAM_SILENCE : usual).toNanos();
    }

    @Override
    void responded(ResponseHead response) {
        tracker.responded(peer, transfer.connectedForNanos());
    }

    /**
     * Allows a retry if the stream closed before the response arrived. This is safe because peers
     * only receive GET and HEAD requests (RFC 9110 §9.2.2).
     */
    @Override
    boolean mayRetry(FailedAttempt failedAttempt) {
        return failedAttempt.kind() == Kind.CLOSED && !transfer.hasResponse();
    }

    @Override
    boolean failOver(FailedAttempt failedAttempt) {
        if (failedAttempt.kind() == Kind.TIMEOUT && !transfer.hasResponse()) {
            // Record the timeout as a latency sample, because the peer is slow rather than down.
            tracker.responded(peer, transfer.connectedForNanos());
        }
        return false;
    }

    @Override
    public String upstream() {
        return peer.hostAndPort();
    }
}
