package io.neurocache.neurod.common.http;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Streams a response body of any length as fast as the client reads it, buffering only one chunk at
 * a time.
 */
public final class StreamedResponse implements Exchange.Listener {
    private static final int CHUNK_BYTES = 16 << 10;

    /**
     * Signals the sending thread. True means that the client is ready for another chunk, and false
     * means that the exchange has closed.
     */
    private final BlockingQueue<Boolean> turn = new ArrayBlockingQueue<>(1);

    private StreamedResponse() {}

    /**
     * Sends a response whose body is read from a stream. This method blocks, so it must not be
     * called on an event loop. The response is aborted if the stream cannot be read or the client
     * has not consumed it by the deadline.
     *
     * @param body the stream to send, which this method does not close
     * @param endNanos the deadline, as a {@link System#nanoTime} value
     */
    public static void send(Exchange exchange, ResponseHead head, InputStream body, long endNanos) {
        StreamedResponse client = new StreamedResponse();

        exchange.execute(() -> {
            exchange.respond(head, Unpooled.EMPTY_BUFFER, true);
            client.writable();
            exchange.setListener(client);
        });
        try {
            while (Boolean.TRUE.equals(
                    client.turn.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS))) {
                byte[] chunk = body.readNBytes(CHUNK_BYTES);
                if (chunk.length == 0) {
                    exchange.execute(() -> exchange.finish(Fields.EMPTY));
                    return;
                }
                exchange.execute(() -> {
                    exchange.writeBody(Unpooled.wrappedBuffer(chunk));
                    if (exchange.isWritable()) {
                        client.writable();
                    }
                });
            }
            exchange.execute(() -> exchange.abort("the client did not read the response in time"));
        } catch (IOException | InterruptedException e) {
            exchange.execute(() -> exchange.abort("the body cannot be read: " + e));
        }
    }

    @Override
    public void writable() {
        var _ = turn.offer(true);
    }

    @Override
    public void closed(boolean complete) {
        turn.clear();
        var _ = turn.offer(false);
    }
}
