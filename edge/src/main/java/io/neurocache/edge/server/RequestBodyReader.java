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
 * Passes the body of one request from the connection to its receiver.
 *
 * <p>The connection checks {@link #wanted} before it reads more. What arrives beyond that, by one
 * read or within a flow-control window, is queued here and charged to the client.
 *
 * <pre>
 * WAITING   -- receive --> RECEIVING    the handler takes the body
 * WAITING   -- drop -----> DROPPING     the response is complete, and the handler did not take the body
 * RECEIVING -- reject ---> DROPPING     the body is too long, or its response has been replaced
 * RECEIVING -- end ------> ENDED
 * DROPPING  -- end ------> ENDED
 * any       -- fail -----> ENDED        malformed, too slow, or the client disconnected
 * </pre>
 */
final class RequestBodyReader {
    /** How much of an unwanted body is read and discarded before the connection is closed. */
    static final int MAX_DROPPED_BYTES = 256 << 10;

    /** Smaller parts that have to wait share a buffer. */
    private static final int MIN_BUFFER_BYTES = 8 << 10;

    /** Where a body comes from. */
    interface Source {
        /** Charges memory; see {@link io.neurocache.edge.model.exchange.Exchange#hold}. */
        boolean hold(long bytes);

        void release(long bytes);

        /** Called when bytes of the body have been passed on or discarded. */
        void consumed(int bytes);
    }

    private enum State {
        WAITING,
        RECEIVING,
        DROPPING,
        ENDED
    }

    /** Shared by all readers that have got no data; always empty. */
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
     * Creates the reader of a body that is still to arrive, at no less than a minimum rate, if any.
     */
    RequestBodyReader(Source source, @Nullable UploadRate rate, ServerCounters counters) {
        this.source = source;
        this.rate = rate;
        this.counters = counters;
    }

    /** Returns the reader of a request without a body. */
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

    /** Returns whether the connection will deliver no more of the body. */
    boolean inputEnded() {
        return inputEnded;
    }

    /** Returns whether more was discarded than is worth reading to keep the connection. */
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
     * Starts passing the body to a receiver. Returns false if it already has one or is being
     * discarded.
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

    /** The response is complete: discards the body from now on unless it has a receiver. */
    void drop() {
        if (state == State.WAITING) {
            state = State.DROPPING;
            deliver();
        }
    }

    /**
     * Passes on up to a number of bytes. If there are more, runs an action and rejects the body.
     */
    void limit(long maxBytes, Runnable action) {
        allowedBytes = maxBytes;
        whenTooLong = action;
    }

    /**
     * Takes the body from its receiver, if it has one, ends the response, and fails the receiver.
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
            fail("the server is short of memory");
        }
    }

    /**
     * Queues a copy of data, because a slice would keep the buffer of a whole read in memory.
     * Returns false if the client may not hold more.
     */
    @SuppressWarnings("ReferenceEquality") // The shared queue must stay empty.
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
            fail("the server is short of memory");
        } else if (!inputEnded) {
            inputEnded = true;
            trailers = fields;
            deliver();
        }
    }

    /** The rest of the body will not arrive. */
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
                reject("the body is too long", whenTooLong);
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
