package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ReservedKeys;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.Confirmation;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;

/**
 * A request that the server has received but not yet replied to. This class ensures that at most
 * one reply is sent.
 */
final class PendingRequest implements Confirmation {
    private static final Reply FULL =
            new Reply.Failed(ErrorCode.OVERLOADED, "too many replies are waiting to be sent");

    final Request request;
    final long receivedNanos;
    private final long deadlineNanos;
    private final ReplySink sink;
    private final RequestHandler handler;
    private boolean hasReplied;

    /**
     * The number of bytes that are charged to the client's memory budget until the reply is sent.
     */
    long heldBytes;

    /** The destination of a reply, such as a client connection or another server. */
    @FunctionalInterface
    interface ReplySink {
        /** Sends the reply to a request. Called once per request. */
        void reply(PendingRequest pendingRequest, Reply reply);

        /** Returns whether the destination is too backed up to accept a potentially large reply. */
        default boolean isFull() {
            return false;
        }

        /**
         * Returns whether the reply goes to an unauthenticated client, which is limited to {@link
         * AnonymousRights}.
         */
        default boolean isAnonymous() {
            return false;
        }
    }

    /**
     * Creates a pending request whose timeout starts now.
     *
     * @param handler the handler that builds the reply once the cluster has confirmed the request
     */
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
     * Sends the reply, unless one has already been sent. Repeated calls are ignored because a
     * request that failed partway through may still be in a queue after its error was reported.
     */
    void reply(Reply reply) {
        if (!hasReplied) {
            hasReplied = true;
            handler.purges.release(this);
            sink.reply(this, reply);
        }
    }

    /** Returns whether the client may learn anything about a key. */
    boolean maySee(ByteString key) {
        return !isAnonymous() || !ReservedKeys.contains(key);
    }
}
