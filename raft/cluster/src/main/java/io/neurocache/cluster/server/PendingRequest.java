package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.server.Confirmation;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;

/** A request that has no reply yet. It gets exactly one reply. */
final class PendingRequest implements Confirmation {
    private static final Reply FULL =
            new Reply.Failed(ErrorCode.OVERLOADED, "too many replies are waiting to be sent");

    final Request request;
    final long receivedNanos;
    private final long deadlineNanos;
    private final ReplySink sink;
    private final RequestHandler handler;
    private boolean hasReplied;

    /** What is charged to its client until the reply. */
    long heldBytes;

    @FunctionalInterface
    interface ReplySink {
        /** Sends the only reply to a request. */
        void reply(PendingRequest pendingRequest, Reply reply);

        /** Returns whether there is no space for a reply that may be large. */
        default boolean isFull() {
            return false;
        }

        /** Returns whether the reply goes to a client with only the {@link AnonymousRights}. */
        default boolean isAnonymous() {
            return false;
        }
    }

    /** The handler creates the reply once the cluster has confirmed the request. */
    PendingRequest(Request request, ReplySink sink, RequestHandler handler) {
        this.request = request;
        this.receivedNanos = handler.driver.nanoTime();
        this.deadlineNanos =
                receivedNanos + handler.driver.requestTimeoutNanos(handler.timeoutNanos);
        this.sink = sink;
        this.handler = handler;
    }

    boolean isAnonymous() {
        return sink.isAnonymous();
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void confirmed(long index) {
        boolean isRead = request instanceof KvRequest || request instanceof EdgeRequest;
        reply(isRead && sink.isFull() ? FULL : handler.replyOrError(this, index));
    }

    @Override
    public void failed(ErrorReply reason) {
        reply(Reply.of(reason));
    }

    void reject(ErrorCode code, String message) {
        reply(new Reply.Failed(code, message));
    }

    /**
     * Sends the reply. Later calls do nothing: a request that failed halfway has had its reply, but
     * may still be in a queue.
     */
    void reply(Reply reply) {
        if (!hasReplied) {
            hasReplied = true;
            sink.reply(this, reply);
        }
    }
}
