package io.neurocache.edge.server;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The Netty user event that asks a connection what it is doing. The connection calls the consumers
 * on its event loop, before the event returns.
 *
 * @param exchanges receives each exchange that is in progress, and may end it
 * @param transfers receives the start time, as given by {@link System#nanoTime}, of a request that
 *     is still arriving or of a finished response that the client has not received yet
 */
record Inspection(Consumer<BaseExchange> exchanges, LongConsumer transfers) {

    /** How long a client may need between connecting and sending its first request. */
    private static final long FIRST_REQUEST_NANOS = 400_000_000;

    /** Counts a connection as a request while it is so new that a request may be on its way. */
    void addIfNew(long openedNanos) {
        if (System.nanoTime() - openedNanos < FIRST_REQUEST_NANOS) {
            transfers.accept(openedNanos);
        }
    }
}
