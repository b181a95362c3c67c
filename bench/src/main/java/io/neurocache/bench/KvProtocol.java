package io.neurocache.bench;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;

/**
 * The client side of a key-value protocol on one connection.
 *
 * <p>Requests are numbered from 0 on each connection. Confined to the event loop.
 */
interface KvProtocol {
    /** Maximum number of requests in flight on a connection; a power of two. */
    int MAX_OPEN = 1 << 12;

    interface ResponseListener {
        void completed(long number, boolean isOk);
    }

    static KvProtocol of(Plan.Target target) {
        return switch (target) {
            case NEURO -> new JsonProtocol();
            case REDIS -> new RespProtocol();
            case ETCD -> new EtcdProtocol();
        };
    }

    /** Returns the place of a request among those in flight. */
    static int slot(long number) {
        return (int) number & (MAX_OPEN - 1);
    }

    /** Writes a number that is not negative, without allocating. */
    static void writeDecimal(ByteBuf out, long number) {
        if (number >= 10) {
            writeDecimal(out, number / 10);
        }
        out.writeByte((int) ('0' + number % 10));
    }

    /** Writes the connection preface, if the protocol has one. */
    default void greet(ByteBuf out) {}

    /** Returns whether flow control allows another request. */
    default boolean canSend() {
        return true;
    }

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
