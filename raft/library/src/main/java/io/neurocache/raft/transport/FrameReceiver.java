package io.neurocache.raft.transport;

import io.neurocache.raft.wire.WireException;

/** Receives the events of a connection. Called only on the connection's event loop. */
public interface FrameReceiver {

    /** The connection is open. */
    void opened(FrameConnection connection);

    /**
     * A frame was received. The bytes are valid only during the call.
     *
     * @param offset the start of the payload
     * @param length the size of the payload
     */
    void frame(byte[] bytes, int offset, int length);

    /** Invalid input; {@link WireException#isFramingLost} says whether more frames can follow. */
    void malformed(WireException malformed);

    /** The socket accepts output again. */
    default void writable() {}

    /** The peer has closed its output but may still wait for replies. */
    default void inputClosed() {}

    /** An internal error occurred that is not caused by the network. */
    void internalError(Throwable cause);

    /** The connection is closed. */
    void closed();
}
