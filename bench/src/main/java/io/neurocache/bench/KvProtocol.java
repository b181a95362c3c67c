package io.neurocache.bench;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;

/**
 * The client side of a key-value protocol on one connection.
 *
 * <p>Requests are numbered from 0 on each connection. Confined to the event loop.
 */
interface KvProtocol {
    /** Receives the outcomes of requests. */
    @FunctionalInterface
    interface ResponseListener {
        /** Called when the response to a request has arrived. */
        void completed(long number, boolean isOk);
    }

    /** Writes the connection preface, if the protocol has one. */
    default void greet(ByteBuf out) {}

    /** Returns whether flow control allows another request. */
    default boolean canSend() {
        return true;
    }

    /** Writes a put. */
    void put(ByteBuf out, long number, byte[] key, byte[] value);

    /** Writes a linearizable get. */
    void get(ByteBuf out, long number, byte[] key);

    /**
     * Reads all complete responses and leaves the rest in the buffer. May write protocol replies,
     * such as acknowledgments of pings.
     *
     * @throws ProtocolException if a response is malformed
     */
    void read(ByteBuf in, ByteBuf out, ResponseListener listener) throws ProtocolException;
}
