package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.server.ClientReceiver;
import io.neurocache.raft.server.PortConnection;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import java.util.Arrays;

/**
 * Receives the requests on one client connection and sends their replies.
 *
 * <p>To apply backpressure, the connection stops reading while the server has {@link #MAX_REQUESTS}
 * requests in flight or the client is not reading its replies. When memory is low, reading stops
 * much earlier, so that busy clients are slowed down before their connections have to be closed.
 */
final class ClientConnection implements ClientReceiver, PendingRequest.ReplySink {
    /**
     * The number of requests in flight, from all clients together, at which backpressure begins. A
     * longer queue would keep requests alive until they are promoted to the old generation, which
     * would then fill up with garbage.
     */
    static final int MAX_REQUESTS = 4096;

    /** The number of requests that a client may have in flight even if other clients are busy. */
    static final int MIN_REQUESTS = 16;

    private static final int RESUME_REQUESTS = MAX_REQUESTS / 2;

    /** The number of unsent reply bytes above which the connection stops reading requests. */
    static final int MAX_PENDING_BYTES = 1 << 20;

    /** The estimated memory overhead of a request in flight, not counting its frame. */
    private static final int REQUEST_BYTES = 384;

    /** The number of request bytes that a connection may have in flight while memory is low. */
    private static final int LOW_MEMORY_BYTES = 2 << 10;

    private static final String TOO_MANY_REQUESTS = "too many requests are in flight";

    private final RequestHandler handler;
    private final PortConnection connection;
    private int inFlight;
    private long inFlightBytes;
    private boolean isPaused;

    ClientConnection(RequestHandler handler, PortConnection connection) {
        this.handler = handler;
        this.connection = connection;
    }

    @Override
    public void request(byte[] bytes, int offset, int length) {
        // This is the only copy that is made of the request. The log entry, the messages to
        // followers and any keys in the reply are all slices of this array.
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        Request request;
        try {
            request = handler.read(copy);
        } catch (WireException e) {
            malformed(e);
            return;
        }
        if (isAnonymous() && !AnonymousRights.allow(request)) {
            send(request.id(), AnonymousRights.DENIED);
            pauseOrResume();
            return;
        }
        boolean readsFile = request instanceof ServerRequest.ReadSnapshot;
        int held = REQUEST_BYTES + length + (readsFile ? RequestHandler.SNAPSHOT_PIECE_BYTES : 0);
        if (!admit(held)) {
            send(request.id(), new Reply.Failed(ErrorCode.OVERLOADED, TOO_MANY_REQUESTS));
            pauseOrResume();
            return;
        }
        inFlight++;
        inFlightBytes += held;
        PendingRequest pendingRequest = new PendingRequest(request, this, handler);
        pendingRequest.heldBytes = held;
        handler.serve(HardState.NONE, pendingRequest, command(copy));
        pauseOrResume();
    }

    /**
     * Strips the whitespace that JSON allows around an object, so that the command can be embedded
     * in an array of commands.
     */
    private static ByteString command(byte[] frame) {
        int from = 0;
        int to = frame.length;
        while (frame[from] != '{') {
            from++;
        }
        while (frame[to - 1] != '}') {
            to--;
        }
        return ByteString.wrap(frame, from, to - from);
    }

    private boolean admit(long bytes) {
        if (!connection.memory().holdRequest(bytes)) {
            return false;
        }
        boolean isAdmitted = handler.admit();
        if (!isAdmitted) {
            connection.memory().releaseRequest(bytes);
        }
        return isAdmitted;
    }

    @Override
    public boolean isAnonymous() {
        return connection.isAnonymous();
    }

    /**
     * Returns whether large replies should be withheld. A closed connection counts as full, so that
     * no effort is spent on replies that would never be read.
     */
    @Override
    public boolean isFull() {
        return connection.isClosed()
                || (connection.memory().isShort() && connection.pendingBytes() > MAX_PENDING_BYTES);
    }

    /** Queues the reply to a request in flight. */
    @Override
    public void reply(PendingRequest pendingRequest, Reply reply) {
        inFlight--;
        inFlightBytes -= pendingRequest.heldBytes;
        connection.memory().releaseRequest(pendingRequest.heldBytes);
        Check.invariant(inFlight >= 0, "a request was answered twice");
        handler.completed(pendingRequest, reply);
        send(pendingRequest.request.id(), reply);
        pauseOrResume();
    }

    private void send(long id, Reply reply) {
        ByteSink sink = connection.sink();
        new ReplyFrame(id, reply).write(sink);
        connection.write(sink);
    }

    @Override
    public void malformed(WireException malformed) {
        send(malformed.id(), new Reply.Failed(malformed.code(), malformed.getMessage()));
        if (malformed.isFramingLost()) {
            connection.close();
        } else {
            pauseOrResume();
        }
    }

    @Override
    public void sent() {
        pauseOrResume();
    }

    @Override
    public boolean isIdle() {
        return inFlight == 0;
    }

    private void pauseOrResume() {
        if (!connection.isReadable()) {
            return;
        }
        long pending = connection.pendingBytes();
        boolean mustWait =
                pending > MAX_PENDING_BYTES
                        || (inFlightBytes > LOW_MEMORY_BYTES && connection.memory().isShort());
        boolean tooMuch =
                (inFlight >= MIN_REQUESTS && handler.inFlight() >= MAX_REQUESTS) || mustWait;
        // A paused client is checked again only when it gets a reply, so it must be resumed before
        // its last request completes, no matter how busy the other clients are.
        boolean little =
                (inFlight <= MIN_REQUESTS / 2 || handler.inFlight() <= RESUME_REQUESTS)
                        && !mustWait;
        if (!isPaused && tooMuch && !connection.isPeer()) {
            isPaused = true;
            connection.setReading(false);
        } else if (isPaused && little) {
            isPaused = false;
            connection.setReading(true);
        }
    }
}
