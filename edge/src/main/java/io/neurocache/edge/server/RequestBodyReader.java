package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Exchange.BodyReceiver;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.ServerCounters;
import io.neurocache.edge.server.limits.UploadRate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a request body from the connection to the handler's {@link BodyReceiver}, with
 * backpressure.
 *
 * <p>The connection checks {@link #wanted} before it reads more. Extra data can still arrive as
 * part of the current read or within an open flow-control window. That data is queued here and
 * charged to the client's memory budget.
 *
 * <pre>
 * WAITING   -- receive --> RECEIVING    the handler requests the body
 * WAITING   -- drop -----> DROPPING     the response ended and the body was never requested
 * RECEIVING -- reject ---> DROPPING     the body is too long, or an error page was sent
 * RECEIVING -- end ------> ENDED
 * DROPPING  -- end ------> ENDED
 * any       -- fail -----> ENDED        malformed, too slow, or the client disconnected
 * </pre>
 */
final class RequestBodyReader {
    /**
     * The maximum number of bytes of an unwanted body to read and discard before closing the
     * connection or stream.
     */
    static final int MAX_DROPPED_BYTES = 256 << 10;

    /**
     * The minimum capacity of a buffer for queued data, so that small pieces of the body can share
     * one buffer.
     */
    private static final int MIN_BUFFER_BYTES = 8 << 10;

    /** The exchange that a body belongs to, which provides memory accounting and flow control. */
    interface Source {
        /**
         * Charges memory to the client, and returns false if the budget does not allow it. See
         * {@link io.neurocache.edge.model.exchange.Exchange#hold}.
         */
        boolean hold(long bytes);

        void release(long bytes);

        /** Called when part of the body has been delivered or discarded. */
        void consumed(int bytes);
    }

    /** The states of a reader, as described in the class documentation. */
    private enum State {
        WAITING,
        RECEIVING,
        DROPPING,
        ENDED
    }

    /**
     * A placeholder queue that is shared by all readers until they receive data. It must remain
     * empty.
     */
    private static final Deque<ByteBuf> EMPTY_QUEUE = new ArrayDeque<>(0);

    private final Source source;
    private final @Nullable UploadRate rate;
    private final ServerCounters counters;
    private Deque<ByteBuf> pending = EMPTY_QUEUE;
    private State state = State.WAITING;
    private @Nullable BodyReceiver receiver;
    private Fields trailers = Fields.EMPTY;
    private @Nullable String failure;
    private boolean paused;
    private boolean delivering;
    private boolean inputEnded;
    private long receivedBytes;
    private long droppedBytes;
    private long allowedBytes = Long.MAX_VALUE;
    private Runnable whenTooLong = () -> {};

    /**
     * Creates a reader for a body that has yet to arrive.
     *
     * @param rate enforces the minimum transfer rate, or null if there is no minimum
     */
    RequestBodyReader(Source source, @Nullable UploadRate rate, ServerCounters counters) {
        this.source = source;
        this.rate = rate;
        this.counters = counters;
    }

    /** Returns a reader for a request that has no body. */
    static RequestBodyReader absent(Source source, ServerCounters counters) {
        var reader = new RequestBodyReader(source, null, counters);
        reader.inputEnded = true;
        return reader;
    }

    /** Returns whether the connection should read more of the body. */
    boolean wanted() {
        return !inputEnded && (state == State.DROPPING || (state == State.RECEIVING && !paused));
    }

    /** Returns whether a receiver is still waiting for more of the body. */
    boolean isReceiving() {
        return state == State.RECEIVING && !inputEnded;
    }

    /**
     * Returns whether the body has either been received in full or failed, so that no more data
     * will arrive.
     */
    boolean inputEnded() {
        return inputEnded;
    }

    /**
     * Returns whether so much of the body has been discarded that it is cheaper to close the
     * connection than to keep reading.
     */
    boolean tooMuchToDrop() {
        return droppedBytes > MAX_DROPPED_BYTES;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    boolean tooSlow(long nowNanos) {
        if (rate != null && !wanted()) {
            rate.pause();
            return false;
        }
        return rate != null && rate.tooSlow(nowNanos);
    }

    /**
     * Starts delivering the body to a receiver. Returns false if the body already has a receiver or
     * is being discarded.
     */
    boolean receive(BodyReceiver newReceiver) {
        if (receiver != null || state == State.DROPPING) {
            return false;
        }
        receiver = newReceiver;
        if (state == State.WAITING) {
            state = State.RECEIVING;
        }
        deliver();
        return true;
    }

    boolean isPaused() {
        return paused;
    }

    void pause() {
        paused = true;
        if (rate != null) {
            rate.pause();
        }
    }

    void resume() {
        paused = false;
        deliver();
    }

    /** Starts discarding the body unless it has a receiver. Called when the response has ended. */
    void drop() {
        if (state == State.WAITING) {
            state = State.DROPPING;
            deliver();
        }
    }

    /**
     * Limits the number of bytes that are delivered to the receiver. If the body exceeds the limit,
     * the reader runs {@code action} and rejects the body.
     */
    void limit(long maxBytes, Runnable action) {
        allowedBytes = maxBytes;
        whenTooLong = action;
    }

    /**
     * Stops delivering the body, runs {@code respond} to end the response, and then reports a
     * failure to the receiver, if there is one.
     */
    void reject(String reason, Runnable respond) {
        boolean hadReceiver = state == State.RECEIVING;
        state = hadReceiver ? State.DROPPING : state;
        respond.run();
        if (hadReceiver) {
            receiver().failed(reason);
            deliver();
        }
    }

    void data(ByteBuf data) {
        int bytes = data.readableBytes();
        receivedBytes += bytes;
        counters.bodyBytesReceived.add(bytes);
        if (rate != null) {
            rate.received(bytes);
        }
        if (state == State.ENDED || inputEnded || bytes == 0) {
            data.release();
            return;
        }
        boolean passesThrough = wanted() && !delivering && pending.isEmpty();
        if (enqueue(data, passesThrough)) {
            deliver();
        } else {
            fail("the node is low on memory");
        }
    }

    /**
     * Queues a copy of the data and releases the original. The data is copied because a slice would
     * keep the entire read buffer in memory. Returns false if the client's memory budget is
     * exhausted.
     */
    @SuppressWarnings("ReferenceEquality") // EMPTY_QUEUE is recognized by identity.
    private boolean enqueue(ByteBuf data, boolean passesThrough) {
        int bytes = data.readableBytes();
        try {
            ByteBuf last = pending.peekLast();
            if (last == null || last.writableBytes() < bytes) {
                int capacity = passesThrough ? bytes : Math.max(bytes, MIN_BUFFER_BYTES);
                if (!source.hold(capacity)) {
                    return false;
                }
                last = ByteBufAllocator.DEFAULT.ioBuffer(capacity, capacity);
                pending = pending == EMPTY_QUEUE ? new ArrayDeque<>(1) : pending;
                pending.add(last);
            }
            last.writeBytes(data);
            return true;
        } finally {
            data.release();
        }
    }

    private ByteBuf dequeue() {
        ByteBuf data = pending.remove();
        source.release(data.capacity());
        source.consumed(data.readableBytes());
        return data;
    }

    void end(Fields fields) {
        if (fields.count() > 0 && !source.hold(MemoryBudget.bytesOf(fields))) {
            fail("the node is low on memory");
        } else if (!inputEnded) {
            inputEnded = true;
            trailers = fields;
            deliver();
        }
    }

    /**
     * Marks the body as failed because the rest of it will never arrive, and discards any queued
     * data.
     */
    void fail(String reason) {
        if (failure == null && (!inputEnded || !pending.isEmpty())) {
            inputEnded = true;
            failure = reason;
            pending.forEach(ByteBuf::release);
            pending.clear();
            deliver();
        }
    }

    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        try {
            deliverPending();
        } finally {
            delivering = false;
        }
        if (inputEnded && pending.isEmpty()) {
            finish();
        }
    }

    private void deliverPending() {
        while (!paused && state == State.RECEIVING && !pending.isEmpty()) {
            ByteBuf data = dequeue();
            allowedBytes -= data.readableBytes();
            if (allowedBytes >= 0) {
                receiver().data(data);
            } else {
                data.release();
                reject("the request body is too large", whenTooLong);
            }
        }
        while (state == State.DROPPING && !pending.isEmpty()) {
            ByteBuf dropped = dequeue();
            droppedBytes += dropped.readableBytes();
            dropped.release();
        }
    }

    private void finish() {
        if (state == State.DROPPING) {
            state = State.ENDED;
        } else if (state == State.RECEIVING && failure != null) {
            state = State.ENDED;
            receiver().failed(failure);
        } else if (state == State.RECEIVING && !paused) {
            state = State.ENDED;
            receiver().end(trailers);
        }
    }

    private BodyReceiver receiver() {
        return Objects.requireNonNull(receiver);
    }
}
