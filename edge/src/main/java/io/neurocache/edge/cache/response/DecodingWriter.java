package io.neurocache.edge.cache.response;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.compression.GzipDecoder;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a gzip body to a client that does not accept gzip. It decodes only as fast as the client
 * reads, and only within the client's time slice. A damaged body aborts the response.
 *
 * <p>The owner stops writing while the writer {@linkplain #hasBacklog has a backlog}, and passes on
 * the events of the exchange. Instances are confined to the exchange's event loop.
 */
public final class DecodingWriter {
    /** The memory charged to the client for the inflater's window and the waiting input. */
    private static final int HELD_BYTES = 96 << 10;

    private final Exchange exchange;
    private final GzipDecoder decoder = new GzipDecoder();
    private boolean hasBacklog;
    private boolean hasAllInput;
    private boolean isClosed;

    /** Creates a writer for the body of one exchange's response. */
    public DecodingWriter(Exchange exchange) {
        this.exchange = exchange;
        if (!exchange.hold(HELD_BYTES)) {
            close();
        }
    }

    /** Sends the next part of the encoded body, and takes ownership of the buffer. */
    public void write(ByteBuf encoded) {
        if (isClosed) {
            encoded.release();
            return;
        }
        decoder.add(encoded);
        hasBacklog = true;
        resume();
    }

    /** Ends the response once the backlog has been sent. */
    public void finish() {
        hasAllInput = true;
        resume();
    }

    public boolean hasBacklog() {
        return hasBacklog;
    }

    /** Sends as much of the backlog as possible. Call this when the exchange becomes writable. */
    public void resume() {
        boolean hasTimeLeft = true;
        while (hasBacklog && !isClosed && hasTimeLeft && exchange.isWritable()) {
            hasTimeLeft = exchange.spendTurn(this::sendChunk);
        }
        if (isClosed || hasBacklog || !hasAllInput) {
            return;
        }
        if (decoder.isComplete()) {
            close();
            exchange.finish(Fields.EMPTY);
        } else {
            abort("the gzip stream is truncated");
        }
    }

    private void sendChunk() {
        ByteBuf chunk = ByteBufAllocator.DEFAULT.heapBuffer(BodySender.CHUNK_BYTES);
        try {
            decoder.decode(chunk);
            hasBacklog = !chunk.isWritable();
            if (chunk.isReadable()) {
                // Copy a short chunk, so that it does not occupy a whole buffer in the write queue.
                exchange.writeBody(hasBacklog ? chunk.retain() : chunk.copy());
            }
        } catch (DataFormatException damaged) {
            abort(damaged.getMessage());
        } finally {
            chunk.release();
        }
    }

    private void abort(@Nullable String reason) {
        close();
        exchange.abort("the body cannot be decoded: " + reason);
    }

    /** Frees the decoder. Call this when the exchange has ended. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            decoder.close();
        }
    }
}
