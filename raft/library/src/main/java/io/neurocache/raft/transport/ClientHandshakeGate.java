package io.neurocache.raft.transport;

import io.neurocache.raft.auth.AuthException;
import io.neurocache.raft.auth.HandshakeClient;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.wire.AuthFrame;
import io.neurocache.raft.wire.AuthFrames;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;

/** The gate of an outgoing connection. */
final class ClientHandshakeGate extends HandshakeGate {
    private final HandshakeClient handshake;

    ClientHandshakeGate(SharedSecret secret, FrameReceiver receiver, Runnable onOpen) {
        super(receiver, onOpen);
        this.handshake = new HandshakeClient(secret);
    }

    @Override
    void begin() {
        send(handshake.begin());
    }

    @Override
    void handshake(byte[] bytes, int offset, int length) throws WireException {
        AuthFrame reply = AuthFrames.readFromServer(bytes, offset, length);
        try {
            if (handshake.isServerVerified()) {
                handshake.finish(reply);
                open();
            } else {
                send(handshake.prove(reply));
            }
        } catch (AuthException e) {
            throw WireException.framingLost(ErrorCode.UNAUTHORIZED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    void failed(WireException reason) {
        receiver().malformed(reason);
    }
}
