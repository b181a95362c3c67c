package io.neurocache.edge.cache;

import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.store.BodyReader;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends a body from the slab as fast as its client reads it. Writes while the exchange is writable,
 * then waits until it is again. A body that is still being received is followed as it grows. Bytes
 * are neither copied nor queued here, so a slow client costs only this instance.
 *
 * <p>Confined to the exchange's event loop.
 */
final class BodySender implements Exchange.Listener {
    /** The maximum size of a write. With TLS, a client that stalls holds a copy of it. */
    static final int CHUNK_BYTES = 32 * 1024;

    private final Exchange exchange;
    private final BodyReader source;
    private final List<BodyPart> parts;
    private final String after;
    private final LongAdder sentBytes;

    private int part;
    private boolean beforeSent;
    private long sentOfPart;
    private boolean finished;
    private boolean closed;

    /**
     * Creates a sender; {@link #progress} starts it.
     *
     * @param source released when the exchange is closed
     * @param after sent after the last part, in ISO-8859-1
     * @param sentBytes counts the bytes of the body
     */
    BodySender(
            Exchange exchange,
            BodyReader source,
            List<BodyPart> parts,
            String after,
            LongAdder sentBytes) {
        this.exchange = exchange;
        this.source = source;
        this.parts = parts;
        this.after = after;
        this.sentBytes = sentBytes;
    }

    /** Sends as much as possible now. */
    void progress() {
        while (!finished && !closed && exchange.isWritable()) {
            if (part == parts.size()) {
                finish();
            } else if (!sendSome(parts.get(part))) {
                return;
            }
        }
    }

    /** Sends some of a part. Returns false if it has to wait for more bytes. */
    private boolean sendSome(BodyPart current) {
        if (!beforeSent) {
            beforeSent = true;
            if (!current.before().isEmpty()) {
                exchange.writeBody(current.beforeBytes());
            }
        }
        // Read the state before the length, so that bytes that came with the end are included.
        BodyReader.State state = source.state();
        long position = current.first() + sentOfPart;
        long readable = Math.min(source.available() - position, current.length() - sentOfPart);
        if (readable > 0) {
            var bytes = source.read(position, (int) Math.min(readable, CHUNK_BYTES));
            sentOfPart += bytes.readableBytes();
            sentBytes.add(bytes.readableBytes());
            exchange.writeBody(bytes);
        }
        boolean whole = state == BodyReader.State.COMPLETE && position >= source.available();
        if (whole || sentOfPart == current.length()) {
            part++;
            beforeSent = false;
            sentOfPart = 0;
            return true;
        }
        if (readable <= 0 && state == BodyReader.State.BROKEN) {
            finished = true;
            exchange.abort();
        }
        return readable > 0;
    }

    private void finish() {
        finished = true;
        if (!after.isEmpty()) {
            exchange.writeBody(new BodyPart(after, 0, 0).beforeBytes());
        }
        exchange.finish(Fields.EMPTY);
    }

    @Override
    public void writable() {
        progress();
    }

    @Override
    public void closed(boolean complete) {
        closed = true;
        source.release();
    }
}
