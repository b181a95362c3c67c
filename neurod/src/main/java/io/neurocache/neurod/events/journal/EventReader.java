package io.neurocache.neurod.events.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Sends events to one client. The next chunk is read only after the client has accepted the
 * previous one, so a client that stops reading costs one chunk and its connection's buffers.
 *
 * <p>{@link #advance} and the methods it calls run on the event bus thread, the callbacks of the
 * exchange on its event loop.
 */
abstract class EventReader implements Exchange.Listener {
    /** Bytes of the journal read at once. */
    static final int CHUNK_BYTES = 64 << 10;

    /** Chunks searched at once if the query matches few events. */
    private static final int MAX_CHUNKS = 4;

    private final Exchange exchange;
    private final BooleanSupplier isAllowed;

    /**
     * Whether the next chunk may be sent. Set on the event loop, cleared by the event bus thread.
     */
    private volatile boolean isReady = true;

    private volatile boolean isClosed;
    private Runnable onClose = () -> {};

    /**
     * Creates a reader that asks on the event loop, before each chunk, if the client may have it.
     */
    EventReader(Exchange exchange, BooleanSupplier isAllowed) {
        this.exchange = exchange;
        this.isAllowed = isAllowed;
    }

    /** Starts to follow the connection, and runs an action once it is closed. */
    final void listen(Runnable action) {
        onClose = action;
        exchange.setListener(this);
    }

    /** Appends the next events. Returns whether there may be more. */
    abstract boolean fill(Journal journal, long nowNanos, StringBuilder out) throws IOException;

    /** Whether the response is complete after the appended events. */
    abstract boolean isComplete();

    /** Sends the next events if the client can take them. */
    final void advance(Journal journal, long nowNanos) throws IOException {
        if (!isReady || isClosed) {
            return;
        }
        StringBuilder out = new StringBuilder();
        boolean hasMore = true;
        for (int i = 0; i < MAX_CHUNKS && hasMore && out.length() < CHUNK_BYTES / 2; i++) {
            hasMore = fill(journal, nowNanos, out);
        }
        if (!out.isEmpty() || isComplete()) {
            send(out, isComplete());
        }
    }

    private void send(StringBuilder out, boolean isLast) {
        isReady = false;
        byte[] bytes = out.toString().getBytes(UTF_8);
        exchange.eventLoop()
                .execute(() -> {
                    boolean mayRead = isAllowed.getAsBoolean();
                    if (mayRead && bytes.length > 0) {
                        exchange.writeBody(Unpooled.wrappedBuffer(bytes));
                    }
                    if (isLast || !mayRead) {
                        exchange.finish(Fields.EMPTY);
                    } else if (exchange.isWritable()) {
                        isReady = true;
                    }
                });
    }

    /** Ends the response because the node is stopping or the journal cannot be read. */
    final void end() {
        if (!isClosed) {
            isClosed = true;
            exchange.eventLoop().execute(() -> exchange.finish(Fields.EMPTY));
        }
    }

    final boolean isClosed() {
        return isClosed;
    }

    @Override
    public final void writable() {
        isReady = true;
    }

    @Override
    public final void closed(boolean complete) {
        isClosed = true;
        onClose.run();
    }
}
