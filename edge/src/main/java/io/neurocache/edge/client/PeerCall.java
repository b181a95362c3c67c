package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import org.jspecify.annotations.Nullable;

/**
 * A call to a peer, with one retry. Confined to the event loop.
 *
 * <p>Keeps the listener's contract: it gets no calls after {@code end} or {@code failed}, and none
 * at all after {@link #cancel}.
 */
final class PeerCall implements BodylessCall {
    private final PeerLoop pool;
    private final PeerAddress peer;
    private final RequestHead request;
    private final OriginListener listener;

    private @Nullable PeerStream stream;
    private @Nullable PeerLink waitingPool;
    private boolean paused;
    private boolean waitsForClient;
    private boolean repeated;
    private boolean over;

    PeerCall(PeerLoop pool, PeerAddress peer, RequestHead request, OriginListener listener) {
        this.pool = pool;
        this.peer = peer;
        this.request = request;
        this.listener = listener;
    }

    void start() {
        if (!over) {
            acquire();
        }
    }

    private void acquire() {
        PeerLink link = pool.to(peer);
        waitingPool = link;
        link.acquire(this);
    }

    RequestHead request() {
        return request;
    }

    boolean isPaused() {
        return paused;
    }

    /** Returns whether the peer decides how long the head may take. */
    boolean waitsForClient() {
        return waitsForClient;
    }

    @Override
    public void waitForClient() {
        waitsForClient = true;
    }

    /** Called with the stream that serves this call. */
    void began(PeerStream found) {
        waitingPool = null;
        stream = found;
    }

    void interim(ResponseHead head) {
        if (!over) {
            listener.interim(head);
        }
    }

    void responseHead(ResponseHead head, long bodyLength) {
        if (!over) {
            listener.head(head, bodyLength);
        }
    }

    /** Passes on part of the body; takes ownership. */
    void data(ByteBuf bytes) {
        if (over) {
            bytes.release();
            return;
        }
        listener.data(bytes);
    }

    void ended(Fields trailers) {
        if (!over) {
            finish();
            listener.end(trailers);
        }
    }

    /** The peer did not process the request: retries it once. */
    void notProcessed(String detail) {
        stream = null;
        if (over) {
            return;
        }
        if (repeated) {
            attemptFailed(Kind.CLOSED, detail);
            return;
        }
        repeated = true;
        pool.counters().repeats.increment();
        acquire();
    }

    void attemptFailed(Kind kind, String detail) {
        if (!over) {
            finish();
            listener.failed(new OriginFailure(kind, peer.hostAndPort(), detail));
        }
    }

    private void finish() {
        over = true;
        waitingPool = null;
        stream = null;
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
        if (!over && paused != now) {
            paused = now;
            PeerStream busy = stream;
            if (busy != null) {
                busy.setReading(!now);
            }
        }
    }

    @Override
    public String upstream() {
        return peer.hostAndPort();
    }

    @Override
    public void cancel() {
        if (over) {
            return;
        }
        PeerStream busy = stream;
        PeerLink link = waitingPool;
        finish();
        if (busy != null) {
            busy.cancel();
        } else if (link != null) {
            link.abandon(this);
        }
    }
}
