package io.neurocache.raft.server;

import io.neurocache.raft.wire.WireException;

/** Serves the requests that arrive on a {@link PortConnection}. */
public interface ClientReceiver {
    /** Handles a request; the bytes are valid only during the call. */
    void request(byte[] bytes, int offset, int length);

    /** Handles invalid input; {@link WireException#isFramingLost} says whether more can follow. */
    void malformed(WireException malformed);

    /** Output was sent, or the socket accepts more of it. */
    void sent();

    /** Returns whether all requests have their replies. */
    boolean isIdle();
}
